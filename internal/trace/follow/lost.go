package follow

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// lost reports whether the value stopped on a way that most similar values went to its end.
func (q *inquiry) lost(hops []*usual) bool {
	taken := q.taken()
	// To ask for a value does not pass it on.
	way := slices.DeleteFunc(slices.Clone(hops), func(u *usual) bool { return u.kind != Message || u.sample.asks() })
	if len(way) == 0 || taken[way[len(way)-1].hop] != nil {
		return false
	}
	// A hop is not missing if its receiver has passed the value on all the same.
	var gap *usual
	for i, u := range way {
		passedOn := slices.ContainsFunc(way[i+1:], func(v *usual) bool { return v.from == u.to && taken[v.hop] != nil })
		if taken[u.hop] == nil && !passedOn {
			gap = u
			break
		}
	}
	if q.end-q.sure[0].at <= gap.delay {
		return false // it may still be on its way
	}
	var had []*carrier // what shows that the sender of the missing hop had the value
	for _, c := range q.sure {
		h := c.hop()
		if c.asks() || c.answer && h.from == gap.from || h.from != gap.from && (h.to != gap.from || !c.arrived()) {
			continue
		}
		usually := slices.ContainsFunc(hops, func(u *usual) bool { return u.hop == h })
		if h.from == gap.from && c.kind == Message && c.done() && !usually {
			return false // it was sent another way
		}
		had = append(had, c)
	}
	if len(had) == 0 {
		return false
	}
	last := had[len(had)-1]
	holder := last.to
	if role(last.from) == gap.from {
		holder = last.from
	}
	to := q.nameOf(gap.sample.to)
	q.finding = Lost
	q.summary = fmt.Sprintf("%s was last seen on %s. %s went on to %s.", q.value, holder, q.some(len(gap.times)), to)
	for _, c := range had {
		q.relate(c, holder)
	}
	// The hop was due a short time after the value came.
	i := slices.Index(way, gap)
	wait := gap.delay
	if i > 0 {
		wait -= way[i-1].delay
	}
	until := last.at + wait
	for _, c := range q.related {
		until = max(until, c.at)
	}
	for _, c := range had {
		until = max(until, c.undoneAt)
	}
	q.troubles(had[0].at, until, holder, gap.sample.to)
	for _, u := range hops[:slices.Index(hops, gap)] {
		if u.kind == File && u.from == gap.from && u.sample.place != "" && taken[u.hop] == nil {
			q.miss(u, holder, "")
		}
	}
	q.miss(gap, holder, to)
	return true
}

// miss adds the step that the value did not take.
func (q *inquiry) miss(u *usual, from, to string) {
	s := Step{Kind: Missing, From: from, To: to, Answer: u.answer, Text: u.verb, Place: u.sample.line(), Wrong: true}
	if u.kind == File {
		s.Text = "writes it to " + u.sample.file
	}
	q.extra = append(q.extra, s)
}

// relate adds the messages that say what the holder made of a carrier: the end of its transaction, and the commit of
// its offset.
func (q *inquiry) relate(c *carrier, holder string) {
	if end := c.ending; end != nil && !c.done() {
		q.related = append(q.related, end)
	}
	if c.to == holder {
		if commit := q.commitOf(c); commit != nil {
			q.related = append(q.related, commit)
		}
	}
}

// commitOf returns the first message with which a consumer confirms the value's record, or nil.
func (q *inquiry) commitOf(delivery *carrier) *carrier {
	at, ok := q.position(delivery)
	if !ok {
		return nil
	}
	for _, c := range q.commits[at.Log] {
		if c.event < delivery.event || role(c.from) != role(delivery.to) || !c.done() {
			continue
		}
		for _, p := range c.message.Positions {
			if p.Log == at.Log && (p.Field < 0 && p.Offset > at.Offset || p.Field >= 0 && p.Offset == at.Offset) {
				return c
			}
		}
	}
	return nil
}

// nameOf returns the name of a node, or that of its role if it has replicas.
func (r *record) nameOf(node string) string {
	for other := range r.nodes {
		if other != node && role(other) == role(node) {
			return role(node)
		}
	}
	return node
}

// mostTroubles is how many faults a trail shows, and how many ends of processes.
const mostTroubles = 3

// troubles adds the faults that struck some nodes during a time, and the ends of their processes. It prefers the
// latest ones.
func (q *inquiry) troubles(from, until time.Duration, nodes ...string) {
	concerned := func(node string) bool { return slices.Contains(nodes, node) }
	var faults, ends []Step
	for _, s := range slices.Backward(q.faults) {
		struck := len(s.Nodes) == 0 || slices.ContainsFunc(s.Nodes, concerned)
		if struck && s.At <= until && cmp.Or(s.Until, s.At) >= from && len(faults) < mostTroubles {
			faults = append(faults, s)
		}
	}
	for _, s := range slices.Backward(q.ends) {
		told := slices.ContainsFunc(faults, func(f Step) bool {
			return slices.Contains(f.Nodes, s.From) && (s.At-f.At).Abs() < time.Millisecond
		})
		if concerned(s.From) && from <= s.At && s.At <= until && !told && len(ends) < mostTroubles {
			ends = append(ends, s)
		}
	}
	q.extra = slices.Concat(q.extra, faults, ends)
}
