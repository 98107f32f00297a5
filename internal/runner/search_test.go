package runner

import (
	"context"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/options"
	"github.com/terrella-go/terrella/internal/runner/pool"
	"github.com/terrella-go/terrella/internal/worker"
)

// A fake is a program whose worlds fail if crashes of n3 and n7 are left, in three schedules of four.
type fake struct{ runs atomic.Int64 }

func (p *fake) Run(c plan.Case, _ pool.How) *pool.Outcome {
	p.runs.Add(1)
	text := fmt.Sprint(c.Seed, c.Luck, c.FIFO, faults.Texts(c.Faults))
	h := fnv.New64a()
	h.Write([]byte(text))
	o := &pool.Outcome{Case: c, Outcome: worker.Outcome{Seed: plan.Number(c.Seed), Steps: 100, Schedule: plan.Number(h.Sum64())}}
	has := func(node string) bool {
		return slices.ContainsFunc(c.Faults, func(f faults.Fault) bool { return slices.Contains(f.Victims(), node) })
	}
	if has("n3") && has("n7") && (c.Luck == 0 || h.Sum64()>>20%4 > 0) {
		o.Failure = &worker.Failure{Property: "p", Step: 50, At: time.Minute}
	}
	o.Detail = func() *worker.Detail { return &worker.Detail{Case: c} }
	return o
}

func (p *fake) Simplify(plan.Case, sync.Locker, func(plan.Case) bool) {}
func (p *fake) Exec(plan.Case, uint64, worker.Exec, worker.Terminal) (*worker.Executed, error) {
	return nil, nil
}
func (p *fake) Show(plan.Case, uint64) (string, error) { return "", nil }
func (*fake) Turn(plan.Case, []plan.Case) string       { return "" }
func (*fake) Want(*worker.Failure)                     {}
func (p *fake) Debug(plan.Case, uint64) *pool.Outcome  { return nil }

// crashes returns a case in which twenty nodes crash, one after the other.
func crashes() plan.Case {
	start := plan.Case{Seed: 1, Given: true}
	for i := range 20 {
		start.Faults = append(start.Faults, faults.Fault{Kind: "crash", Groups: [][]string{{fmt.Sprint("n", i)}},
			When: faults.When{At: time.Duration(i)*time.Second + 1234*time.Microsecond}, For: 777 * time.Millisecond})
	}
	return start
}

// minimizeWith minimizes a failure with so many worlds at a time, and returns the failure file.
func minimizeWith(t *testing.T, members int, run func(plan.Case, pool.How) *pool.Outcome) (string, *failure) {
	t.Helper()
	start := crashes()
	p := new(fake)
	r := &Runner{t: t, program: p, options: options.Options{Shrink: options.ShrinkTime}}
	first := p.Run(start, pool.How{})
	f := &failure{first: first, smallest: first, replayed: first, before: [2]int{20, 0}}
	s := &search{runner: r, want: first.Failure}
	for range members {
		s.Add(func(_ context.Context, t pool.Task) *pool.Outcome {
			time.Sleep(time.Duration(rand.IntN(50)) * time.Microsecond) // results come in any order
			return run(t.Case, t.How)
		})
	}
	s.minimize(f, start)
	if f.finished {
		f.weight = s.inquiry(f).Weigh()
	}
	s.Wait()
	file, err := r.file(f).Encode()
	if err != nil {
		t.Fatal(err)
	}
	return string(file), f
}

// What a failure is minimized to, and the number of runs that are counted, do not depend on how many
// worlds run at a time.
func TestSearchDoesNotDependOnCores(t *testing.T) {
	want, alone := minimizeWith(t, 1, new(fake).Run)
	if len(alone.smallest.Case.Faults) != 2 || !alone.finished || len(alone.weight.Odds) != 3 || alone.weight.Odds[1].Fails != 0 {
		t.Fatalf("one world at a time comes to %+v, with the odds %v", alone.smallest.Case, alone.weight.Odds)
	}
	for _, members := range []int{2, 3, 8} {
		p := new(fake)
		got, f := minimizeWith(t, members, p.Run)
		if got != want || !slices.Equal(f.weight.Odds, alone.weight.Odds) {
			t.Errorf("%d worlds at a time come to\n%s\nand one at a time to\n%s", members, got, want)
		}
		if ahead := int(p.runs.Load()); ahead < f.search.Used().Runs {
			t.Errorf("%d worlds were run, and %d are counted", ahead, f.search.Used().Runs)
		}
	}
}

// slowCheck is a program that never recovers from a crash of n3, and needs 15 seconds after any other.
type slowCheck struct {
	fake
	full, hasty atomic.Int64
}

func (p *slowCheck) Run(c plan.Case, _ pool.How) *pool.Outcome {
	o := &pool.Outcome{Case: c, Outcome: worker.Outcome{Steps: 100}, Detail: func() *worker.Detail { return &worker.Detail{Case: c} }}
	patience := c.Haste.Patience("p", 2*time.Minute)
	if patience < 2*time.Minute {
		p.hasty.Add(1)
	} else {
		p.full.Add(1)
	}
	lost := slices.ContainsFunc(c.Faults, func(f faults.Fault) bool { return f.Victims()[0] == "n3" })
	if lost || len(c.Faults) > 0 && patience < 15*time.Second {
		o.Failure = &worker.Failure{Property: "p", At: time.Minute}
	}
	return o
}

// Trials that give up too soon fail by any crash. The search has to notice that, and still not wait in full each time.
func TestTrialsLearnHowLongToWait(t *testing.T) {
	p := new(slowCheck)
	r := &Runner{t: t, program: p, options: options.Options{Shrink: options.ShrinkTime}}
	first := p.Run(crashes(), pool.How{})
	f, s := &failure{first: first, smallest: first, replayed: first}, &search{runner: r, want: first.Failure}
	s.Add(r.doUnless)
	s.minimize(f, crashes())
	if left := f.smallest.Case.Faults; len(left) != 1 || left[0].Victims()[0] != "n3" {
		t.Errorf("these faults are left: %q; want one of n3", faults.Texts(left))
	}
	if p.hasty.Load() <= p.full.Load() {
		t.Errorf("%d runs have waited in full, and %d have not", p.full.Load(), p.hasty.Load())
	}
}
