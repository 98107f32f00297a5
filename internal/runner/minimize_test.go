package runner

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/terrella-go/terrella/internal/explain/action"
	"github.com/terrella-go/terrella/internal/explain/follow"
	"github.com/terrella-go/terrella/internal/runner/pool"
	"github.com/terrella-go/terrella/internal/runner/shrink"
	"github.com/terrella-go/terrella/internal/worker"
)

// A check polls the API for a lost order, so the API goes on reading its row after the storm. Those reads would get all of
// the first guesses.
func TestStepsAfterHealingAreNoMarks(t *testing.T) {
	fate := &follow.Fate{Path: []*action.Action{{From: "worker", At: 5 * time.Second}, {From: "api", At: time.Minute}}}
	for calm, want := range map[time.Duration][]shrink.Mark{
		0:                {{At: 5 * time.Second, Node: "worker"}, {At: time.Minute, Node: "api"}},
		30 * time.Second: {{At: 5 * time.Second, Node: "worker"}},
		time.Second:      {{At: time.Hour}},
	} {
		o := &pool.Outcome{Detail: func() *worker.Detail { return &worker.Detail{Calm: calm} }}
		o.Failure = &worker.Failure{At: time.Hour}
		if diff := cmp.Diff(want, resultOf(o, fate).Marks); diff != "" {
			t.Errorf("healed at %v (-want +got):\n%s", calm, diff)
		}
	}
}
