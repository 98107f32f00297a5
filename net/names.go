package simnet

import (
	"net/netip"
	"slices"
	"time"
)

func (in hostInside) AddName(name string) error { return in.h.addName(name) }

// addName gives the host a further name, which other hosts may have too.
func (h *Host) addName(name string) error {
	if err := checkHostName(name); err != nil {
		return err
	}
	n, key := h.net, canonical(name)
	n.lock()
	defer n.unlock()
	if n.aliases == nil {
		n.aliases = make(map[string][]*Host)
	}
	if !slices.Contains(n.aliases[key], h) && n.byName[key] != h {
		n.aliases[key] = append(n.aliases[key], h)
	}
	return nil
}

func (in hostInside) RemoveName(name string) {
	in.locked(func(h *Host) { removeFrom(h.net.aliases, canonical(name), h) })
}

// called returns the hosts that have a name.
func (n *Network) called(key string) (hosts []*Host) {
	if h := n.byName[key]; h != nil {
		hosts = append(hosts, h)
	}
	return append(hosts, n.aliases[key]...)
}

// addressesOf returns the addresses of the hosts that have a name, IPv4 first; nil if none has. Of several hosts
// it leaves out those that are down, and turn decides which comes first. Within lag of a move, a host has its
// old addresses.
func (n *Network) addressesOf(key string, turn uint64, lag time.Duration) []netip.Addr {
	hosts := n.called(key)
	if hosts == nil && n.namesDockerHost(key) {
		return []netip.Addr{dockerHost}
	}
	hosts = slices.DeleteFunc(hosts, func(h *Host) bool { return h.hidden })
	if up := slices.DeleteFunc(slices.Clone(hosts), func(h *Host) bool { return !h.up }); len(up) > 0 {
		hosts = up
	}
	if others := slices.DeleteFunc(slices.Clone(hosts), func(h *Host) bool { return h.avoided }); len(others) > 0 {
		hosts = others
	}
	var four, six []netip.Addr
	for i := range hosts {
		h := hosts[(turn+uint64(i))%uint64(len(hosts))]
		own := []netip.Addr{h.ip4, h.ip6}
		if lag > 0 && h.moved > 0 && n.now() < h.moved+lag {
			own = h.former
		}
		four, six = append(four, own[0]), append(six, own[1])
	}
	return append(four, six...)
}
