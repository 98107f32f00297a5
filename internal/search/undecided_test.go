package search

import (
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

func TestDecide(t *testing.T) {
	var storm []faults.Fault
	for second := range time.Duration(16) {
		storm = append(storm, faults.Fault{Kind: "kill", When: faults.When{At: second * time.Second}})
	}
	for _, c := range []struct {
		name    string
		harmful time.Duration // the time of the kill that leaves a wrong result, if there is such a kill
		given   bool
		fails   bool
	}{
		{name: "a late mistake", harmful: 14 * time.Second, fails: true},
		{name: "a correct system", harmful: time.Hour},
		{name: "a trial", harmful: 14 * time.Second, given: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			runs := 0
			// The checker gives up on more than four kills.
			run := pool.Serial(func(task pool.Task) *pool.Outcome {
				runs++
				had := plan.Case{Given: true, Faults: task.Faults}
				if !task.Given {
					had.Faults = storm
				}
				o := &pool.Outcome{Case: task.Case, Detail: func() *results.Detail { return &results.Detail{Case: had} }}
				if len(had.Faults) > 4 {
					o.Undecided = "too hard"
				} else if slices.ContainsFunc(had.Faults, func(f faults.Fault) bool { return f.When.At == c.harmful }) {
					o.Failure = failing("wrong total")
				}
				return o
			})
			var task pool.Task
			if c.given {
				task.Case = plan.Case{Given: true, Faults: storm}
			}
			o := Decide(run, task, run(task))
			if (o.Failure != nil) != c.fails || (o.Undecided == "") != c.fails {
				t.Errorf("the failure is %v, and the undecided history %q", o.Failure, o.Undecided)
			}
			if runs > 1+maxDeciding {
				t.Errorf("the world has run %d times", runs)
			}
		})
	}
}
