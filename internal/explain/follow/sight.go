package follow

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/explain/action"
)

// outOfSight reports whether the messages can't tell if the value took a hop that seems to be missing. The summary
// then says so, because a missing step would send the reader to code that may be right.
func (q *inquiry) outOfSight(g *gap) bool {
	if q.itself {
		return false
	}
	last := q.sure[0]
	for _, c := range q.sure {
		if c.kind == Message && c.done() && !c.OnlyReads() && !c.checks && !isReceipt(c, q.sure) {
			last = c
		}
	}
	where := fmt.Sprintf("The trail of %s ends between %s and %s, so it is not known where it stopped.", q.value,
		last.From, last.To)
	if other := q.survey.renamed[g.value][g.sample]; other != "" && !q.survey.used[g.hop] && q.unnamed(g, other) {
		q.summary = fmt.Sprintf("%s Similar values go on from %s under other names, such as %s, and no message pairs "+
			"such a name with %s.", where, q.nameOf(g.sample.From), other, q.value)
	} else if q.mayBeLost() && !touches(q.sure, g.from) && !q.arrives(g) {
		q.summary = fmt.Sprintf("%s Similar values next appear on %s, but no message shows how they get there.", where,
			q.nameOf(g.sample.From))
	}
	q.unseen = q.summary != ""
	return q.unseen
}

// unnamed reports whether the value has no name like that under which another one took a hop, while some messages of
// that hop belong to no known value. One of these may then be its own.
func (q *inquiry) unnamed(g *gap, other string) bool {
	for _, c := range q.survey.pairings[pairing{g.value, other}] {
		if q.survey.paired[pairedIn{q.pattern.value, c}] {
			return false
		}
	}
	return slices.ContainsFunc(q.carriers, func(c *carrier) bool { return c.hop() == g.hop && !q.survey.known[c] })
}

// arrives reports whether a message shows how a similar value came to the sender of a hop.
func (q *inquiry) arrives(g *gap) bool {
	path := q.survey.paths[g.value]
	return touches(path[:max(0, slices.Index(path, g.sample))], g.from)
}

// touches reports whether a role has sent or received any carrier of a path.
func touches(path []*carrier, who string) bool {
	return slices.ContainsFunc(path, func(c *carrier) bool { return action.Service(c.From) == who || action.Service(c.To) == who })
}
