package simnet

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A linkFault is one call of Cut, Clog, Slow or Change, and has one field set. All its links share it: a fault may
// strike the square of the number of hosts.
type linkFault struct {
	cuts, clogs bool
	factor      float64
	change      func(*Link)
}

// delays reports whether packets may be late because of the fault.
func (f *linkFault) delays() bool { return f.factor != 0 || f.change != nil }

// Cut loses all packets in the given directions, also those under way, until end is called. An
// unknown host is an error here and in the other methods that begin faults. Faults may overlap and
// end in any order; calling end again does nothing. When a fault ends, the packets that it has
// slowed down go on at the speed that the link has without it.
func (n *Network) Cut(where []Direction) (end func(), err error) {
	return n.begin(where, &linkFault{cuts: true})
}

// Block cuts the way from one host to another, in that direction only.
func (n *Network) Block(from, to string) (end func(), err error) {
	return n.Cut([]Direction{{from, to}})
}

// Clog holds back all packets in the given directions until end is called. Then they all arrive at
// once.
func (n *Network) Clog(where []Direction) (end func(), err error) {
	return n.begin(where, &linkFault{clogs: true})
}

// Slow multiplies the latencies in the given directions by a factor until end is called. If several
// faults do so, their factors are multiplied, up to a million. The factor must be above 0 and at
// most a million.
func (n *Network) Slow(where []Direction, factor float64) (end func(), err error) {
	if !(factor > 0 && factor <= maxFactor) {
		const want = "want more than 0 and at most a million"
		return nil, fmt.Errorf("simnet: slow: the factor is %v; %s", factor, want)
	}
	return n.begin(where, &linkFault{factor: factor})
}

const maxFactor = 1e6

// Change lets a function change the links in the given directions until end is called. If there are
// several changes, each gets what the one before has made of the link that was set. The function
// may be called often. It must always do the same, and must not use the network. If the changed
// link is out of range, Change returns an error.
func (n *Network) Change(where []Direction, change func(*Link)) (end func(), err error) {
	for _, d := range where {
		l, err := n.Link(d.From, d.To)
		if err != nil {
			return nil, err
		}
		change(&l)
		if err := l.validate(); err != nil {
			return nil, fmt.Errorf("simnet: change of link %s->%s: %w", d.From, d.To, err)
		}
	}
	return n.begin(where, &linkFault{change: change})
}

// begin begins a fault. If a host is unknown, it changes no link.
func (n *Network) begin(where []Direction, f *linkFault) (end func(), err error) {
	n.lock()
	defer n.unlock()
	links := make([]*link, len(where))
	for i, d := range where {
		if links[i], err = n.linkNamed(d.From, d.To); err != nil {
			return nil, err
		}
	}
	for _, l := range links {
		if !slices.Contains(l.faults, f) {
			l.faults = append(l.faults, f)
		}
		n.applyFaults(l, false)
	}
	return func() {
		n.lock()
		defer n.unlock()
		for _, l := range links {
			if i := slices.Index(l.faults, f); i >= 0 && !(f.cuts && n.keeps()) { // else Heal has ended it, or it stays
				l.faults = slices.Delete(l.faults, i, i+1)
				n.applyFaults(l, f.delays())
			}
		}
	}, nil
}

// applyFaults makes a link behave as the faults in force say. Relieved tells that one has ended
// which may have made packets late.
func (n *Network) applyFaults(l *link, relieved bool) {
	bandwidth, spared := l.Bandwidth, n.spares(l)
	cut, clogged, factor := false, false, 1.0
	for _, f := range l.faults {
		cut, clogged = cut || f.cuts, clogged || f.clogs
		if f.factor != 0 && !spared {
			factor = min(factor*f.factor, maxFactor)
		}
	}
	n.turn(l, "block", &l.cut, cut && (!spared || n.keep != nil))
	n.turn(l, "clog", &l.clog, clogged && !spared)
	if l.factor != factor {
		n.turn(l, "slow", &l.slow, false)
		n.turn(l, "slow", &l.slow, factor != 1)
		l.factor = factor
	}
	l.set(n.changed(l))
	if relieved {
		n.hasten(l, bandwidth)
	}
	n.release(l)
	first, second := l.from, l.to
	if first.id > second.id {
		first, second = second, first
	}
	first.pathsChanged()
	if second != first {
		second.pathsChanged()
	}
	n.settle() // before the next link changes
}

// changed returns a link as SetLink or SetLinks has set it, with the changes in force.
func (n *Network) changed(l *link) *Link {
	to := l.base
	for _, f := range l.faults {
		if f.change == nil || n.spares(l) {
			continue
		}
		if to == l.base {
			own := *to
			to = &own
		}
		f.change(to)
	}
	return to
}

// A condition is one thing that is wrong with a link.
type condition struct {
	on    bool
	event uint64 // that recorded its beginning
}

func (n *Network) turn(l *link, kind string, c *condition, on bool) {
	if c.on == on {
		return
	}
	c.on = on
	subject := kind + " " + l.from.name + "->" + l.to.name
	if on {
		c.event = n.beginFault(subject)
	} else {
		n.endFault(c.event, subject)
	}
}

func (n *Network) beginFault(subject string) uint64 {
	return n.log.Add(trace.FaultBegin, "", subject)
}

func (n *Network) endFault(begin uint64, subject string) {
	n.log.AddCaused(begin, trace.FaultEnd, "", subject)
}

// release lets the packets arrive that l has held.
func (n *Network) release(l *link) {
	if l == nil || l.clog.on || l.to.paused {
		return
	}
	held := l.held
	l.held = nil
	n.ready = append(n.ready, held...)
}

// pathsChanged is called when hosts may have become reachable or unreachable.
func (n *Network) pathsChanged() {
	for _, h := range n.hosts {
		h.pathsChanged()
	}
}

func (h *Host) pathsChanged() {
	for c := h.oldest; c != nil; c = c.younger {
		c.watch(h.net)
	}
}
