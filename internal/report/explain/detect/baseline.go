package detect

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/paths"
)

// A baseline says what normally happens to a value.
type baseline struct {
	paths []*paths.Path
	// hops are those that most of the paths take, in the order in which they take them.
	hops []*commonHop
	// fromTwin says that the only path is the value's own, in a run that passes.
	fromTwin bool
}

// A commonHop is a hop that values of the baseline took.
type commonHop struct {
	flow.Hop
	// sample is an item of the hop, and path is the path that it lies on.
	sample *flow.Item
	path   *paths.Path
	takers map[*paths.Path]*passage
	// delay is the median time from a value's first appearance to this hop.
	delay time.Duration
}

// A passage says when one value first took a hop, and how often it did so.
type passage struct {
	first *flow.Item
	count int
}

func (h *commonHop) onlyAliases() bool { return h.path.OnlyAliases(h.Hop) }

func (h *commonHop) takenByMost(all []*paths.Path) bool { return 2*len(h.takers) > len(all) }

func newBaseline(all ...*paths.Path) baseline {
	return baseline{paths: all, hops: hopsOf(all, (*commonHop).takenByMost)}
}

func similarValues(p *paths.Path) baseline { return newBaseline(p.Similar...) }

// eachHopOnce returns a baseline for a value that is known to be duplicated, and that has nothing to be compared with.
func eachHopOnce(p *paths.Path) baseline {
	hops := newBaseline(p).hops
	for _, h := range hops {
		h.takers[p].count = 1
	}
	return baseline{hops: hops}
}

// valueInTwin returns the path of the same value in a run that passes, or the similar values if that run lacks it.
func (r *Run) valueInTwin(p *paths.Path, twin *action.History) baseline {
	passing := flow.Read(twin)
	same := paths.NewFinder(passing).Find(p.Name)
	if len(same.Items) == 0 {
		return similarValues(p)
	}
	b := newBaseline(same)
	b.fromTwin = true
	b.hops = slices.DeleteFunc(b.hops, func(h *commonHop) bool {
		// It takes many values to confirm an alias, so the failing run may have taken such a hop unnoticed.
		unrecognisable := h.onlyAliases() && !h.sample.IsAck()
		return unrecognisable || betweenPeers(r.Run, h.Hop) || betweenPeers(passing, h.Hop)
	})
	return b
}

// betweenPeers reports whether a hop is also taken in the other direction. It is then chance which node tells which.
func betweenPeers(run *flow.Run, hop flow.Hop) bool {
	hop.From, hop.To = hop.To, hop.From
	return slices.ContainsFunc(run.Items, func(it *flow.Item) bool { return it.Decoded != nil && it.Hop() == hop })
}

// onceCommon reports whether a hop is common, or was common until it ceased, as when a consumer gets stuck.
func (h *commonHop) onceCommon(all []*paths.Path) bool {
	var lastStart time.Duration
	for p := range h.takers {
		lastStart = max(lastStart, p.Items[0].At)
	}
	untilThen := flow.Filter(all, func(p *paths.Path) bool { return p.Items[0].At <= lastStart })
	ceased := len(h.takers) >= 2 && 4*len(h.takers) >= 3*len(untilThen) && !h.sample.ForCheck
	return ceased || h.takenByMost(all)
}

// lastTaken returns the last time at which a new value took a hop.
func (h *commonHop) lastTaken() (at time.Duration) {
	for _, taken := range h.takers {
		at = max(at, taken.first.At)
	}
	return at
}

// hopsOf returns the hops of some paths that pass a test, in the order in which values take them. Messages between
// replicas don't count, because it is chance which replica tells which.
func hopsOf(all []*paths.Path, wanted func(*commonHop, []*paths.Path) bool) (hops []*commonHop) {
	byHop := make(map[flow.Hop]*commonHop)
	for _, p := range all {
		for _, it := range p.Items {
			hop := it.Hop()
			if !it.IsMessage() || !it.TookEffect() || hop.From == hop.To {
				continue
			}
			h := byHop[hop]
			if h == nil {
				h = &commonHop{Hop: hop, sample: it, path: p, takers: make(map[*paths.Path]*passage)}
				byHop[hop] = h
				hops = append(hops, h)
			}
			if h.takers[p] == nil {
				h.takers[p] = &passage{first: it}
			}
			h.takers[p].count++
		}
	}
	hops = flow.Filter(hops, func(h *commonHop) bool { return wanted(h, all) })
	for _, h := range hops {
		h.delay = h.medianDelay()
	}
	slices.SortStableFunc(hops, func(a, b *commonHop) int { return cmp.Compare(a.delay, b.delay) })
	// The medians of two hops come from different values, so slow values that stop halfway can put them out of order.
	for i, h := range hops {
		if at := slices.IndexFunc(hops[:i], h.alwaysBefore); at >= 0 {
			copy(hops[at+1:], hops[at:i])
			hops[at] = h
		}
	}
	return hops
}

func (h *commonHop) medianDelay() time.Duration {
	var delays []time.Duration
	for p, taken := range h.takers {
		delays = append(delays, taken.first.At-p.Items[0].At)
	}
	slices.Sort(delays)
	return delays[len(delays)/2]
}

// alwaysBefore reports whether some values took both hops, and each of them took this one first.
func (h *commonHop) alwaysBefore(other *commonHop) (some bool) {
	for p, ours := range h.takers {
		if theirs := other.takers[p]; theirs != nil {
			if theirs.first.Index < ours.first.Index {
				return false
			}
			some = true
		}
	}
	return some
}

// requiredFor reports whether nine in ten of the values that took a later hop took this one too.
func (h *commonHop) requiredFor(later *commonHop) bool {
	both := 0
	for p := range later.takers {
		if h.takers[p] != nil {
			both++
		}
	}
	return 10*both >= 9*len(later.takers)
}

// numbered matches a name that says what kind of thing it is, such as "job-1" or "order 18".
var numbered = regexp.MustCompile(`^([a-z]{3,})[ -][0-9]+$`)

// others returns the beginning of a sentence about n values of the baseline.
func (s *subject) others(n int) string {
	switch total := len(s.baseline.paths); {
	case s.baseline.fromTwin:
		return "In a similar run that passes, it"
	case n < total:
		return fmt.Sprintf("%d of the %d others", n, total)
	case total > 1:
		return fmt.Sprintf("The %d others", n)
	}
	if m := numbered.FindStringSubmatch(s.Name); m != nil {
		return "The only other " + m[1]
	}
	return "The only other value"
}
