package pool

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Test is one call of sim.Config.Test. It says how workers are started and led there.
type Test struct {
	Name  string
	Call  int  // in the test's function, from 1
	Fresh bool // each world gets a process of its own

	// Program returns the test binary. Pattern is its -test.run, and "" means the test's name.
	Program func() worker.Program
	Pattern string
	// References is that of worker.Options, for all of its worlds.
	References string
	// Deadline is when the test binary times out. It is zero if it never does.
	Deadline time.Time
	// Timeout is how long a [Worker] may be silent before it is ended. 0 means no limit.
	Timeout time.Duration
	// Retries is how many more processes get a request on which one has died.
	Retries int
	// OnDeath, if it is not nil, is called for each such death.
	OnDeath func()
}

// Cost returns how much work a run of the test was; see results.Outcome.Cost.
func (test Test) Cost(o *Outcome) int64 {
	if test.Fresh {
		return int64(o.Cost() + results.StartCost)
	}
	return int64(o.Cost())
}

// RunFresh runs a world in a process of its own. To be run twice it takes two, for nothing is to outlive it.
func (test Test) RunFresh(ctx context.Context, t Task) *Outcome {
	if !t.Verify {
		return test.RunAlone(ctx, t)
	}
	once := t
	once.Verify = false
	a, b := test.RunAlone(ctx, once), test.RunAlone(ctx, once)
	if Compare(a, b) == Identical {
		return a
	}
	o := test.RunAlone(ctx, t) // one process runs it twice, and says where they differ
	if o.Divergence == "" {
		o.Divergence = fmt.Sprintf("sim: %s is not deterministic: two processes that run seed %#x differ, "+
			"one that runs it twice does not.\nThe world depends on something that its process found when it started, "+
			"such as the time, random numbers or a process id.", test.Name, t.Seed)
	}
	return o
}

// RunAlone runs a world in a process that ends with it.
func (test Test) RunAlone(ctx context.Context, t Task) *Outcome {
	w, err := test.start(ctx)
	if err != nil {
		return Dead(t, err.Error())
	}
	defer w.Kill("its world is over")
	w.Send(test.request(t))
	a, ok := w.Receive(ctx, 0)
	if !ok {
		w.Wait()
		o := Dead(t, endedEarly+": "+w.How())
		o.Said = withoutFraming(w.Said())
		return o
	}
	w.Finish()
	o := Received(t, a)
	o.Said = withoutFraming(w.Said())
	if o.Failure == nil && o.Divergence == "" && !w.Passed() {
		o.Failure = &results.Failure{Property: Lives, Message: "its process failed, though the world passed: " + w.How()}
	}
	return o
}

// Lives is the property of worlds that their process outlives them.
const Lives = "the process lives"

// Dead returns the outcome of a world whose process has ended.
func Dead(t Task, why string) *Outcome {
	return &Outcome{
		Case:    t.Case,
		Died:    true,
		Outcome: results.Outcome{Seed: plan.Number(t.Seed), Failure: &results.Failure{Property: Lives, Message: why}},
		Detail:  func() *results.Detail { return &results.Detail{Case: t.Case} },
		Trace:   func(m trace.Meta) *trace.Run { return &trace.Run{Meta: m} },
	}
}

const endedEarly = "its process ended before the world did"

func (test Test) request(t Task) worker.Request {
	t.References = test.References
	return worker.Request{Run: &worker.Run{Case: &t.Case, Options: t.Options}}
}

// Received returns the outcome that a worker has sent for a task.
func Received(t Task, a *worker.Answer) *Outcome {
	d := a.Detail
	if d == nil {
		d = &results.Detail{Case: t.Case}
	}
	return &Outcome{
		Case: t.Case, Outcome: a.Outcome,
		Detail: func() *results.Detail { return d },
		Trace: func(m trace.Meta) *trace.Run {
			run, err := trace.ReadRun(strings.NewReader(string(a.Trace)))
			if err != nil {
				return &trace.Run{Meta: m}
			}
			m.Failure, m.Story = run.Failure, run.Story
			run.Meta = m
			return run
		},
	}
}

// start starts a worker, and leads it to this call of sim.Config.Test.
func (test Test) start(ctx context.Context) (*worker.Process, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	p := test.Program()
	if at := test.Deadline; !at.IsZero() && test.Fresh {
		// Less than what is left: its own last words tell more than those of this process, and there
		// has to be time to see whether it happens again.
		p.Args = append([]string{"-test.timeout=" + max(time.Until(at)*2/3, time.Millisecond).String()}, p.Args...)
	}
	w, err := p.Start(cmp.Or(test.Pattern, shell.RunPattern(test.Name)))
	if err != nil {
		return nil, err
	}
	for {
		a, ok := w.Receive(ctx, test.Timeout)
		switch {
		case !ok && ctx.Err() != nil:
			w.Kill("it is not needed any more")
			return nil, ctx.Err()
		case !ok:
			w.Wait()
			return nil, fmt.Errorf("its process ended before the world began: %s\n%s", w.How(), withoutFraming(w.Said()))
		case a.Hello == nil:
		case a.Hello.Test == test.Name && a.Hello.Call == test.Call:
			return w, nil
		default:
			w.Send(worker.Request{Leave: true})
		}
	}
}

// withoutFraming takes out what package testing prints of a test that is one of another process.
func withoutFraming(said string) string {
	var out strings.Builder
	for line := range strings.Lines(said) {
		words := strings.TrimLeft(line, " ")
		if strings.HasPrefix(words, "=== ") || strings.HasPrefix(words, "--- ") || strings.HasPrefix(line, "coverage: ") ||
			line == "PASS\n" || line == "FAIL\n" {
			continue
		}
		out.WriteString(line)
	}
	return out.String()
}
