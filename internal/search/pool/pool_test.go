package pool

import (
	"context"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// A world that is a guess is ended when the search does not need it.
func TestGuessesAreEnded(t *testing.T) {
	var p Workers
	ended := make(chan bool, 2)
	for range 2 {
		p.Add(func(ctx context.Context, t Task) *Outcome {
			if t.Seed == 0 {
				return &Outcome{}
			}
			select {
			case <-ctx.Done():
			case <-time.After(time.Minute):
				ended <- false
			}
			ended <- true
			return &Outcome{}
		})
	}
	for range p.Each([]Task{{}, {Case: plan.Case{Seed: 1}}}) {
		break
	}
	p.Wait()
	if len(ended) > 0 && !<-ended {
		t.Error("a world was run to its end, and nobody wanted to know what came of it")
	}
}

func TestCompare(t *testing.T) {
	run := func(schedule, events plan.Number, f *results.Failure) *Outcome {
		return &Outcome{Outcome: results.Outcome{Schedule: schedule, Events: events, Failure: f}}
	}
	check, later := &results.Failure{Property: "p", Step: 7}, &results.Failure{Property: "p", Step: 8}
	limit := &results.Failure{Property: "p", Machine: true}
	for name, c := range map[string]struct {
		a, b *Outcome
		want Likeness
	}{
		"two passes":           {run(1, 1, nil), run(1, 1, nil), Identical},
		"two failures":         {run(1, 1, check), run(1, 1, check), Identical},
		"other events":         {run(1, 1, check), run(1, 2, check), SameSchedule},
		"another schedule":     {run(1, 1, check), run(2, 1, check), Different},
		"another step":         {run(1, 1, check), run(1, 1, later), Different},
		"two limits":           {run(1, 1, limit), run(2, 2, limit), Identical},
		"a limit, and a check": {run(1, 1, limit), run(2, 2, check), Different},
	} {
		if got := Compare(c.a, c.b); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
