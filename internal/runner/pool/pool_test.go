package pool

import (
	"context"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/plan"
)

// A world that is a guess is ended when the search does not need it.
func TestGuessesAreEnded(t *testing.T) {
	var p pool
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
