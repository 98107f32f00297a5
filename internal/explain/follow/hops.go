package follow

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/explain/action"
)

// A hop is what the carriers of different values have in common: who says what to whom.
type hop struct {
	kind     Kind
	from, to string // roles
	verb     string
	answer   bool
}

func (c *carrier) hop() hop {
	return hop{c.kind, action.Service(c.From), action.Service(c.To), c.Verb, c.answer}
}

// A usual hop is one that most of the similar values took.
type usual struct {
	hop
	sample  *carrier
	value   string        // the one that the sample carries
	receipt bool          // it answers a write of the value
	takers  []int         // the indexes of the values that took it
	steps   []int         // where it first comes in the path of each of them
	last    time.Duration // when a value last took it for the first time
	times   []int         // how often each of the values took it that did so at all
	delay   time.Duration // the median time from a value's first carrier to this hop
}

// usualHops returns the hops that most of the similar values took.
func (q *inquiry) usualHops() []*usual {
	return q.hopsOf(func(u *usual) bool { return 2*len(u.times) > len(q.others) })
}

// formerHops returns the usual hops, and those that were usual until they ceased, as when a consumer gets stuck.
func (q *inquiry) formerHops() []*usual {
	return q.hopsOf(func(u *usual) bool {
		before := 0 // the values that set out no later than the last one that took the hop
		var latest time.Duration
		for _, i := range u.takers {
			latest = max(latest, q.others[i][0].At)
		}
		for _, path := range q.others {
			if path[0].At <= latest {
				before++
			}
		}
		return 2*len(u.times) > len(q.others) || len(u.times) >= 2 && 4*len(u.times) >= 3*before && !u.sample.checks
	})
}

// hopsOf returns the hops of the similar values that pass a test, in the order in which values take them. Messages
// between replicas don't count, because it is chance which replica tells which.
func (q *inquiry) hopsOf(wanted func(*usual) bool) []*usual {
	var all []*usual
	byHop, delays := make(map[hop]*usual), make(map[hop][]time.Duration)
	last := make(map[hop]int) // the value that took it last, counted from 1
	for i, path := range q.others {
		for step, c := range path {
			h := c.hop()
			if !c.done() || h.from == h.to {
				continue
			}
			if byHop[h] == nil {
				byHop[h] = &usual{hop: h, sample: c, value: q.otherValues[i], receipt: isReceipt(c, path)}
				all = append(all, byHop[h])
			}
			u := byHop[h]
			if last[h] != i+1 {
				last[h], u.takers, u.last = i+1, append(u.takers, i), max(u.last, c.At)
				u.steps = append(u.steps, step)
				u.times, delays[h] = append(u.times, 0), append(delays[h], c.At-path[0].At)
			}
			u.times[len(u.times)-1]++
		}
	}
	all = slices.DeleteFunc(all, func(u *usual) bool { return !wanted(u) })
	for _, u := range all {
		slices.Sort(delays[u.hop])
		u.delay = delays[u.hop][len(u.times)/2]
	}
	slices.SortStableFunc(all, func(a, b *usual) int { return cmp.Compare(a.delay, b.delay) })
	// The delays of two hops are those of different values, so slow values that stop halfway can put them out of order.
	for i, u := range all {
		if at := slices.IndexFunc(all[:i], u.alwaysBefore); at >= 0 {
			copy(all[at+1:], all[at:i])
			all[at] = u
		}
	}
	return all
}

// alwaysBefore reports whether some values took both hops, and each of them took this one first.
func (u *usual) alwaysBefore(other *usual) (some bool) {
	for i, value := range u.takers {
		if j, both := slices.BinarySearch(other.takers, value); both {
			if some = u.steps[i] < other.steps[j]; !some {
				return false
			}
		}
	}
	return some
}

// isReceipt reports whether a carrier answers a write that is on the same path.
func isReceipt(c *carrier, path []*carrier) bool {
	return c.request != nil && c.request.writes() && slices.Contains(path, c.request)
}

// taken returns the carriers with which the value got through, by hop.
func (q *inquiry) taken() map[hop][]*carrier {
	all := make(map[hop][]*carrier)
	for _, c := range q.sure {
		if c.done() && !slices.ContainsFunc(all[c.hop()], c.retries) {
			all[c.hop()] = append(all[c.hop()], c)
		}
	}
	return all
}

// some returns the subject of a sentence about n of the similar values.
func (q *inquiry) some(n int) string {
	switch {
	case q.itself:
		return "In a similar run that passes, it"
	case len(q.others) == 1:
		return "The only other one"
	case n == len(q.others):
		return fmt.Sprintf("The %d others", n)
	}
	return fmt.Sprintf("%d of the %d others", n, len(q.others))
}

// mutual reports whether a hop is also taken in the other direction. Its nodes are then peers, and news may take any
// way between them.
func (r *record) mutual(h hop) bool {
	h.from, h.to = h.to, h.from
	return slices.ContainsFunc(r.carriers, func(c *carrier) bool { return c.Decoded != nil && c.hop() == h })
}
