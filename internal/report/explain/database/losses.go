package database

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/changes"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/phrase"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Loss is a write that a primary has acknowledged, and that its successor lacks.
type Loss struct {
	Write *flow.Item
	// Name is what a sentence calls the write, such as "transaction 725".
	Name     string
	Server   *trace.Replicated
	Failover *trace.Failover
}

// Losses returns the writes that the failovers of a run have lost. The log of PostgreSQL marks them. For Redis, they
// are the writes that came after the last data that the successor received.
func Losses(run *flow.Run, logs *changes.Index) (all []Loss) {
	seen := make(map[*flow.Item]bool)
	for _, server := range slices.Concat(run.Run.Replicated, promotions(run)) {
		var termBegan time.Duration
		for _, f := range server.Failovers {
			for write, transaction := range unreplicated(run, logs, &f) {
				inTerm := write.To == f.From && termBegan <= write.ArrivedAt && write.ArrivedAt <= f.Fenced
				if !inTerm || !write.Final().Confirmed() || seen[write] {
					continue
				}
				seen[write] = true
				name := fmt.Sprintf("the %s from %s", write.Verb, write.From)
				if transaction != "" {
					name = "transaction " + transaction
				}
				all = append(all, Loss{write, name, &server, &f})
			}
			termBegan = f.Fenced
		}
	}
	return all
}

// unreplicated yields the writes that a promoted standby may lack, each with the id of its transaction if it has one.
func unreplicated(run *flow.Run, logs *changes.Index, f *trace.Failover) iter.Seq2[*flow.Item, string] {
	return func(yield func(*flow.Item, string) bool) {
		if f.Promoted == 0 {
			return
		}
		for _, c := range logs.All {
			if c.Commit.Lost && c.Statement != nil && !yield(c.Statement, c.Commit.ID) {
				return
			}
		}
		if f.Planned {
			return
		}
		replicated := lastReplicated(run.Run, f)
		for _, it := range run.Items {
			tooLate := it.Speaks("redis") && it.ArrivedAt > replicated
			if tooLate && changedData(it) && !yield(it, "") {
				return
			}
		}
	}
}

// lastReplicated returns when the old primary sent the last data that its successor received before the promotion.
func lastReplicated(run *trace.Run, f *trace.Failover) (sent time.Duration) {
	for i := range run.Events {
		e := &run.Events[i]
		if e.Kind != trace.Deliver || e.Node != f.To || e.At > f.Promoted {
			continue
		}
		if send := run.At(e.Cause); send != nil && send.Node == f.From && send.Attr("bytes").Number > 0 {
			sent = max(sent, send.At)
		}
	}
	return sent
}

// promotions returns the failovers of Redis that a Sentinel or the user's program has made, each as a server of its
// own. The old primary accepts writes until it is told to follow another node.
func promotions(run *flow.Run) (all []trace.Replicated) {
	primaryOf := make(map[string]string)
	for _, it := range run.Items {
		switch {
		case !it.Speaks("redis") || !it.Arrived() || run.Replicated(it.To) != nil:
		case strings.HasPrefix(it.Verb, "replicate "):
			primaryOf[it.To] = it.From
		case !setsRole(it.Action):
		case strings.HasSuffix(strings.ToUpper(it.Text), "NO ONE") && primaryOf[it.To] != "":
			f := trace.Failover{From: primaryOf[it.To], To: it.To, Fenced: run.End, Promoted: it.ArrivedAt}
			all = append(all, trace.Replicated{Nodes: []string{f.From, f.To}, Failovers: []trace.Failover{f}})
			delete(primaryOf, it.To)
		default:
			for _, server := range all {
				if f := &server.Failovers[0]; f.From == it.To {
					f.Fenced = min(f.Fenced, it.ArrivedAt)
				}
			}
		}
	}
	return all
}

// setsRole reports whether an action tells a Redis whom to follow.
func setsRole(a *action.Action) bool {
	return a.Speaks("redis") && (a.Verb == "REPLICAOF" || a.Verb == "SLAVEOF")
}

// Safeguard returns the request by which a client chose how durable a write is: its next WAIT, or its last change of
// synchronous_commit. It returns nil if there is none. Reports show it, so that the reader can judge if it was enough.
func Safeguard(run *flow.Run, write *flow.Item) *flow.Item {
	sameConn := func(it *flow.Item) bool { return it.Conn == write.Conn }
	isWait := func(it *flow.Item) bool { return it.Verb == "WAIT" || it.Verb == "WAITAOF" }
	isSetting := func(it *flow.Item) bool { return sameConn(it) && it.SQL.Durability }
	if waits := sameNodes(flow.Filter(run.Items[write.Index:], isWait), write); waits != nil {
		return cmp.Or(flow.First(waits, sameConn), waits[0]) // A pool may send the WAIT on another connection.
	}
	return flow.Last(run.Items[:write.Final().Index], isSetting)
}

// lostWrites finds the last failover that has lost any acknowledged write.
func lostWrites(s *scene) *finding {
	losses := flow.Filter(s.losses, func(l Loss) bool { return l.Failover.Promoted <= s.harm })
	if losses == nil {
		return nil
	}
	last := losses[len(losses)-1]
	losses = flow.Filter(losses, func(l Loss) bool { return l.Failover == last.Failover })
	text := fmt.Sprintf("The failover at %s lost %s that %s had acknowledged, starting with %s.",
		phrase.Time(last.Failover.Began()), source.Count(len(losses), "write"), last.Failover.From, losses[0].Name)
	evidence := []*flow.Item{losses[0].Write, last.Write}
	if safeguard := Safeguard(s.Run, losses[0].Write); safeguard != nil {
		evidence = append(evidence, safeguard)
	}
	return &finding{text: text, evidence: evidence}
}

// restartFromDisk finds, for each server, the last time at which none of its nodes had the data any more.
func restartFromDisk(s *scene) *finding {
	const format = "At %s, all nodes of %s had lost their data, so %s started with only what was on its disk."
	var sentences []string
	for _, server := range s.History.Run.Replicated {
		for _, at := range slices.Backward(server.Restarts) {
			if at <= s.harm {
				sentences = append(sentences, fmt.Sprintf(format, phrase.Time(at), server.Name, server.PrimaryAt(at)))
				break
			}
		}
	}
	if sentences == nil {
		return nil
	}
	return &finding{text: strings.Join(sentences, " ")}
}
