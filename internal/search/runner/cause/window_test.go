package cause

import (
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// The fault does harm in the middle of the sync, and at the answer, but not at the edge of the sync.
func TestWindowHasTheCallInWhichAProcessHasEnded(t *testing.T) {
	const write, sync, midSync, answer = 1, 2, 3, 4
	for kind, want := range map[string][]string{"crash": {"sync", "answer"}, "pause": {"answer"}} {
		hit := func(at time.Duration, name string) faults.Hit {
			f := faults.Fault{Kind: kind, Groups: [][]string{{"a"}}, When: faults.When{At: at}, For: time.Second}
			return faults.Hit{Fault: f, At: at, Place: faults.Place{ID: name, Name: name}}
		}
		window := &faults.Window{
			Struck:  hit(midSync, "sync"),
			Earlier: []faults.Hit{hit(sync, "sync"), hit(write, "write")},
			Later:   []faults.Hit{hit(answer, "answer")},
		}
		run := func(t pool.Task) *pool.Outcome {
			d := &results.Detail{Case: t.Case, Begun: []int{0}, Began: []time.Duration{t.Faults[0].When.At}}
			o := &pool.Outcome{Case: t.Case, Detail: func() *results.Detail { return d }}
			o.Window = window
			if t.Faults[0].When.At >= midSync {
				o.Failure = &results.Failure{At: time.Hour}
			}
			return o
		}
		smallest := run(pool.Task{Case: plan.Case{Given: true, Faults: []faults.Fault{window.Struck.Fault}}})
		q := &Inquiry{Smallest: smallest, Do: run, Late: func() bool { return false }}
		var got []string
		for _, at := range q.Cause(func(f *results.Failure) bool { return f != nil }, time.Hour).Sites {
			got = append(got, at.Name)
		}
		if !slices.Equal(got, want) {
			t.Errorf("the window of a %s has %q, want %q", kind, got, want)
		}
	}
}
