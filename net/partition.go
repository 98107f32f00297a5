package simnet

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A partition splits the hosts by their field group.
type partition struct{ event uint64 } // that recorded its beginning

// Partition splits the network until end is called: hosts of different groups can't reach each
// other. The hosts in no group form one more. A packet that is under way across the split is lost
// as well. A network has one partition at a time: another call replaces it.
//
// An unknown host and a host in two groups are errors.
func (n *Network) Partition(groups ...[]string) (end func(), err error) {
	n.lock()
	defer n.unlock()
	group := make(map[*Host]int)
	texts := make([]string, len(groups))
	for i, names := range groups {
		for _, name := range names {
			h, err := n.find(name)
			if err != nil {
				return nil, err
			}
			if g, taken := group[h]; taken && g != i+1 {
				return nil, fmt.Errorf("simnet: partition: host %s is in two groups", name)
			}
			group[h] = i + 1
		}
		texts[i] = strings.Join(names, ",")
	}
	n.endPartition()
	for _, h := range n.hosts {
		h.group = group[h]
	}
	p := &partition{n.beginFault("partition " + strings.Join(texts, " | "))}
	n.partition = p
	n.pathsChanged()
	return func() {
		n.lock()
		defer n.unlock()
		if n.partition == p && !n.keeps() {
			n.endPartition()
			n.pathsChanged()
		}
	}, nil
}

func (n *Network) endPartition() {
	if n.partition != nil {
		n.endFault(n.partition.event, "partition")
		n.partition = nil
	}
}

// cutOff returns whether a link is cut, and the event of the fault to blame.
func (n *Network) cutOff(l *link) (Reason, uint64) {
	switch {
	case l.cut.on:
		return LostToCut, l.cut.event
	case n.partition != nil && l.from.group != l.to.group && (!n.spares(l) || n.keep != nil):
		return LostToCut, n.partition.event
	}
	return passes, trace.None
}

func (in hostInside) Reached() (names []string) {
	in.locked(func(h *Host) {
		cut := func(from, to *Host) bool {
			why, _ := h.net.cutOff(h.net.linkBetween(from, to))
			return why == LostToCut
		}
		for _, other := range h.net.hosts {
			if other != h && !cut(h, other) && !cut(other, h) {
				names = append(names, other.name)
			}
		}
	})
	return names
}

// Heal ends all faults of links and of look-ups, and the partition. Links and the name service stay
// as they were set, and machines that are down stay down.
func (n *Network) Heal() {
	n.lock()
	defer n.unlock()
	n.spared, n.dnsFaults = nil, nil
	if n.partition != nil && !n.keeps() {
		n.endPartition()
	}
	for _, l := range n.sortedLinks() {
		if len(l.faults) == 0 {
			continue
		}
		slowed := slices.ContainsFunc(l.faults, (*linkFault).delays)
		l.faults = slices.DeleteFunc(l.faults, func(f *linkFault) bool { return !f.cuts || !n.keeps() })
		n.applyFaults(l, slowed)
	}
	n.pathsChanged()
}

// HealAmong keeps all faults away from the links between the given hosts, and from their look-ups,
// until Heal is called. All other links stay as they are. An unknown host is an error.
func (n *Network) HealAmong(hosts []string) error {
	n.lock()
	defer n.unlock()
	spared := make(map[*Host]bool)
	for _, name := range hosts {
		h, err := n.find(name)
		if err != nil {
			return err
		}
		spared[h] = true
	}
	n.spared = spared
	for _, l := range n.sortedLinks() {
		if why, _ := n.cutOff(l); why == LostToCut && n.spares(l) {
			n.keeps()
		}
		if len(l.faults) > 0 {
			n.applyFaults(l, n.spares(l) && slices.ContainsFunc(l.faults, (*linkFault).delays))
		}
	}
	n.pathsChanged()
	return nil
}

// spares reports whether HealAmong keeps faults away from a link.
func (n *Network) spares(l *link) bool { return n.spared[l.from] && n.spared[l.to] }

// keeps reports whether a cut that should end stays for ever.
func (n *Network) keeps() bool {
	if n.keep == nil {
		return false
	}
	n.keep()
	return true
}
