package follow

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/trace"
)

// storedTwice reports whether a node got the value again, and wrote it down again, as it did with few others. It needs
// no decoded message. Logs often hold a record twice without harm, so the failure has to be about this value.
func (q *inquiry) storedTwice() bool {
	if !q.blamed() || q.said == trace.Missing {
		return false
	}
	for _, first := range slices.Backward(q.sure) {
		writes := q.writesLike(first, q.sure)
		if len(writes) < 2 || writes[0] != first {
			continue
		}
		once, more := 0, 0
		for _, other := range q.others {
			if n := len(q.writesLike(counterpart(first, other), other)); n == 1 {
				once++
			} else if n > 1 {
				more++
			}
		}
		r := &repeat{first: q.brought(writes[0]), again: q.brought(writes[1])}
		if once == 0 || once < more || r.first == nil || r.first == r.again || r.first.hop() != r.again.hop() {
			continue
		}
		q.finding = Doubled
		q.summary = fmt.Sprintf("%s went from %s to %s again, and %s wrote it down %s. %s went to disk once.",
			q.value, r.again.From, first.From, first.From, times(len(writes)), q.some(once))
		if why := q.why(r); why != "" {
			q.summary += " " + why
		}
		q.wrong[r.again], q.wrong[writes[1]] = true, true
		q.related = append(q.related, r.first, first)
		q.troubles(r.first.At, r.first.At, r.again.At, r.first.From, r.first.To)
		return true
	}
	return false
}

// counterpart returns the write of another value's path that is like a given one: to the same file, or else the last
// that the same line made on another node. If there is none, it returns the given one.
func counterpart(write *carrier, path []*carrier) *carrier {
	found := write
	for _, c := range path {
		if c.kind == File && c.Verb == write.Verb && c.Place == write.Place {
			if found = c; c.From == write.From {
				break
			}
		}
	}
	return found
}

// writesLike returns the writes of a path that went to the same file as a carrier, and that no crash took.
// A write with several values does not count: its file is written whole each time.
func (q *inquiry) writesLike(like *carrier, path []*carrier) (writes []*carrier) {
	if like.kind != File {
		return nil
	}
	for _, c := range path {
		if c.kind == File && c.From == like.From && c.Verb == like.Verb && c.done() && q.values[c] == 1 {
			writes = append(writes, c)
		}
	}
	return writes
}
