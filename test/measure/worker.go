package measure

import (
	"context"
	"fmt"
	"time"

	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// patience is how long a worker may be silent, not counting the time in which it waits for a core.
const patience = 10 * time.Minute

// Calls returns the calls of sim.Config.Test that the tests make, if they match a pattern of -test.run.
// It runs none of their worlds.
func Calls(ctx context.Context, p *worker.Program, pattern string) ([]worker.Hello, error) {
	w, err := p.Start(pattern)
	if err != nil {
		return nil, err
	}
	defer w.Kill("it is over")
	var calls []worker.Hello
	for {
		a, ok := w.Receive(ctx, patience)
		if !ok {
			return calls, context.Cause(ctx)
		}
		if a.Hello != nil {
			calls = append(calls, *a.Hello)
			w.Send(worker.Request{Leave: true})
		}
	}
}

// A Worker runs the worlds of one test. It starts a process when it needs one, and replaces a process that has ended.
type Worker struct {
	Program *worker.Program
	Test    string // with the names of subtests
	Call    int    // which call of sim.Config.Test in that test, from 1; 0 takes the first that is reached

	process *worker.Process
	began   time.Time
	spent   time.Duration // by the process, up to the last call of CPU
}

// Seeds choose worlds by their numbers: Count of them, beginning with First. A Stride of 0 means 1.
type Seeds struct {
	First, Stride uint64
	Count         int
}

// part returns at most count of the seeds, after skipping some.
func (s Seeds) part(skip, count int) Seeds {
	stride := max(s.Stride, 1)
	return Seeds{s.First + uint64(skip)*stride, stride, min(count, s.Count-skip)}
}

// A Crash is the error of a world that has ended its process. The worker can go on with other worlds.
type Crash struct {
	Text string // how the process has ended, and what it has printed
}

func (c *Crash) Error() string { return "the process has ended: " + c.Text }

// Run runs worlds in order, and calls each with their outcomes.
func (w *Worker) Run(ctx context.Context, s Seeds, each func(*results.Outcome)) error {
	for done := 0; done < s.Count; {
		if w.process == nil {
			if err := w.start(ctx); err != nil {
				return err
			}
		}
		rest := s.part(done, s.Count)
		w.process.Send(worker.Request{
			Run: &worker.Run{
				First: rest.First, Stride: rest.Stride, Count: uint64(rest.Count), Options: worker.Options{Brief: true},
			},
		})
		for done < s.Count && w.process != nil {
			a, err := w.receive(ctx)
			if err != nil {
				return err
			}
			done++
			each(&a.Outcome)
			if a.Spent {
				w.Stop() // a new process runs the rest
			}
		}
	}
	return nil
}

// Ask runs the one world of a request, and calls each with its outcome.
func (w *Worker) Ask(ctx context.Context, q *worker.Run, each func(*results.Outcome)) error {
	if w.process == nil {
		if err := w.start(ctx); err != nil {
			return err
		}
	}
	w.process.Send(worker.Request{Run: q})
	a, err := w.receive(ctx)
	if err != nil {
		return err
	}
	if each(&a.Outcome); a.Spent {
		w.Stop()
	}
	return nil
}

// A Failure is the first failing world of some seeds.
type Failure struct {
	After int // how many worlds it took, or 0 if none has failed
	Seed  plan.Number
}

// FirstFailure runs worlds until failed returns true for one. It asks for them in growing batches, because a small
// world takes less time than a request. So failed may see a few worlds after the one that is returned.
func (w *Worker) FirstFailure(ctx context.Context, s Seeds, failed func(*results.Outcome) bool) (Failure, error) {
	var first Failure
	for done, batch := 0, 1; done < s.Count && first.After == 0; batch = min(2*batch, 32) {
		err := w.Run(ctx, s.part(done, batch), func(o *results.Outcome) {
			if done++; failed(o) && first.After == 0 {
				first = Failure{done, o.Seed}
			}
		})
		if err != nil {
			return Failure{}, err
		}
	}
	return first, nil
}

// Stop ends the worker's process, if it has one.
func (w *Worker) Stop() {
	if w.process != nil {
		w.process.Kill("it is over")
		w.process = nil
	}
}

// CPU returns the CPU time that the current process has used since the last call, or its real time on a system
// without /proc. Call it while Run hands over an outcome, to get the cost of that world.
func (w *Worker) CPU() time.Duration {
	before := w.spent
	w.spent = time.Since(w.began)
	if own, waited, err := CPUOf(w.process.ID()); err == nil {
		w.spent = own + waited
	}
	return max(w.spent-before, 0)
}

// start starts a process, and lets it run up to the worker's call of sim.Config.Test.
func (w *Worker) start(ctx context.Context) (err error) {
	if w.process, err = w.Program.Start(shell.RunPattern(w.Test)); err != nil {
		return err
	}
	w.began, w.spent = time.Now(), 0
	for {
		a, err := w.receive(ctx)
		if crash, ok := err.(*Crash); ok { // no world is to blame
			return fmt.Errorf("%s ended before its first world: %s", w.Test, crash.Text)
		}
		if err != nil || w.Call == 0 || a.Hello.Test == w.Test && a.Hello.Call == w.Call {
			return err
		}
		w.process.Send(worker.Request{Leave: true})
	}
}

// receive returns the next answer. After an error the worker has no process.
func (w *Worker) receive(ctx context.Context) (_ *worker.Answer, err error) {
	a, ok := w.process.Receive(ctx, patience)
	switch {
	case ctx.Err() != nil:
		err = context.Cause(ctx)
	case !ok:
		w.process.Wait()
		err = &Crash{w.process.How() + "\n" + w.process.Said()}
	case a.Refused != "":
		err = worker.Refusal(a.Refused)
	default:
		return a, nil
	}
	w.Stop()
	return nil, err
}
