package search

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

func TestStopIsKnownOnlyBetweenTwoCallsOfTheWindow(t *testing.T) {
	known := lostAfter("commit")
	known.Cause.Class = "stop"
	known.Cause.Sites = []faults.Place{site("ack"), site("commit")}
	stop := faults.Fault{Kind: "stop", Groups: [][]string{{"a"}}}
	for _, c := range []struct {
		last, prevented string
		isKnown         bool
	}{
		{"ack", "commit", true},
		{"ack", "compaction", false},
		{"compaction", "ack", false},
	} {
		run := pool.Serial(func(t pool.Task) *pool.Outcome {
			d := &results.Detail{Case: t.Case, Begun: []int{0}, Began: []time.Duration{0}}
			o := &pool.Outcome{Case: t.Case, Detail: func() *results.Detail { return d }}
			earlier := []faults.Place{site(c.last), site("commit")}
			switch {
			case t.Window == stop.String():
				o.Hits = []faults.Hit{{Fault: stop, Place: site(c.prevented), Before: earlier}}
			case t.Withheld == nil:
				o.Hits = []faults.Hit{{Fault: stop, Place: site("start of the next process"), Before: earlier}}
				o.Failure = failing("lost")
			}
			return o
		})
		task := pool.Task{Case: plan.Case{Given: true, Faults: []faults.Fault{stop}}}
		if r := (Known{known}).Subtract(run, task, run(task)); (r.Failure == nil) != c.isKnown {
			t.Errorf("after a stop between the %s and the %s, %v is left; want it to be known: %t",
				c.last, c.prevented, r.Failure, c.isKnown)
		}
	}
}
