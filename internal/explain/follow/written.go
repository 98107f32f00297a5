package follow

// This file answers who wrote what a failing check has read. It starts from the check's last read, so the failure
// need not name a value.

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/explain/action"
)

// mostWriters is how many writes of one thing are told. The one before the last is often what a stale read has got.
const mostWriters = 2

// LastWriters returns the last read of a node before an event, the last writes of what it has read, and what their senders
// had read before. If the answer came from files, it adds the last writes of these. The twin may be nil.
func LastWriters(h, twin *action.History, node string, before uint64) (all []*action.Action) {
	r := read(h)
	check := r.lastRead(node, before)
	if check == nil {
		return fileWriters(h, node, before)
	}
	writes := r.writesOfValue()
	if writes == nil {
		writes = r.writesOf(check, twin)
		writes = writes[max(0, len(writes)-mostWriters):]
	}
	for i, w := range writes {
		sameSender := !w.enclosed && (w.From == check.From || i+1 < len(writes) && writes[i+1].From == w.From)
		if earlier := r.readBefore(w.From, w.Event, w); earlier != nil && !sameSender {
			all = append(all, earlier.Action)
		}
		all = append(all, w.Action)
	}
	if fill := r.readBefore(check.To, check.reply.Event, check); fill != nil {
		all = append(all, fill.Action) // the server has asked another
	}
	if slices.ContainsFunc(r.ends, func(end Step) bool { return end.From == check.To }) {
		all = append(all, fileWriters(h, check.To, check.reply.Event)...)
	}
	if all == nil {
		return nil
	}
	return append(all, check.Action)
}

// lastRead returns the last request of a node before an event, if that only reads and has been answered. A test that makes no
// requests of its own looks at what its clients have got, so then any node counts that nobody asks.
func (r *record) lastRead(node string, before uint64) *carrier {
	var requests []*carrier
	asks, serves := make(map[string]bool), make(map[string]bool)
	for _, c := range r.carriers {
		if c.Event < before && c.Decoded != nil && !c.answer && !c.Decoded.Routine && !c.endsTransaction() {
			requests, asks[c.From], serves[c.To] = append(requests, c), true, true
		}
	}
	for _, c := range slices.Backward(requests) {
		switch isRead := c.OnlyReads() && c.reply != nil && c.reply.Arrival < before; {
		case c.From == node && !isRead:
			return nil
		case c.From == node, isRead && node == action.Tester && !asks[node] && !serves[c.From]:
			return c
		}
	}
	return nil
}

// writesOfValue returns the first writes of the value that the failure is about. The check may have looked for it in vain.
func (r *record) writesOfValue() []*carrier {
	for _, value := range r.values() {
		q := &inquiry{record: r, value: value, pattern: parse(value)}
		q.findPaths()
		if writes := slices.DeleteFunc(slices.Clone(q.sure), func(c *carrier) bool { return !c.writes() }); len(writes) > 0 {
			return writes[:min(len(writes), mostWriters+1)]
		}
	}
	return nil
}

// writesOf returns the writes that may have made what a read has got: those of its row, or else those of its resource or key.
// If its server has got none, it returns those that it got with the same data, or those that went to other servers.
func (r *record) writesOf(read *carrier, twin *action.History) []*carrier {
	if read.speaksSQL() {
		return r.writesOfRow(read, twin)
	}
	var found [3][]*carrier
	data := strings.Join(contents(read.reply), "")
	for _, c := range r.carriers[:read.reply.index] {
		there, same := action.Service(c.To) == action.Service(read.To), c.Key() == read.Key() && c.Key() != ""
		switch {
		case !c.writes() || !c.Arrived():
		case there && same:
			found[0] = append(found[0], c)
		case there && data != "" && c.has(pattern{value: data}):
			found[1] = append(found[1], c)
		case same:
			found[2] = append(found[2], c)
		}
	}
	return found[max(0, slices.IndexFunc(found[:], func(writes []*carrier) bool { return writes != nil }))]
}

// writesOfRow returns the statements that have changed a row which a query has read. Of several rows it takes the one
// that was changed last, among those that the failure names, or that the twin has read otherwise.
func (r *record) writesOfRow(query *carrier, twin *action.History) (writes []*carrier) {
	rows := contents(query.reply)
	if twin != nil {
		for _, c := range slices.Backward(read(twin).carriers) {
			if c.reply != nil && c.hop() == query.hop() && c.Text == query.Text {
				rows = slices.DeleteFunc(rows, func(row string) bool { return slices.Contains(contents(c.reply), row) })
				break
			}
		}
	}
	var last *change
	for _, text := range []string{r.headline, strings.Join(append(rows, query.Text), "\n")} {
		for _, c := range r.changes {
			_, key, _ := strings.Cut(c.Key, "=")
			_, has := pattern{value: key}.find(text)
			asked := c.log.Node == query.To && strings.Contains(strings.ToLower(query.Field("statement")), tableOf(c.Table))
			if key != "" && has && asked && c.commit.At <= query.reply.At {
				last = c
			}
		}
		if last != nil {
			break
		}
	}
	for _, c := range r.changes {
		if last != nil && c.id() == last.id() && c.by != nil && c.commit.At <= last.commit.At {
			writes = appendOnce(writes, c.by)
		}
	}
	return writes
}

// readBefore returns the last read that a node has made before an event, of the same thing as a request. For a statement of
// SQL it is the last query of its transaction. It returns nil if there is none.
func (r *record) readBefore(node string, event uint64, like *carrier) *carrier {
	for _, c := range slices.Backward(r.carriers) {
		if c.From != node || c.Event >= event || !c.OnlyReads() || c.reply == nil {
			continue
		}
		if like.enclosed && c.Decoded.Transaction == like.Decoded.Transaction || c.Key() != "" && c.Key() == like.Key() {
			return c
		}
	}
	return nil
}

// fileWriters returns the last read of a file that the present process of a node has made, and the last writes of that
// part of the file. Further back, only a write counts that was cut short, damaged or misplaced.
func fileWriters(h *action.History, node string, before uint64) (all []*action.Action) {
	var last *action.Action
	for _, a := range h.Actions {
		switch {
		case a.From != node || a.Event > before:
		case a.Kind == action.Process:
			last = nil
		case a.Kind == action.Read && a.Place != "" && (last == nil || a.Last > last.Last):
			last = a
		}
	}
	if last == nil {
		return nil
	}
	name := last.File
	for _, a := range slices.Backward(h.Actions) {
		switch {
		case a.From != node || a.Event > last.Last || a.File != name || len(all) == mostWriters:
		case a.Lost() || a.Wanted > 0 || a.Over > 0:
			all = append(all, a)
		case a.Kind == action.Rename && all == nil:
			name = a.Field("from")
		case a.Kind == action.Write && all == nil && a.Offset < last.Offset+last.Bytes && last.Offset < a.Offset+a.Bytes:
			all = append(all, a)
		}
	}
	if all == nil {
		return nil
	}
	return append(all, last)
}
