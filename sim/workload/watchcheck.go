package workload

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/terrella-go/terrella/checker"
)

type watchOp = checker.Operation[call, revised]

const missesDelete = "watch misses a delete"

// A change is a put or delete whose revision is known, from its answer or from a watch.
type change struct {
	Event
	op *watchOp // that told of it
}

func (c change) String() string {
	return fmt.Sprintf("%s (says %v, called at %v)", describe(c.Event), c.op.In, when(c.op.Call))
}

func describe(e Event) string {
	if e.Value == "" {
		return fmt.Sprintf("the delete of %s at revision %d", e.Key, e.Revision)
	}
	return fmt.Sprintf("%s in %s at revision %d", e.Value, e.Key, e.Revision)
}

// nameOfEvent tells an event from others among the violations of one property.
func nameOfEvent(e Event) string { return cmp.Or(e.Value, nameOfRevision(e.Revision)) }

func nameOfRevision(revision int64) string { return fmt.Sprint("revision ", revision) }

// A watchCheck judges the history of a Watch.
type watchCheck struct {
	*findings
	puts    map[string]*watchOp   // by value
	deletes map[string][]*watchOp // by key, unless they did nothing

	byRevision map[int64]change
	byValue    map[string]change
	revisions  []int64 // sorted keys of byRevision
	// damaged has the revisions at which the store itself is wrong. Watches can't be right about those.
	damaged map[revisionRange]bool
}

// A revisionRange includes both of its ends.
type revisionRange struct{ first, last int64 }

// blameStore notes a violation of the store that concerns an event.
func (c *watchCheck) blameStore(e Event, property string, suspects []int, format string, args ...any) {
	c.damaged[revisionRange{e.Revision, e.Revision}] = true
	c.addAbout(nameOfEvent(e), property, suspects, format, args...)
}

// blameWatch notes a violation of a watch that concerns an event, unless the store is to blame.
func (c *watchCheck) blameWatch(e Event, property string, suspects []int, format string, args ...any) {
	if !c.isDamaged(e.Revision) {
		c.addAbout(nameOfEvent(e), property, suspects, format, args...)
	}
}

func (c *watchCheck) isDamaged(revision int64) bool {
	for r := range c.damaged {
		if r.first <= revision && revision <= r.last {
			return true
		}
	}
	return false
}

// checkWatches judges a history. Revisions come first: if the store gives them out wrongly, watches look wrong too.
func checkWatches(f *findings, ops []watchOp, streams []*stream) {
	c := &watchCheck{findings: f, puts: writesOf(ops, "put"), deletes: make(map[string][]*watchOp),
		byRevision: make(map[int64]change), byValue: make(map[string]change), damaged: make(map[revisionRange]bool)}
	height := func(op *watchOp) int64 {
		if op.In.kind == "read" {
			return cmp.Or(op.Out.revision, -1) // a store that has forgotten everything is at revision 0
		}
		return op.Out.revision
	}
	inTimeOrder(ops, height, func(earlier, later *watchOp) {
		if later.Out.revision < earlier.Out.revision {
			c.damaged[revisionRange{later.Out.revision, earlier.Out.revision}] = true
			f.addAbout(nameOfRevision(earlier.Out.revision), "revision goes back", []int{earlier.ID, later.ID},
				"%v got revision %d at %v, after %v had got %d at %v", later.In, later.Out.revision, when(later.Return),
				earlier.In, earlier.Out.revision, when(earlier.Return))
		}
	})
	watches := make(map[int][]*watchOp) // by client
	for i := range ops {
		op := &ops[i]
		changed := op.Outcome == checker.OutcomeOK && op.Out.revision != 0
		if op.In.kind == "delete" && (changed || op.Outcome == checker.OutcomeUnknown) {
			c.deletes[op.In.key] = append(c.deletes[op.In.key], op)
		}
		if op.In.kind == "watch" {
			watches[op.Client] = append(watches[op.Client], op)
		} else if op.In.kind != "read" && changed {
			c.learn(change{Event{op.Out.revision, op.In.key, op.In.value}, op})
		}
	}
	opOf := make(map[*stream]*watchOp)
	for _, s := range streams {
		opOf[s], watches[s.client] = watches[s.client][0], watches[s.client][1:]
		for _, e := range s.events {
			if e.Key != "" {
				c.checkMade(e, opOf[s])
				c.learn(change{e, opOf[s]})
			}
		}
	}
	c.revisions = slices.Sorted(maps.Keys(c.byRevision))
	c.checkReads(ops)
	c.checkDeletes(ops)
	for _, s := range streams {
		c.checkStream(s.events, opOf[s])
	}
	// A world is reported by its first violation, and this is the mildest.
	isMild := func(v violation) bool { return v.property == missesDelete }
	mild := slices.DeleteFunc(slices.Clone(f.list), func(v violation) bool { return !isMild(v) })
	f.list = append(slices.DeleteFunc(f.list, isMild), mild...)
}

// learn adds a change to the known ones.
func (c *watchCheck) learn(now change) {
	if first, ok := c.byValue[now.Value]; !ok {
		c.byValue[now.Value] = now
	} else if now.Value != "" && first.Revision != now.Revision {
		c.damaged[revisionRange{first.Revision, first.Revision}] = true
		c.blameStore(now.Event, "write applied twice", []int{first.op.ID, now.op.ID}, "there is %v, and %v", first, now)
	}
	if first, ok := c.byRevision[now.Revision]; !ok {
		c.byRevision[now.Revision] = now
	} else if first.Event != now.Event || now.op.In.kind != "watch" {
		c.blameStore(now.Event, "revision reused", []int{first.op.ID, now.op.ID}, "there is %v, and %v", first, now)
	}
}

// checkMade checks that some operation explains what another has seen.
func (c *watchCheck) checkMade(e Event, seen *watchOp) {
	if e.Value != "" {
		checkWritten(c.findings, c.puts, e.Value, seen.In.server)
	}
	if put := c.puts[e.Value]; put != nil && put.In.key != e.Key || e.Value == "" && len(c.deletes[e.Key]) == 0 {
		c.blameStore(e, phantomValue, []int{seen.ID}, "%v finds %s, but nobody made that change", seen.In, describe(e))
	}
}

// checkReads compares reads with each other, and with the known changes.
func (c *watchCheck) checkReads(ops []watchOp) {
	var reads []*watchOp
	for i := range ops {
		if ops[i].In.kind == "read" && ops[i].Outcome == checker.OutcomeOK {
			reads = append(reads, &ops[i])
		}
	}
	slices.SortStableFunc(reads, func(a, b *watchOp) int { return int(a.Out.revision - b.Out.revision) })
	state, rest := make(map[string]change), c.revisions // without the keys that are known to be deleted
	deleted := make(map[string]change)
	for i, read := range reads {
		for ; len(rest) > 0 && rest[0] <= read.Out.revision; rest = rest[1:] {
			if last := c.byRevision[rest[0]]; last.Value == "" {
				deleted[last.Key] = last
				delete(state, last.Key)
			} else {
				state[last.Key] = last
			}
		}
		lacks := func(last change, found string) {
			c.blameStore(last.Event, lostWrite, []int{last.op.ID, read.ID},
				"there is %v, but %v finds %s at revision %d", last, read.In, found, read.Out.revision)
		}
		for _, key := range slices.Sorted(maps.Keys(read.Out.values)) {
			value := read.Out.values[key]
			c.checkMade(Event{read.Out.revision, key, value}, read)
			last, ok := state[key]
			if !ok {
				last, ok = deleted[key]
			}
			// A value of unknown revision may be newer than any known change.
			if found, known := c.byValue[value]; ok && known && found.Revision < last.Revision {
				lacks(last, value)
			} else if known && value != "" && found.Revision > read.Out.revision {
				c.blameStore(found.Event, phantomValue, []int{found.op.ID, read.ID},
					"there is %v, but %v finds that value at revision %d", found, read.In, read.Out.revision)
			}
		}
		for _, key := range slices.Sorted(maps.Keys(state)) {
			unsure := func(op *watchOp) bool {
				return op.Outcome == checker.OutcomeUnknown && op.Call.Order < read.Return.Order
			}
			if _, ok := read.Out.values[key]; !ok && !slices.ContainsFunc(c.deletes[key], unsure) {
				lacks(state[key], "no value")
			}
		}
		if first := reads[max(i-1, 0)]; first.Out.revision == read.Out.revision &&
			!maps.Equal(first.Out.values, read.Out.values) {
			c.blameStore(Event{Revision: read.Out.revision}, replicasDiffer, []int{first.ID, read.ID},
				"at revision %d, %v finds %v, and %v finds %v",
				read.Out.revision, first.In, first.Out.values, read.In, read.Out.values)
		}
	}
}

// checkDeletes checks that each known delete has its own operation, and that a delete finds a key that exists.
func (c *watchCheck) checkDeletes(ops []watchOp) {
	count := make(map[string]int) // by key
	for _, revision := range c.revisions {
		if known := c.byRevision[revision]; known.Value == "" {
			if count[known.Key]++; count[known.Key] > len(c.deletes[known.Key]) {
				c.blameStore(known.Event, phantomValue, []int{known.op.ID},
					"there is %v, but that key was deleted at most %d times", known, len(c.deletes[known.Key]))
			}
		}
	}
	puts := make(map[string][]*watchOp) // that succeeded, by key
	for i := range ops {
		switch op := &ops[i]; {
		case op.Outcome != checker.OutcomeOK:
		case op.In.kind == "put":
			puts[op.In.key] = append(puts[op.In.key], op)
		case op.In.kind == "delete" && op.Out.revision == 0:
			if put := c.survivor(puts[op.In.key], op); put != nil {
				c.blameStore(Event{put.Out.revision, put.In.key, put.In.value}, lostWrite, []int{put.ID, op.ID},
					"%v was acknowledged at %v, but %v finds no such key at %v",
					put.In, when(put.Return), op.In, when(op.Return))
			}
		}
	}
}

// survivor returns a put that ended before an operation began, and that no delete can have undone by its end.
func (c *watchCheck) survivor(puts []*watchOp, op *watchOp) *watchOp {
	for _, put := range slices.Backward(puts) {
		if put.Return.Order > op.Call.Order {
			continue
		}
		undoes := func(d *watchOp) bool {
			return d.Call.Order < op.Return.Order &&
				(d.Outcome == checker.OutcomeUnknown || d.Out.revision >= put.Out.revision)
		}
		if slices.ContainsFunc(c.deletes[op.In.key], undoes) {
			return nil
		}
		return put
	}
	return nil
}

// checkStream judges what one watch has delivered.
func (c *watchCheck) checkStream(events []Event, op *watchOp) {
	watch := fmt.Sprintf("%v, called at %v,", op.In, when(op.Call))
	var last, notice int64
	delivered := make(map[int64]bool)
	for _, e := range events {
		if e.Key == "" {
			notice = max(notice, e.Revision)
			continue
		}
		switch {
		case e.Revision <= last:
			c.blameWatch(e, "watch goes back", []int{op.ID}, "%s is delivered by %s after revision %d",
				describe(e), watch, last)
		case e.Revision < op.In.number:
			c.blameWatch(e, "watch begins too early", []int{op.ID}, "%s is delivered by %s which begins later",
				describe(e), watch)
		case e.Revision <= notice:
			c.blameWatch(e, "progress overtakes an event", []int{op.ID},
				"%s is delivered by %s after a notice of revision %d", describe(e), watch, notice)
		}
		last, delivered[e.Revision] = max(last, e.Revision), true
	}
	first, _ := slices.BinarySearch(c.revisions, op.In.number)
	var missed []change
	for _, revision := range c.revisions[first:] {
		if due := c.byRevision[revision]; revision < last && !delivered[revision] {
			missed = append(missed, due)
		} else if revision > last {
			if revision <= notice { // the watch ended before the event could follow
				c.blameWatch(due.Event, "progress overtakes an event", []int{due.op.ID, op.ID},
					"%s is not delivered by %s before a notice of revision %d", describe(due.Event), watch, notice)
			}
			break
		}
	}
	missed = slices.DeleteFunc(missed, func(due change) bool { return c.isDamaged(due.Revision) })
	property := missesDelete
	if slices.ContainsFunc(missed, func(due change) bool { return due.Value != "" }) {
		property = "watch misses an event"
	}
	for _, due := range missed {
		c.blameWatch(due.Event, property, []int{due.op.ID, op.ID},
			"%s skips %s, and continues to revision %d (missed events: %d)", watch, describe(due.Event), last, len(missed))
	}
}
