package follow

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// committedLate reports whether a reader has passed the value's row while that was not yet committed: it got a row
// that was written later, and never came back for this one.
func (q *inquiry) committedLate(gap *usual, had []*carrier) bool {
	write := q.rowWrite(gap, had)
	if write == nil {
		return false
	}
	read, overtaker, value := q.firstLaterRow(gap, write)
	if read == nil {
		return false
	}
	commit := cmp.Or(write.ending, write)
	q.wrong[commit], q.wrong[read] = true, true
	q.related = append(q.related, write, commit, overtaker, read)
	q.notes[read], q.shown[read] = q.value+" is not committed yet", value
	var missed, next *carrier
	for _, c := range q.carriers[write.index:] {
		if c.request == nil || c.hop() != gap.hop || !c.Arrived() {
			continue
		}
		if missed == nil && c.request.Event > write.Arrival && c.Event <= read.Event {
			missed = c
		}
		if c.request.Event > write.committed().Event {
			next = c
			break
		}
	}
	if missed != nil && missed != read {
		q.related, q.notes[missed] = append(q.related, missed), q.value+" is not committed yet"
	}
	if next != nil {
		q.related, q.notes[next] = append(q.related, next), "the first read after the commit"
	}
	q.summary = fmt.Sprintf("%s committed %s at %s, %s after it had written it. Meanwhile %s read %s, which was written "+
		"later, and it never came back for %[2]s. %[7]s went on to %[8]s.", write.From, q.value, clock(write.visibleAt()),
		(write.visibleAt() - write.At).Round(time.Millisecond), read.To, q.called(value),
		q.some(len(gap.times)), q.nameOf(read.To))
	q.troubles(write.At, read.At, write.visibleAt(), write.From, write.To)
	return true
}

// rowWrite returns the committed statement that has written the row which a reader has missed, or nil. It is the one
// for the table that is read, or else the last one.
func (q *inquiry) rowWrite(gap *usual, had []*carrier) (write *carrier) {
	if !gap.sample.speaksSQL() && !gap.sample.Speaks("mongodb") || !gap.answer {
		return nil
	}
	for _, c := range had {
		if c.writes() && c.done() && c.committed() != nil &&
			(write == nil || collection(write.Verb) != collection(gap.verb)) {
			write = c
		}
	}
	return write
}

// firstLaterRow returns the first answer that handed out a similar value which was written after a write, while that
// write was not yet committed. It also returns the write of that value, and the value.
func (q *inquiry) firstLaterRow(gap *usual, write *carrier) (read, overtaker *carrier, value string) {
	for i, path := range q.others {
		w := slices.IndexFunc(path, func(c *carrier) bool { return c.hop() == write.hop() && c.done() })
		r := slices.IndexFunc(path, func(c *carrier) bool { return c.hop() == gap.hop && c.done() })
		if w < 0 || r < w || path[w].Arrival <= write.Arrival || path[r].request == nil ||
			path[r].request.Arrival > write.committed().Event {
			continue
		}
		if read == nil || path[r].index < read.index {
			read, overtaker, value = path[r], path[w], q.otherValues[i]
		}
	}
	return read, overtaker, value
}

// committed returns the answer with which a server says that a write has taken effect, or nil.
func (c *carrier) committed() *carrier { return cmp.Or(c.ending, c).reply }

// visibleAt returns when others could first see a write, as far as the messages say.
func (c *carrier) visibleAt() time.Duration { return cmp.Or(c.committed(), c.ending, c).At }

// called returns a similar value as the failure would call it.
func (q *inquiry) called(value string) string {
	return q.value[:len(q.value)-len(q.pattern.value)] + value
}
