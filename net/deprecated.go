package simnet

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
)

// A Cut is one direction between two hosts.
//
// Deprecated: Use [Direction].
type Cut = Direction

// Everywhere returns all directions between the hosts.
//
// Deprecated: Use OneWay(names, names).
func Everywhere(names []string) []Direction { return OneWay(names, names) }

// Halves draws a majority and a minority of the hosts, as even as they can be.
//
// Deprecated: Shuffle the names, or let a storm draw partitions.
func Halves(seed uint64, names []string) (majority, minority []string) {
	drawn := slices.Clone(names)
	prng.Key(seed).Stream().Shuffle(len(drawn), func(i, j int) { drawn[i], drawn[j] = drawn[j], drawn[i] })
	most := min(len(drawn)/2+1, len(drawn))
	return drawn[:most], drawn[most:]
}

// Up reports whether the machine runs.
//
// Deprecated: In a world, use the method Running of the node.
func (h *Host) Up() bool {
	h.net.lock()
	defer h.net.unlock()
	return h.up
}

// LinkStats returns what became of the packets from one host to another.
//
// Deprecated: Use [Network.Stats], which counts all links together.
func (n *Network) LinkStats(from, to string) (LinkStats, error) {
	n.lock()
	defer n.unlock()
	l, err := n.linkNamed(from, to)
	if err != nil || l.stats == nil {
		return LinkStats{}, err
	}
	s := *l.stats
	s.InFlight = l.inFlight()
	return s, nil
}

// KeepCuts makes cuts and partitions last for ever from now on, so that a test of recovery can be
// seen to fail. The function is called whenever one should have ended. It must not use the network.
//
// Deprecated: Use the flag -sim.mutate=partition.
func (n *Network) KeepCuts(used func()) {
	n.lock()
	defer n.unlock()
	n.keep = used
}

// Unblock ends all cuts from one host to another, in that direction only.
//
// Deprecated: Call the function that [Network.Block] returns.
func (n *Network) Unblock(from, to string) error { return n.Uncut(Direction{from, to}) }

// Uncut ends all cuts in the given directions. If a host is unknown it ends none.
//
// Deprecated: Call the function that [Network.Cut] returns.
func (n *Network) Uncut(cuts ...Direction) error {
	_, err := n.alter(cuts, func(l *link) {
		l.faults = slices.DeleteFunc(l.faults, func(f *linkFault) bool { return f.cuts })
	})
	return err
}

// Unclog ends all clogs from one host to another, in that direction only.
//
// Deprecated: Call the function that [Network.Clog] returns.
func (n *Network) Unclog(from, to string) error {
	_, err := n.alter([]Direction{{from, to}}, (*link).unclog)
	return err
}

func (l *link) unclog() {
	l.faults = slices.DeleteFunc(l.faults, func(f *linkFault) bool { return f.clogs })
}

// ClogAll holds back the packets between all different hosts, until [Network.Unclog] or
// [Network.Heal].
//
// Deprecated: Use [Network.Clog] with OneWay(names, names).
func (n *Network) ClogAll() {
	n.Clog(n.allDirections()) // the hosts are known
}

// SlowAll multiplies the latencies between all different hosts. The factor replaces those in force,
// so 1 ends them.
//
// Deprecated: Use [Network.Slow] with OneWay(names, names).
func (n *Network) SlowAll(factor float64) error {
	if _, err := n.Slow(nil, factor); err != nil {
		return err
	}
	_, err := n.alter(n.allDirections(), func(l *link) {
		l.faults = slices.DeleteFunc(l.faults, func(f *linkFault) bool { return f.factor != 0 })
		l.faults = append(l.faults, &linkFault{factor: factor})
	})
	return err
}

func (n *Network) allDirections() []Direction {
	n.lock()
	defer n.unlock()
	var names []string
	for _, h := range n.hosts {
		names = append(names, h.name)
	}
	return OneWay(names, names)
}

// Swizzle clogs all links of each host at a random time in the first half of a span of time, and
// unclogs them at one in the second half.
//
// Deprecated: Use the plan line "swizzle a b c at 5s for 2s".
func (n *Network) Swizzle(seed uint64, within time.Duration, names ...string) error {
	if within <= 0 {
		return fmt.Errorf("simnet: swizzle: the time is %v; want more than 0", within)
	}
	n.lock()
	defer n.unlock()
	hosts := make([]*Host, len(names))
	for i, name := range names {
		h, err := n.find(name)
		if err != nil {
			return err
		}
		hosts[i] = h
	}
	half := within / 2
	for _, h := range hosts {
		for i, clogs := range []bool{true, false} {
			s := &swizzleStep{host: h, clogs: clogs}
			s.run = s
			after := time.Duration(i)*half + scale(half, fraction(prng.Key(seed).Name(h.name), uint64(i)))
			n.schedule(&s.task, n.now()+after)
		}
	}
	return nil
}

// A swizzleStep clogs or unclogs all links of a host.
type swizzleStep struct {
	task
	host  *Host
	clogs bool
}

func (s *swizzleStep) due(n *Network) {
	for _, other := range n.hosts {
		if other == s.host {
			continue
		}
		for _, l := range []*link{n.linkBetween(s.host, other), n.linkBetween(other, s.host)} {
			if s.clogs {
				l.faults = append(l.faults, &linkFault{clogs: true})
			} else {
				l.unclog()
			}
			n.applyFaults(l, false)
		}
	}
}
