package action

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A file is known by its node and its name.
type file struct{ node, name string }

// disks follow which changes are not synced, and so what a crash takes.
type disks struct {
	unsynced map[file][]*Action // the writes of a file
	renames  map[file][]*Action // those in a directory that are not synced
	latest   map[file]*Action   // write
	renamed  map[file]file      // events of an open file keep the name with which it was opened
	logs     map[file]*appended
	reads    map[readBy]*Action
	loss     *Action // the last one
}

type readBy struct {
	file
	incarnation int
}

// An appended is a file that has only been written at its end.
type appended struct {
	size        int64
	incarnation int // of the process that wrote last
}

func newDisks() disks {
	return disks{
		unsynced: make(map[file][]*Action), renames: make(map[file][]*Action), latest: make(map[file]*Action),
		renamed: make(map[file]file), logs: make(map[file]*appended), reads: make(map[readBy]*Action),
	}
}

// open returns the file that a write or a sync goes to.
func (d *disks) open(f file) file {
	if now, ok := d.renamed[f]; ok {
		return now
	}
	return f
}

func (r *reader) disk(e *trace.Event, with attached) {
	d, f, offset, bytes := &r.disks, file{e.Node, e.Subject}, e.Attr("offset").Number, e.Attr("bytes").Number
	add := func(kind Kind, text string) *Action {
		a := r.add(e, kind, WithoutDigits(e.Subject), text)
		a.File = e.Subject
		return a
	}
	switch over := d.overwrites(e); e.Kind {
	case trace.Write:
		data := with.get(trace.AttachedPayload)
		if bytes == 0 && data == nil {
			break // the file is only cut off
		}
		if offset == 0 { // another file has got the old name
			delete(d.renamed, f)
		}
		a, f := add(Write, ""), d.open(f)
		a.File, a.Offset, a.Bytes, a.Over, a.Fields = f.name, offset, bytes, over, []trace.Field{{Name: "data", Value: string(data)}}
		a.Wanted, _ = strconv.ParseInt(string(with.get(trace.AttachedWanted)), 10, 64)
		d.unsynced[f], d.latest[f] = append(d.unsynced[f], a), a
	case trace.Read:
		if by := (readBy{f, e.Incarnation}); bytes > 0 {
			if d.reads[by] == nil {
				d.reads[by] = add(Read, "reads "+e.Subject)
			}
			a := d.reads[by]
			a.Offset, a.Bytes, a.Until, a.Last = offset, bytes, e.At, e.Number
		}
	case trace.Sync:
		for _, a := range slices.Concat(d.unsynced[d.open(f)], d.renames[f]) {
			if !a.Lost() {
				a.Synced = true
				a.end(e)
			}
		}
		delete(d.unsynced, d.open(f))
		delete(d.renames, f)
	case trace.Rename:
		from, dir := file{e.Node, e.Attr("from").Text}, file{e.Node, path.Dir(e.Subject)}
		a := add(Rename, fmt.Sprintf("renames %s to %s", from.name, e.Subject))
		a.Fields, d.renames[dir] = []trace.Field{{Name: "from", Value: from.name}}, append(d.renames[dir], a)
		d.unsynced[f], d.latest[f], d.renamed[from] = d.unsynced[from], d.latest[from], f
		delete(d.unsynced, from)
		delete(d.latest, from)
		delete(d.renamed, f)
	case trace.Remove:
		add(Remove, "removes "+e.Subject)
		delete(d.latest, f)
	case trace.Lost:
		if known := d.lose(e); !known && (d.loss == nil || d.loss.From != e.Node || d.loss.At != e.At) {
			d.loss = add(Loss, "loses changes that were not synced, including those to "+e.Subject)
			d.loss.UndoneAt = e.At
		}
	}
}

// lose marks the changes that a crash has taken, and reports whether it knows them. Each name that is lost has an event
// of its own, the latest first, and so has the data of each file.
func (d *disks) lose(e *trace.Event) (known bool) {
	f, cut, isName := file{e.Node, e.Subject}, e.Attr("bytes").Number, e.Attr("what").Text != "contents"
	for _, a := range slices.Backward(d.unsynced[f]) {
		switch known = true; {
		case isName || cut >= a.Bytes:
			a.UndoneAt, a.Result = e.At, "lost in the crash: not synced"
		case cut > 0:
			a.DamagedAt, a.Result = e.At, fmt.Sprintf("%d bytes lost in the crash: not synced", cut)
		case e.Attr("units").Number > 0:
			a.DamagedAt, a.Result = e.At, "not synced when a crash damaged the file"
		}
		cut -= a.Bytes
	}
	if delete(d.unsynced, f); !isName {
		return known
	}
	if d.loseBelow(e) {
		return true
	}
	for _, a := range slices.Backward(d.renames[file{e.Node, path.Dir(e.Subject)}]) {
		switch {
		case a.File == e.Subject && !a.Lost():
			a.UndoneAt, a.Result = e.At, "undone by the crash: the directory was not synced"
			return true
		case a.Field("from") == e.Subject && (!a.Lost() || a.UndoneAt == e.At):
			return true // the same change, seen from the old name
		}
	}
	if a := d.latest[f]; a != nil && !a.Lost() {
		a.UndoneAt, a.Result = e.At, "lost in the crash: its directory was not synced"
	}
	return d.latest[f] != nil
}

// loseBelow marks the writes to the files of a directory that a crash has taken, and reports whether
// there are any.
func (d *disks) loseBelow(e *trace.Event) (known bool) {
	for f, latest := range d.latest {
		if latest == nil || f.node != e.Node || !strings.HasPrefix(f.name, e.Subject+"/") {
			continue
		}
		for _, a := range append(d.unsynced[f], latest) {
			if !a.Lost() {
				a.UndoneAt, a.Result = e.At, "lost in the crash: the creation of "+e.Subject+" was not synced"
			}
		}
		delete(d.unsynced, f)
		known = true
	}
	return known
}

// overwrites follows the files that are only appended to. If an event is the first write of a new process to one of them,
// and does not go to its end, it returns how many bytes before the end it begins. Otherwise it returns 0.
func (d *disks) overwrites(e *trace.Event) (over int64) {
	name := file{e.Node, e.Subject}
	f, offset, bytes := d.logs[name], e.Attr("offset").Number, e.Attr("bytes").Number
	switch {
	case e.Kind == trace.Write && bytes > 0 && offset == 0: // a file that is opened anew may be emptied without an event
		d.logs[name] = &appended{bytes, e.Incarnation}
	case f == nil, e.Kind == trace.Sync, e.Kind == trace.Read:
	case e.Kind == trace.Write && bytes == 0:
		f.size = e.Attr("size").Number
	case e.Kind == trace.Write && offset == f.size:
		f.size, f.incarnation = offset+bytes, e.Incarnation
	case e.Kind == trace.Write && e.Incarnation != f.incarnation:
		over = max(0, f.size-offset)
		fallthrough
	default: // a crash or a rename leaves the size unknown
		delete(d.logs, name)
	}
	return over
}
