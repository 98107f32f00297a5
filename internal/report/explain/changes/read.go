package changes

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/sqltext"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Read finds the statement behind each change in the logs of a run.
func Read(run *flow.Run) *Index {
	x := &Index{statements: make(map[*flow.Item]*statement), committed: make(map[*flow.Item]bool)}
	for i := range run.Run.Changes {
		x.addLog(run, &run.Run.Changes[i])
	}
	return x
}

// A batch is the statements of one transaction that have reached their server.
type batch []*statement

func (b batch) last() *flow.Item { return b[len(b)-1].Item }

func (x *Index) addLog(run *flow.Run, log *trace.ChangeLog) {
	upcoming := x.addStatements(run, log)
	var candidates []batch
	for i := range log.Commits {
		commit := &log.Commits[i]
		var changed []*Change
		for j := range commit.Changes {
			changed = append(changed, &Change{Change: &commit.Changes[j], Log: log, Commit: commit})
		}
		x.All = append(x.All, changed...)
		if changed == nil || commit.Untimed {
			continue
		}
		for len(upcoming) > 0 && upcoming[0].last().ArrivedAt <= commit.At+Precision {
			candidates = append(candidates, upcoming[0])
			upcoming = upcoming[1:]
		}
		candidates = slices.DeleteFunc(candidates, func(b batch) bool {
			return x.committed[b.last()] || b.overBefore(run, commit.At)
		})
		if b := likeliest(candidates, changed); b != nil {
			x.committed[b.last()] = true
			b.assign(changed)
		}
	}
}

// addStatements reads the requests to the server of a log. It returns the batches that may have committed a change, in
// the order in which their last statements arrived.
func (x *Index) addStatements(run *flow.Run, log *trace.ChangeLog) (all []batch) {
	tables := make(map[string]bool)
	for _, commit := range log.Commits {
		for _, c := range commit.Changes {
			tables[sqltext.TableName(c.Table)] = true
		}
	}
	for _, t := range run.Transactions {
		var b batch
		for _, request := range t.Statements {
			toServer := request.To == log.Node && request.Speaks(log.Protocol)
			if toServer && request.Arrived() && !request.IsRoutine() {
				x.statements[request] = newStatement(request, tables)
				b = append(b, x.statements[request])
			}
		}
		open := len(b) > 1 && b.last().NeedsCommit()
		if !open && slices.ContainsFunc(b, (*statement).mayChange) {
			all = append(all, b)
		}
	}
	slices.SortStableFunc(all, func(a, b batch) int { return cmp.Compare(a.last().Arrival, b.last().Arrival) })
	return all
}

// maxLogDelay is how long Redis may put off a write to its log.
const maxLogDelay = 2 * time.Second

// overBefore reports whether a batch can no longer commit at some time, because it has long had its response, or
// because the server's process has ended.
func (b batch) overBefore(run *flow.Run, at time.Duration) bool {
	last := b.last()
	if last.Response != nil && last.Response.At < at-maxLogDelay {
		return true
	}
	return slices.ContainsFunc(run.Exits, func(exit *action.Action) bool {
		return exit.From == last.To && last.ArrivedAt < exit.At && exit.At < at
	})
}

// busyWith reports whether the server is known to have been working on a batch when it made a commit.
func (b batch) busyWith(commit *trace.Commit) bool {
	response := b.last().Response
	return response != nil && response.At >= commit.At-Precision
}

// finishedBefore reports whether a batch, which must have a response, got it before another batch got its own.
func (b batch) finishedBefore(other batch) bool {
	return other.last().Response == nil || b.last().Response.Event < other.last().Response.Event
}

// likeliest returns the batch that has made the changes of a commit, or nil. Among equals it takes the one that
// finished first, because the others were waiting for its locks.
func likeliest(candidates []batch, changed []*Change) (best batch) {
	const maxCompared = 20
	changed = changed[:min(len(changed), maxCompared)]
	bestScore := 0
	for _, b := range candidates {
		score := b.score(changed)
		sooner := best != nil && b.busyWith(changed[0].Commit) && b.finishedBefore(best)
		if score > bestScore || score == bestScore && sooner {
			best, bestScore = b, score
		}
	}
	return best
}

// These weights rank the signs that a batch has made a commit.
const (
	weakSign    = 1
	calledCode  = 2
	sharedValue = 2
	askedFor    = 4
)

// score says how well the contents and the timing of a batch match the changes of a commit. It is 0 if they don't.
func (b batch) score(changed []*Change) int {
	last, first := b.last(), changed[0]
	switch {
	case last.Failed() && last.Speaks("postgres"):
		return 0
	case last.Response == nil && first.Commit.At-last.ArrivedAt > flow.Slow:
		// The batch may have ended long ago without effect, so any other that asks for the change is more likely.
		return min(b.similarity(changed), askedFor-1)
	case last.Response == nil || b.busyWith(first.Commit):
		return b.similarity(changed)
	}
	// Only Redis responds before it logs a change, and it seldom does.
	namesKey := func(s *statement) bool { return slices.Contains(s.targets, first.Key) }
	if last.Speaks("redis") && first.Key != "" && slices.ContainsFunc(b, namesKey) {
		return min(b.similarity(changed), weakSign)
	}
	return 0
}

func (b batch) similarity(changed []*Change) (score int) {
	busy := b.busyWith(changed[0].Commit)
	for _, s := range b {
		switch {
		case slices.ContainsFunc(changed, s.asksFor) && s.rowsAffected() != 0:
			score += askedFor
		case busy && s.runsCode:
			score += calledCode
		case busy && len(b) == 1 && s.rowsAffected() > 0:
			score += weakSign // The statement may write to a view.
		}
		for _, c := range changed {
			if s.runsCode || s.asksFor(c) {
				score += sharedValue * s.sharedValues(c)
			}
		}
	}
	return score
}

// assign gives each change of a commit its statement. Both lists are in order, and the responses say how many rows each
// statement has changed. The changes in between are indirect.
func (b batch) assign(changed []*Change) {
	b = flow.Filter(b, func(s *statement) bool { return s.mayChange() && s.rowsAffected() != 0 })
	if len(b) == 0 {
		return
	}
	remaining := make(map[*statement]int) // A statement with a negative count can take any number of changes.
	for _, s := range b {
		remaining[s] = -1
		if slices.ContainsFunc(changed, s.asksFor) {
			remaining[s] = s.rowsAffected()
		}
	}
	for _, c := range changed {
		// A statement can't have run while an earlier one still has rows to change.
		started := b
		if i := slices.IndexFunc(b, func(s *statement) bool { return remaining[s] > 0 }); i >= 0 {
			started = b[:i+1]
		}
		asking := flow.Filter(started, func(s *statement) bool { return remaining[s] != 0 && s.asksFor(c) })
		if asking != nil {
			s := closest(asking, c)
			c.Statement = s.Item
			remaining[s]--
			b = b[slices.Index(b, s):]
		} else if s := closest(started, c); s.runsCode || !s.Speaks("redis") { // Redis has no triggers.
			c.Statement, c.Indirect = s.Item, true
		}
	}
}

// closest returns the first of the statements that have most in common with a change.
func closest(statements []*statement, c *Change) *statement {
	rank := func(s *statement) int {
		if s.runsCode {
			return s.sharedValues(c) + 1
		}
		return s.sharedValues(c)
	}
	return slices.MaxFunc(statements, func(a, b *statement) int { return rank(a) - rank(b) })
}
