package pipeline

import (
	"context"
	"fmt"

	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Confirmation says whether a failure occurs again when it is replayed from its file.
type Confirmation struct {
	Repeats bool

	seedOnly bool // the file lists no faults, because only the seed gives the same run
	replaced bool // Request.First is a replay, because nothing repeats the run that found the failure
	replay   replay
	notes    []string
}

// A replay is a run of the case that a reader of the failure file gets.
type replay struct {
	outcome  *pool.Outcome // nil if the file can't be read
	recorded *trace.Run    // nil unless that was asked for
	mismatch string        // how it differs from the run that the file describes, if it does
}

// Confirm runs the first stage alone, and saves nothing.
func (p *Pipeline) Confirm(q Request) *Result {
	r := p.confirm(q, false)
	return &r
}

// confirm replays a failure as it was found. If the replay is another run, but fails too and repeats itself,
// it takes the place of the first run in the result.
func (p *Pipeline) confirm(q Request, record bool) Result {
	c, others := p.repeat(q, record)
	found := q.First
	for _, other := range others {
		if other == nil || other.Failure == nil || other.Died || p.Host.Late() {
			continue
		}
		substitute := *other
		substitute.Sweep = found.Sweep
		r := Result{Request: q}
		r.First = &substitute
		r.Confirmation, _ = p.repeat(r.Request, record)
		if r.Confirmation.Repeats {
			r.Confirmation.replaced = true
			r.Confirmation.notes = append(r.Confirmation.notes, p.describeReplacement(found, other))
			return r
		}
	}
	return Result{Request: q, Confirmation: c}
}

// repeat replays q.First. If its seed repeats it and its plan does not, the file gets the seed alone.
// If neither does, repeat also returns the outcomes of those replays.
func (p *Pipeline) repeat(q Request, record bool) (Confirmation, []*pool.Outcome) {
	r := Result{Request: q}
	withPlan := p.replay(r, record)
	c := Confirmation{Repeats: r.First.RepeatedBy(withPlan.outcome), replay: withPlan}
	if c.Repeats {
		return c, nil
	}
	if r.First.Case.Given {
		return c, []*pool.Outcome{withPlan.outcome}
	}
	r.Confirmation.seedOnly = true
	alone := p.replay(r, false)
	c = Confirmation{Repeats: r.First.RepeatedBy(alone.outcome), seedOnly: true, replay: alone}
	if c.Repeats {
		c.notes = []string{"Replaying the faults from a file gives a different run: " + withPlan.mismatch +
			".\nThe seed alone repeats the failure."}
		return c, nil
	}
	return c, []*pool.Outcome{withPlan.outcome, alone.outcome}
}

// confirmSmaller replays the file of a smaller failure. If that does not fail as it should, the result
// has the failure as it was found.
func (p *Pipeline) confirmSmaller(r Result, smaller Reduction) Reduction {
	if smaller.outcome == nil {
		return smaller
	}
	p.Observer.Step("replaying the failure file")
	r.Reduction = smaller
	smaller.replay = p.replay(r, false)
	if o := smaller.replay.outcome; o != nil && samebug.Reproduces(smaller.outcome.Failure, o.Failure) {
		return smaller
	}
	smaller.notes = append(smaller.notes, "The minimized failure was replayed from its file, and "+
		smaller.replay.mismatch+".\nSo the failure is saved as it was found.")
	smaller.outcome, smaller.finished = nil, false
	return smaller
}

// lastReplay returns the replay of the smallest run.
func (r *Result) lastReplay() replay {
	if r.Reduction.outcome != nil {
		return r.Reduction.replay
	}
	return r.Confirmation.replay
}

// replay makes the file of a result, and runs it from its bytes. That run also notes which events the
// faults meet.
func (p *Pipeline) replay(r Result, record bool) replay {
	c, err := reread(p.File(&r))
	if err != nil {
		return replay{mismatch: "it can't be read: " + err.Error()}
	}
	t := replayTask(c)
	t.Record = record
	var out replay
	if r.First.Failure.Property == pool.DataRace { // a process reports a race once
		out.outcome = p.Test.RunAlone(context.Background(), t)
	} else {
		out.outcome = p.Host.Run(t)
	}
	if record && !r.First.RepeatedBy(out.outcome) {
		return p.replay(r, false)
	}
	if record {
		out.recorded = p.Trace(out.outcome)
	}
	out.mismatch = mismatch(r.Smallest(), out.outcome)
	return out
}

func replayTask(c plan.Case) pool.Task {
	return pool.Task{Case: c, Options: worker.Options{Check: true, RecordTriggers: true}}
}

// mismatch says how a replay differs from the run that has failed, or returns "".
func mismatch(was, o *pool.Outcome) string {
	switch {
	case o.Failure == nil:
		return "it passes"
	case !samebug.Reproduces(was.Failure, o.Failure):
		return "it fails in another way: " + report.Title(o.Failure)
	case was.Failure.Machine: // where it ends depends on real time
	case o.Schedule != was.Schedule:
		return fmt.Sprintf("it fails in the same way, but its schedule hash is %#x, not %#x", o.Schedule, was.Schedule)
	case o.Events != was.Events:
		return fmt.Sprintf("it has the same schedule, but its event hash is %#x, not %#x; "+
			"a message or a log line may hold an address", o.Events, was.Events)
	}
	return ""
}

// reread returns the case that a reader of a file gets.
func reread(file *plan.File) (plan.Case, error) {
	data, err := file.Encode()
	if err != nil {
		return plan.Case{}, err
	}
	if len(data) > plan.MaxFile {
		return plan.Case{}, fmt.Errorf("it has %d bytes; the limit is %d", len(data), plan.MaxFile)
	}
	if file, err = migrate.DecodeFailure(data); err != nil {
		return plan.Case{}, err
	}
	return file.Plan.Case()
}
