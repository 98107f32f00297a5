// Package writers finds who wrote the data that a failing check has read. A bug in code that every run takes makes no
// difference between a failure and its twin, but it leaves wrong data, and the writes of that data lead to it.
package writers

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/changes"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/match"
	"github.com/terrella-go/terrella/internal/report/explain/paths"
	"github.com/terrella-go/terrella/internal/report/explain/sqltext"
)

// maxWriters is how many writes of one thing are shown. The one before the last is often what a stale read returned.
const maxWriters = 2

// Last returns a node's last read before an event, the last writes of what it has read, and what their senders had read
// before. If the response may have come from files, it adds the last writes to those. The twin may be nil.
func Last(h, twin *action.History, node string, before uint64) (all []*action.Action) {
	run := flow.Read(h)
	check := lastRead(run, node, before)
	if check == nil {
		return fileWriters(h, node, before)
	}
	writes := writesFor(run, twin, check)
	for i, write := range writes {
		// A read matters if it may have raced with another client or another transaction.
		sameSender := write.From == check.From || i+1 < len(writes) && writes[i+1].From == write.From
		read := readBefore(run, write.From, write.Event, write)
		if read != nil && (write.NeedsCommit() || !sameSender) {
			all = append(all, read.Action)
		}
		all = append(all, write.Action)
	}
	if upstream := readBefore(run, check.To, check.Response.Event, check); upstream != nil {
		all = append(all, upstream.Action) // The server got the data from another server, as a cache does.
	}
	if run.ExitAfter(0, check.To) != nil {
		all = append(all, fileWriters(h, check.To, check.Response.Event)...)
	}
	if all == nil {
		return nil
	}
	return append(all, check.Action)
}

// lastRead returns a node's last request before an event if that is a completed read, and otherwise nil. A test that
// sends no requests itself checks what its clients have received, so then the last read of any client counts.
func lastRead(run *flow.Run, node string, before uint64) *flow.Item {
	requests := flow.Filter(run.Items, func(it *flow.Item) bool {
		housekeeping := it.IsRoutine() || it.EndsTransaction()
		return it.Event < before && it.IsRequest() && !housekeeping
	})
	isRead := func(it *flow.Item) bool { return it.OnlyReads() && it.Response != nil && it.Response.Arrival < before }
	own := flow.Last(requests, func(it *flow.Item) bool { return it.From == node })
	if own != nil && isRead(own) {
		return own
	}
	if own != nil || node != action.Tester {
		return nil
	}
	servers := make(map[string]bool)
	for _, it := range requests {
		servers[it.To] = true
	}
	return flow.Last(requests, func(it *flow.Item) bool { return isRead(it) && !servers[it.From] })
}

// writesFor returns the few writes that best explain what a check has read. A value that the failure names comes first,
// because the check may have looked for it in vain.
func writesFor(run *flow.Run, twin *action.History, check *flow.Item) (writes []*flow.Item) {
	for p := range paths.NewFinder(run).OfFailure() {
		writes = flow.Filter(p.Items, (*flow.Item).Writes)
		if writes != nil {
			return writes[:min(len(writes), maxWriters+1)]
		}
	}
	if check.IsSQL() {
		writes = writesOfRow(run, twin, check)
	} else {
		writes = writesOfKey(run, check)
	}
	return writes[max(0, len(writes)-maxWriters):]
}

// writesOfKey returns the writes to the resource or key that was read. If the server has received none, it returns the
// writes that brought it the same data, or else the writes to that key on other servers.
func writesOfKey(run *flow.Run, read *flow.Item) []*flow.Item {
	var direct, sameData, elsewhere []*flow.Item
	data := strings.Join(read.Response.Contents(), "")
	for _, it := range run.Items[:read.Response.Index] {
		sameServer := action.Service(it.To) == action.Service(read.To)
		switch {
		case !it.Writes() || !it.Arrived():
		case sameServer && sameKey(it, read):
			direct = append(direct, it)
		case sameServer && it.Has(data):
			sameData = append(sameData, it)
		case sameKey(it, read):
			elsewhere = append(elsewhere, it)
		}
	}
	switch {
	case direct != nil:
		return direct
	case sameData != nil:
		return sameData
	}
	return elsewhere
}

func sameKey(a, b *flow.Item) bool { return a.Key() != "" && a.Key() == b.Key() }

// writesOfRow returns the statements that have changed a row which a query has read. It prefers a row that the failure
// names, and then a row that differs in the twin.
func writesOfRow(run *flow.Run, twin *action.History, query *flow.Item) (writes []*flow.Item) {
	logs := changes.Read(run)
	last := lastChange(logs, query, run.Headline)
	if last == nil {
		last = lastChange(logs, query, strings.Join(append(differingRows(query, twin), query.Text), "\n"))
	}
	if last == nil {
		return nil
	}
	for _, c := range logs.All {
		if c.RowID() == last.RowID() && c.Statement != nil && c.Commit.At <= last.Commit.At {
			writes = append(writes, c.Statement)
		}
	}
	return slices.Compact(writes)
}

// differingRows returns the rows of a query's result that the same query did not return in the twin.
func differingRows(query *flow.Item, twin *action.History) []string {
	rows := query.Response.Contents()
	if twin == nil {
		return rows
	}
	same := flow.Last(flow.Read(twin).Items, func(it *flow.Item) bool {
		return it.Response != nil && it.Hop() == query.Hop() && it.Text == query.Text
	})
	if same == nil {
		return rows
	}
	expected := same.Response.Contents()
	return slices.DeleteFunc(rows, func(row string) bool { return slices.Contains(expected, row) })
}

// lastChange returns the last change that a query can have seen among the rows whose keys are in a text, or nil.
func lastChange(logs *changes.Index, query *flow.Item, text string) *changes.Change {
	statement := strings.ToLower(query.Field("statement"))
	for _, c := range slices.Backward(logs.All) {
		_, key, _ := strings.Cut(c.Key, "=")
		visible := c.Log.Node == query.To && c.Commit.At <= query.Response.At
		if visible && strings.Contains(statement, sqltext.TableName(c.Table)) && match.Contains(text, key) {
			return c
		}
	}
	return nil
}

// readBefore returns a node's last read before an event that shares its key or its transaction with a request, or nil.
func readBefore(run *flow.Run, node string, event uint64, request *flow.Item) *flow.Item {
	return flow.Last(run.Items, func(it *flow.Item) bool {
		if it.From != node || it.Event >= event || it.Response == nil {
			return false
		}
		sameTransaction := request.NeedsCommit() && it.Transaction == request.Transaction
		return it.OnlyReads() && (sameTransaction || sameKey(it, request))
	})
}
