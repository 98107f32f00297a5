package detect

// This file has the detectors for a value that a server has accepted and then dropped.

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/changes"
	"github.com/terrella-go/terrella/internal/report/explain/database"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/phrase"
	"github.com/terrella-go/terrella/internal/report/explain/sqltext"
)

// lostInFailover finds an acknowledged write of the value that a failover has lost, and that nobody has repeated.
func lostInFailover(s *subject) *Finding {
	losses := flow.Filter(database.Losses(s.run.Run, s.run.Logs), func(l database.Loss) bool { return s.Has(l.Write) })
	surviving := flow.Filter(s.Items, func(it *flow.Item) bool {
		lost := slices.ContainsFunc(losses, func(l database.Loss) bool { return l.Write == it })
		return !lost && it.Wrote() && it.Final().Confirmed()
	})
	for _, loss := range slices.Backward(losses) {
		write := loss.Write
		kept := flow.Filter(surviving, func(it *flow.Item) bool { return slices.Contains(loss.Server.Nodes, it.To) })
		repeats := func(it *flow.Item) bool { return it.Verb == write.Verb && it.Event > write.Event }
		if slices.ContainsFunc(kept, repeats) {
			continue
		}
		what := s.Name
		if kept != nil {
			what = "a write of " + what
		}
		return &Finding{
			Kind: Lost,
			Summary: fmt.Sprintf("A failover has lost %s. %s acknowledged %s, and %s took over without it.",
				what, loss.Failover.From, loss.Name, loss.Failover.To),
			Holder:     write.To,
			InFailover: true,
			Wrong:      items(write),
			Related:    items(write, write.Ending, database.Safeguard(s.run.Run, write)),
			Faults:     s.run.faultsNear(write.At, write.At, loss.Failover.Fenced, write.To),
		}
	}
	return nil
}

// lostCommit finds a commit of the value that PostgreSQL has confirmed, and has then lost in a crash.
func lostCommit(s *subject) *Finding {
	for _, write := range s.Items {
		confirmation := write.Final().Response
		if confirmation == nil || !write.Wrote() || s.run.Logs.RowsAffected(write) <= 0 {
			continue
		}
		attempts := s.taken[write.Hop()]
		exit := s.run.ExitAfter(confirmation.Event, write.To)
		if exit == nil || write != attempts[len(attempts)-1] || !s.run.logEndsBefore(write, exit) {
			continue
		}
		return &Finding{
			Kind: Lost,
			Summary: fmt.Sprintf(
				"%s confirmed the commit of %s at %s, but it %s at %s, and that commit is not in its log.",
				write.To, s.Name, phrase.Time(confirmation.At), pastTense[exit.Text], phrase.Time(exit.At)),
			Wrong:   items(write.Final()),
			Related: items(write, write.Ending, database.Safeguard(s.run.Run, write)),
			Faults:  s.run.causeOfExit(exit.From, exit.At),
		}
	}
	return nil
}

// logEndsBefore reports whether a server has logged nothing from a write until its exit, although it does log that
// table. A crash takes the end of a log, and never its middle.
func (r *Run) logEndsBefore(write *flow.Item, exit *action.Action) bool {
	logsTable := false
	for _, c := range r.Logs.All {
		if c.Log.Node != write.To {
			continue
		}
		between := write.ArrivedAt-changes.Precision <= c.Commit.At && c.Commit.At <= exit.At
		if between || !c.Log.Whole || c.Commit.Untimed {
			return false
		}
		logsTable = logsTable || slices.Contains(r.Logs.Targets(write), sqltext.TableName(c.Table))
	}
	return logsTable
}

// lostInCrash finds that a crash has destroyed each copy of the value that was written to a disk.
func lostInCrash(s *subject) *Finding {
	if g := s.gapIn(s.baseline.hops); g != nil && !g.IsResponse && !g.onlyAliases() {
		return nil // A request that was never sent points to the user's code, which says more than the crash.
	}
	// After the crash, a server may give the same id to another value. So aliases don't count.
	own := flow.Filter(s.Items, func(it *flow.Item) bool { return s.Alias(it) == "" })
	writes := flow.Filter(own, func(it *flow.Item) bool { return it.Kind == action.Write })
	var embedded []*flow.Item
	if writes == nil {
		embedded = s.embeddedWrites()
		writes = embedded
	}
	// A write to a damaged file may have survived, so it counts as lost only if the failure is about this value.
	survived := func(it *flow.Item) bool { return it.UndoneAt == 0 && (it.DamagedAt == 0 || !s.blamed) }
	if writes == nil || slices.ContainsFunc(writes, survived) {
		return nil
	}
	write := writes[len(writes)-1]
	node, crash := write.From, max(write.UndoneAt, write.DamagedAt)
	request := flow.Last(s.Items, func(it *flow.Item) bool {
		return it.To == node && it.Arrival < write.Event && !it.OnlyReads()
	})
	if request == nil || slices.ContainsFunc(own, func(it *flow.Item) bool { return s.outlives(it, node, crash) }) {
		return nil
	}

	f := &Finding{Kind: Lost, Wrong: items(write), Related: items(request), Embedded: embedded}
	f.Faults = s.run.causeOfExit(node, crash)
	f.say("%s went from %s to %s, and was lost there.", s.Name, request.From, node)
	switch file := path.Base(write.File); {
	case write.Synced:
		f.say("A crash removed the file %s, which was synced, but whose directory was not.", file)
	case write.UndoneAt == 0:
		f.say("A crash damaged %s before its write was synced.", file)
	default:
		f.say("A crash undid its write to %s, which was not synced.", file)
	}
	if request.GotResponse() && !request.Failed() && request.Response.Event > write.Event {
		f.say("%s had already responded.", node)
	}
	return f
}

// outlives reports whether an item shows that the value exists despite the crash of a node: the node has passed it on,
// still knows it afterwards, or has received it again.
func (s *subject) outlives(it *flow.Item, node string, crash time.Duration) bool {
	if it.From != node || !it.IsMessage() {
		return it.To == node && it.At > crash && it.Wrote()
	}
	quotesRequest := it.Request != nil && it.Decoded.Failed && it.Request.Has(s.Pattern.Value)
	return it.Wrote() || it.At > crash && !quotesRequest
}

// embeddedWrites returns the writes with the value's bytes that a server made while it handled a request with the
// value. They are not on the path, because a value in a binary record is often not a whole token.
func (s *subject) embeddedWrites() (writes []*flow.Item) {
	if s.Pattern.Number {
		return nil
	}
	var request *flow.Item
	for _, it := range s.run.Items {
		switch {
		case it.Response != nil && s.Has(it) && it.Writes():
			request = it
		case request == nil || it.Kind != action.Write || it.From != request.To:
		case request.InProgressAt(it.Event) && strings.Contains(it.Fields[0].Value, s.Name):
			writes = append(writes, it)
		}
	}
	return writes
}
