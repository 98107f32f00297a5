package follow

import (
	"fmt"
	"slices"
	"time"
)

// overtaken reports whether the value reached a node over a detour before it came the direct way, unlike most of the
// similar values. That node has heard of a consequence before its cause.
func (q *inquiry) overtaken(hops []*usual) bool {
	hops = slices.DeleteFunc(slices.Clone(hops), func(u *usual) bool {
		return u.sample.Decoded == nil || u.sample.OnlyReads()
	})
	mine := firstArrivals(q.sure)
	for _, direct := range hops {
		for _, detour := range hops {
			late, early := mine[direct.hop], mine[detour.hop]
			if late == nil || early == nil || late.To != early.To || early.Arrival >= late.Arrival ||
				direct.from == detour.from || !q.gave(late.From, early) || q.mutual(detour.hop) {
				continue
			}
			inOrder := 0
			for _, path := range q.others {
				first := firstArrivals(path)
				if a, b := first[direct.hop], first[detour.hop]; a != nil && b != nil && a.Arrival < b.Arrival {
					inOrder++
				}
			}
			if 2*inOrder <= len(q.others) {
				continue
			}
			q.finding = Overtaken
			q.summary = fmt.Sprintf("%s reached %s from %s first, and from %s %s later. %s came from %s first.",
				q.value, late.To, early.From, late.From, (late.ArrivedAt - early.ArrivedAt).Round(100*time.Microsecond),
				q.some(inOrder), q.nameOf(late.From))
			q.wrong[late], q.related = true, append(q.related, early)
			q.troubles(min(late.At, early.At), late.At, late.ArrivedAt, late.From, late.To)
			return true
		}
	}
	return false
}

// firstArrivals returns the decoded message of each hop that arrived first.
func firstArrivals(path []*carrier) map[hop]*carrier {
	first := make(map[hop]*carrier)
	for _, c := range path {
		if before := first[c.hop()]; c.Decoded != nil && c.done() && (before == nil || c.Arrival < before.Arrival) {
			first[c.hop()] = c
		}
	}
	return first
}

// gave reports whether the sender of a message had got the value from a node.
func (q *inquiry) gave(node string, passed *carrier) bool {
	return slices.ContainsFunc(q.sure, func(c *carrier) bool {
		return c.kind == Message && c.From == node && c.To == passed.From && c.Arrival < passed.Event && !c.OnlyReads()
	})
}

// mutual reports whether a hop is also taken in the other direction. Its nodes are then peers, and news may take any
// way between them.
func (r *record) mutual(h hop) bool {
	h.from, h.to = h.to, h.from
	return slices.ContainsFunc(r.carriers, func(c *carrier) bool { return c.Decoded != nil && c.hop() == h })
}
