package pipeline

import (
	"context"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/follow"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/shrink"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// A fake is a program whose worlds fail if crashes of n3 and n7 are left, in three schedules of four.
type fake struct{ runs atomic.Int64 }

func (p *fake) Run(t pool.Task) *pool.Outcome {
	c := t.Case
	p.runs.Add(1)
	text := fmt.Sprint(c.Seed, c.Luck, c.FIFO, faults.Texts(c.Faults))
	h := fnv.New64a()
	h.Write([]byte(text))
	o := &pool.Outcome{Case: c, Outcome: results.Outcome{Seed: plan.Number(c.Seed), Steps: 100, Schedule: plan.Number(h.Sum64())}}
	has := func(node string) bool {
		return slices.ContainsFunc(c.Faults, func(f faults.Fault) bool { return slices.Contains(f.Victims(), node) })
	}
	if has("n3") && has("n7") && (c.Luck == 0 || h.Sum64()>>20%4 > 0) {
		o.Failure = &results.Failure{Property: "p", Step: 50, At: time.Minute}
	}
	o.Detail = func() *results.Detail { return &results.Detail{Case: c} }
	return o
}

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
func minimizeWith(t *testing.T, members int, run program) (string, Result) {
	t.Helper()
	v, r := confirmed(run, crashes())
	for range members - 1 {
		v.workers.Add(func(_ context.Context, t pool.Task) *pool.Outcome {
			time.Sleep(time.Duration(rand.IntN(50)) * time.Microsecond) // results come in any order
			return run(t)
		})
	}
	r.Reduction = v.minimize(r)
	r.Measurement = v.measure(r)
	file, err := v.File(&r).Encode()
	if err != nil {
		t.Fatal(err)
	}
	return string(file), r
}

// What a failure is minimized to, and the number of runs that are counted, do not depend on how many
// worlds run at a time.
func TestSearchDoesNotDependOnCores(t *testing.T) {
	want, alone := minimizeWith(t, 1, new(fake).Run)
	left, odds := alone.Smallest().Case.Faults, alone.Measurement.weight.Odds
	if len(left) != 2 || !alone.Reduction.finished || len(odds) != 3 || odds[1].Fails != 0 {
		t.Fatalf("one world at a time comes to %v, with the odds %v", left, odds)
	}
	for _, members := range []int{2, 3, 8} {
		p := new(fake)
		got, f := minimizeWith(t, members, p.Run)
		if got != want || !slices.Equal(f.Measurement.weight.Odds, alone.Measurement.weight.Odds) {
			t.Errorf("%d worlds at a time come to\n%s\nand one at a time to\n%s", members, got, want)
		}
		if ahead := int(p.runs.Load()); ahead < f.Reduction.used.Runs {
			t.Errorf("%d worlds were run, and %d are counted", ahead, f.Reduction.used.Runs)
		}
	}
}

// slowCheck is a program that never recovers from a crash of n3, and needs 15 seconds after any other.
type slowCheck struct {
	full, hasty atomic.Int64
}

func (p *slowCheck) Run(t pool.Task) *pool.Outcome {
	c := t.Case
	o := &pool.Outcome{Case: c, Outcome: results.Outcome{Steps: 100}, Detail: func() *results.Detail { return &results.Detail{Case: c} }}
	patience := c.Haste.Patience("p", 2*time.Minute)
	if patience < 2*time.Minute {
		p.hasty.Add(1)
	} else {
		p.full.Add(1)
	}
	lost := slices.ContainsFunc(c.Faults, func(f faults.Fault) bool { return f.Victims()[0] == "n3" })
	if lost || len(c.Faults) > 0 && patience < 15*time.Second {
		o.Failure = &results.Failure{Property: "p", At: time.Minute}
	}
	return o
}

// Trials that give up too soon fail by any crash. The search has to notice that, and still not wait in full each time.
func TestTrialsLearnHowLongToWait(t *testing.T) {
	p := new(slowCheck)
	v, r := confirmed(p.Run, crashes())
	if left := v.minimize(r).outcome.Case.Faults; len(left) != 1 || left[0].Victims()[0] != "n3" {
		t.Errorf("these faults are left: %q; want one of n3", faults.Texts(left))
	}
	if p.hasty.Load() <= p.full.Load() {
		t.Errorf("%d runs have waited in full, and %d have not", p.full.Load(), p.hasty.Load())
	}
}

// A check polls the API for a lost order, so the API goes on reading its row after the storm. Those reads would get all of
// the first guesses.
func TestStepsAfterHealingAreNoMarks(t *testing.T) {
	fate := &follow.Fate{Path: []*action.Action{{From: "worker", At: 5 * time.Second}, {From: "api", At: time.Minute}}}
	for calm, want := range map[time.Duration][]shrink.Mark{
		0:                {{At: 5 * time.Second, Node: "worker"}, {At: time.Minute, Node: "api"}},
		30 * time.Second: {{At: 5 * time.Second, Node: "worker"}},
		time.Second:      {{At: time.Hour}},
	} {
		o := &pool.Outcome{Detail: func() *results.Detail { return &results.Detail{Calm: calm} }}
		o.Failure = &results.Failure{At: time.Hour}
		if diff := cmp.Diff(want, resultOf(o, fate).Marks); diff != "" {
			t.Errorf("healed at %v (-want +got):\n%s", calm, diff)
		}
	}
}
