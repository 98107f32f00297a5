package detect

// This file has the detectors for a value that reached a service and went no further.

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/paths"
	"github.com/terrella-go/terrella/internal/report/explain/phrase"
)

// lossAtGap returns the evidence that all these detectors share, as a finding without a summary. It returns nil unless
// the sender of a missing hop had the value.
func (s *subject) lossAtGap() *Finding {
	g := s.gap
	if g == nil || len(g.held) == 0 {
		return nil
	}
	last := g.held[len(g.held)-1]
	f := &Finding{Kind: Lost, Holder: last.To, atGap: true}
	if ack := s.ackAtGap(); ack != nil && action.Service(ack.From) == g.From {
		f.Holder = ack.From // Several replicas may have received the value.
	} else if action.Service(last.From) == g.From {
		f.Holder = last.From
	}
	f.Related = s.handling(f.Holder)
	f.Missing = &MissingMessage{From: f.Holder, To: s.run.nameOf(g.sample.To), Like: g.sample}

	until := last.At + g.due
	for _, it := range slices.Concat(g.held, f.Related) {
		until = max(until, it.At, it.UndoneAt)
	}
	f.Faults = s.run.faultsNear(g.held[0].At, last.At, until, f.Holder, g.sample.To)
	return f
}

func (s *subject) ackAtGap() *flow.Item { return s.FirstAck(s.run.Run, s.gap.held) }

// handling returns the items which show that a node received and acknowledged the value, and that a transaction with
// the value ended late or without effect.
func (s *subject) handling(holder string) (related []*flow.Item) {
	shown := make(map[flow.Hop]bool)
	for _, it := range s.gap.held {
		if it.Writes() && (!it.TookEffect() || it.VisibleAt()-it.At > flow.Slow) {
			related = append(related, it.Ending, it.RollbackCause)
		}
		if it.From == holder && it.IsAck() {
			related = append(related, it)
		}
		if it.To != holder {
			continue
		}
		if !shown[it.Hop()] {
			shown[it.Hop()] = true
			related = append(related, it)
		}
		related = append(related, s.run.AckOf(it, s.PatternIn(it)))
	}
	return items(related...)
}

// missingHop finds where the value stopped on a route that most similar values followed to its end.
func missingHop(s *subject) *Finding {
	f, g := s.lossAtGap(), s.gap
	if f == nil {
		return nil
	}
	f.say("%s was last seen on %s. %s reached %s.", s.Name, f.Holder, s.others(len(g.takers)), f.Missing.To)
	if !g.takenByMost(s.baseline.paths) {
		f.say("None did after %s.", phrase.Time(g.lastTaken()))
	}
	lostResponse := func(it *flow.Item) bool { return it.Hop() == g.Hop && it.IsResponse && it.NeverArrived() }
	if response := flow.First(s.Items, lostResponse); response != nil {
		f.say("The response that carried it never reached %s.", response.To)
		f.Related = append(f.Related, response)
		f.Faults = s.run.faultsAfter(response, response.At+flow.Slow)
	}
	if ack := s.ackAtGap(); ack != nil && ack.From == f.Holder && !g.sample.IsAck() {
		f.say("%s had already %s.", ack.From, describeAck(ack, "it"))
	}
	return f
}

func describeAck(ack *flow.Item, what string) string {
	if ack.Rejects() {
		return fmt.Sprintf("told %s to discard %s", ack.To, what)
	}
	return fmt.Sprintf("acknowledged %s to %s", what, ack.To)
}

// refusedWrite finds that the request for the missing hop did arrive, but failed or was not committed.
func refusedWrite(s *subject) *Finding {
	f, g := s.lossAtGap(), s.gap
	if f == nil {
		return nil
	}
	write := flow.Last(g.held, func(it *flow.Item) bool { return it.Hop() == g.Hop && it.Arrived() })
	if write == nil {
		return nil
	}
	f.Wrong = items(write)
	f.Missing = nil
	f.atGap = s.run.Logs.RowsAffected(write) == 0
	if f.atGap {
		f.unmatched = write
	}

	if ack := s.ackAtGap(); ack != nil && ackedTooEarly(write, ack) {
		f.Wrong = append(f.Wrong, ack)
		f.say("%s %s before its work was committed on %s, and that commit never happened.",
			ack.From, describeAck(ack, s.Name), write.To)
	} else {
		f.say("%s reached %s, but %s.", s.nameIn(write), write.To, describeRefusal(write))
		if ack != nil {
			f.say("%s %s anyway.", ack.From, describeAck(ack, "it"))
		}
	}
	if write.Pending() {
		last := write.Transaction.Last()
		if exit := s.run.ExitAfter(last.Event, write.From, write.To); exit != nil && exit.At-last.At <= flow.Slow {
			f.say("%s %s in the middle of that transaction.", exit.From, pastTense[exit.Text])
			f.Faults = s.run.causeOfExit(exit.From, exit.At)
		}
		if commit := g.sample.Ending; commit != nil {
			f.Missing = &MissingMessage{From: write.From, To: write.To, Like: commit}
		}
	}
	f.say("%s succeeded.", s.others(len(g.takers)))
	return f
}

// nameIn names the value of a write that had no effect. If an earlier write has stored the value on that server, it
// names the statement instead, because the value itself is not lost.
func (s *subject) nameIn(write *flow.Item) string {
	stored := func(it *flow.Item) bool { return it.To == write.To && it.Index < write.Index && it.Wrote() }
	if write.ChangedNothing() || !slices.ContainsFunc(s.Items, stored) {
		return s.Name
	}
	return fmt.Sprintf("The %s for %s", write.Verb, s.Name)
}

// ackedTooEarly reports whether an acknowledgement came before the end of a transaction that then did not commit.
func ackedTooEarly(write, ack *flow.Item) bool {
	if !write.NeedsCommit() || write.Ending != nil && write.Ending.Event < ack.Event {
		return false
	}
	outcome := write.Transaction.Outcome()
	return outcome == flow.Open || outcome == flow.RolledBack
}

func describeRefusal(write *flow.Item) string {
	switch {
	case write.Failed():
		return "the response was an error"
	case write.ChangedNothing() && write.IsSQL():
		return fmt.Sprintf("the %s from %s changed no row", write.Verb, write.From)
	case write.ChangedNothing():
		return fmt.Sprintf("the %s from %s changed no document", write.Verb, write.From)
	case write.Ending != nil && write.Ending != write.Transaction.Last():
		return "it was rolled back to a savepoint"
	}
	return "its transaction was not committed"
}

// lateCommit finds a reader that passed the value's row before it was committed. The reader got a row that was written
// later, and never came back for this one.
func lateCommit(s *subject) *Finding {
	f, g := s.lossAtGap(), s.gap
	if f == nil {
		return nil
	}
	write := g.writeOfRow()
	if write == nil {
		return nil
	}
	later := s.firstOvertaker(write)
	if later == nil {
		return nil
	}
	committed := write.VisibleAt()
	f.say("%s committed %s at %s, %s after writing it.",
		write.From, s.Name, phrase.Time(committed), (committed - write.At).Round(time.Millisecond))
	f.say("Meanwhile %s read %s, which was written later, and never came back for %s.",
		later.read.To, later.Name, s.Name)
	f.say("%s reached %s.", s.others(len(g.takers)), s.run.nameOf(later.read.To))
	f.Wrong = items(write.Final(), later.read)
	f.Related = append(f.Related, write, write.Final(), later.write, later.read)
	f.Notes = map[*flow.Item]Note{later.read: {Text: s.Name + " is not committed yet", Value: later.Pattern}}
	f.Faults = s.run.faultsNear(write.At, later.read.At, committed, write.From, write.To)

	// The next read shows the cursor, which has moved past the row.
	next := flow.First(s.run.Items[write.Index:], func(it *flow.Item) bool {
		afterCommit := it.Request != nil && it.Request.Event > write.Final().Response.Event
		return afterCommit && it.Hop() == g.Hop && it.Arrived()
	})
	if next != nil {
		f.Related = append(f.Related, next)
		f.Notes[next] = Note{Text: "the first read after the commit", Value: s.Pattern}
	}
	return f
}

// writeOfRow returns the committed statement that wrote the row which a query has missed, or nil. It is the first write
// to the table of the query, or else the last write to any table.
func (g *gap) writeOfRow() *flow.Item {
	fromDatabase := g.sample.IsSQL() || g.sample.Speaks("mongodb")
	if !fromDatabase || !g.IsResponse {
		return nil
	}
	committed := func(it *flow.Item) bool { return it.Wrote() && it.Final().Response != nil }
	sameTable := func(it *flow.Item) bool { return committed(it) && it.Hop().Collection() == g.Collection() }
	return cmp.Or(flow.First(g.held, sameTable), flow.Last(g.held, committed))
}

// An overtaker is a similar value that was written after the subject, but was read before the subject's commit.
type overtaker struct {
	*paths.Path
	write, read *flow.Item
}

func (s *subject) firstOvertaker(slow *flow.Item) (first *overtaker) {
	if s.baseline.fromTwin {
		return nil // The events of two runs have no order.
	}
	for _, p := range s.baseline.paths {
		write := flow.First(p.Items, func(it *flow.Item) bool { return it.Hop() == slow.Hop() && it.TookEffect() })
		if write == nil || write.Arrival <= slow.Arrival || s.gap.takers[p] == nil {
			continue
		}
		read := s.gap.takers[p].first
		if read.Index < write.Index || read.Request == nil || read.Request.Arrival > slow.Final().Response.Event {
			continue
		}
		if first == nil || read.Index < first.read.Index {
			first = &overtaker{p, write, read}
		}
	}
	return first
}
