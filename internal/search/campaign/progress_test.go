package campaign

import (
	"testing"

	"github.com/terrella-go/terrella/internal/search/worker"
)

func TestDescribe(t *testing.T) {
	replay, keep := &worker.Request{Replay: new(worker.Replay)}, &worker.Request{Keep: new(worker.Keep)}
	verify := &worker.Request{Verify: new(worker.Verify)}
	for _, tt := range []struct {
		q    *worker.Request
		at   worker.Progress
		want string
	}{
		{replay, worker.Progress{}, "running the world"},
		{replay, worker.Progress{Stage: "recording the events"}, "recording the events"},
		{keep, worker.Progress{}, "repeating the failure"},
		{keep, worker.Progress{Stage: "writing the report", Runs: 4}, "writing the report: 4 runs"},
		{keep, worker.Progress{Runs: 9, Faults: 1, Operations: 12, Done: 0.25},
			"minimizing: 1 fault and 12 operations are left after 9 runs; 25 % of the budget is used"},
		{verify, worker.Progress{Runs: 3, Of: 40, Failed: 1}, "trying variations: 3 of 40 runs, 1 failed"},
	} {
		if got := Describe(tt.q, tt.at); got != tt.want {
			t.Errorf("%+v: %s; want %s", tt.at, got, tt.want)
		}
	}
}
