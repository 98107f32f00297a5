package pipeline

import (
	"context"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// A program stands for the worlds of a test. It is a Host.
type program func(pool.Task) *pool.Outcome

func (p program) Run(t pool.Task) *pool.Outcome                         { return p(t) }
func (p program) RunUntil(_ context.Context, t pool.Task) *pool.Outcome { return p(t) }
func (program) Simplify(plan.Case, func(plan.Case) bool)                {}
func (program) Turn(plan.Case, []plan.Case) string                      { return "" }
func (program) Late() bool                                              { return false }
func (program) Interrupted() bool                                       { return false }

func (p program) Compare(first, second pool.Task) (a, b *pool.Outcome, parting string) {
	a, b = p(first), p(second)
	return a, b, report.OtherData(a, b)
}

// A diary is an Observer that notes the stages, and when the failure is confirmed.
type diary []string

func (d *diary) Confirmed(*pool.Outcome) { *d = append(*d, "confirmed") }
func (d *diary) Stage(name string)       { *d = append(*d, name) }
func (*diary) Saved(string)              {}
func (*diary) Step(string)               {}
func (*diary) Progress(worker.Progress)  {}

func pipelineOf(p program) *Pipeline {
	return &Pipeline{
		Test: pool.Test{Name: "TestIt"}, Host: p, Observer: new(diary),
		Command: func(uint64, string) string { return "" },
	}
}

// confirmed returns an investigation of the failure of a case, and its result after the first stage.
func confirmed(p program, c plan.Case) (*investigation, Result) {
	q := Request{First: p(pool.Task{Case: c}), Budget: options.ShrinkTime}
	v := pipelineOf(p).begin(q)
	return v, *v.Confirm(q)
}

func TestFailureIsToldAfterOneMoreRun(t *testing.T) {
	for _, repeats := range []bool{true, false} {
		var told diary
		p := pipelineOf(func(t pool.Task) *pool.Outcome {
			told = append(told, "run")
			if !repeats {
				t.Faults = nil
			}
			return new(fake).Run(t)
		})
		p.Observer = &told
		p.Investigate(Request{First: new(fake).Run(pool.Task{Case: crashes()}), Brief: true})
		want := diary{"run"}
		if repeats {
			want = append(want, "confirmed")
		}
		if !slices.Equal(told, want) {
			t.Errorf("a failure that repeats (%t) has led to %q; want %q", repeats, told, want)
		}
	}
}
