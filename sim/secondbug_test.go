//go:build linux

package sim_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/sim"
)

// failureOfWorld runs one world, and returns its failure or nil.
func failureOfWorld(t *testing.T, fn func(*sim.World)) *results.Failure {
	seeds, run := sim.Worlds(t, sim.Config{Runs: 1}, fn)
	o, _ := run(plan.Case{Seed: seeds[0]}, worker.Options{})
	return o.Failure
}

// In each world the first process ends in a way that is excused, and a second bug lies beside that.
func TestExcusedExitHidesNoSecondBug(t *testing.T) {
	ends := map[string]func(context.Context) error{
		"disk-full a at 1s for 2s": func(context.Context) error {
			time.Sleep(2 * time.Second)
			return os.WriteFile("log", make([]byte, 1<<16), 0o600)
		},
		"stop a at 2s for 1s": func(ctx context.Context) error {
			<-ctx.Done()
			return errors.New("it was stopped")
		},
	}
	for fault, end := range ends {
		for _, second := range []string{"", "order-1 is lost", "assignment to entry in nil map", "the recovery fails"} {
			f := failureOfWorld(t, func(w *sim.World) {
				w.Node("a", func(ctx context.Context, n *sim.Node) error {
					if n.Incarnation() > 0 && second == "the recovery fails" {
						return errors.New(second)
					} else if n.Incarnation() > 0 {
						return nil
					}
					err := end(ctx)
					switch second {
					case "order-1 is lost":
						return fmt.Errorf("%w after %v", sim.Lost("order-1"), err)
					case "assignment to entry in nil map":
						make([]map[error]bool, 1)[0][err] = true
					}
					return err
				})
				w.Inject(sim.Plan{fault})
				w.Run(10 * time.Second)
			})
			if (f == nil) != (second == "") || f != nil && !strings.Contains(f.Message, second) {
				t.Errorf("after %q the failure is %+v; want %q", fault, f, second)
			}
		}
	}
}

func TestSignatureLeavesOutOnlyData(t *testing.T) {
	fatal := func(errs ...error) func(*sim.World) {
		return func(w *sim.World) { w.Fatal(errors.Join(errs...)) }
	}
	staleRead := func(first, second string) func(*sim.World) {
		return func(w *sim.World) {
			var h checker.History[checker.Op[string], checker.OpResult[string]]
			for _, op := range []checker.Op[string]{
				{Kind: checker.Write, Value: first}, {Kind: checker.Write, Value: second}, {Kind: checker.Read},
			} {
				h.Do(0, op, func() (checker.OpResult[string], error) { return checker.OpResult[string]{Value: first}, nil })
			}
			checker.Linearizable(w, checker.Register(""), &h)
		}
	}
	for what, c := range map[string]struct {
		a, b func(*sim.World)
		same bool
	}{
		"other values":    {fatal(sim.Lost("alice")), fatal(sim.Lost("bob", "carol"), sim.Lost("dan")), true},
		"a further error": {fatal(sim.Lost("alice")), fatal(sim.Lost("alice"), errors.New("no ledger")), false},
		"a duplicate too": {fatal(sim.Lost("alice")), fatal(sim.Lost("alice"), sim.Doubled("bob")), false},
		"other histories": {staleRead("red", "green"), staleRead("salt", "pepper"), true},
		"other checks": {
			func(w *sim.World) { w.Fatalf("got %d", w.Seed()) },
			func(w *sim.World) { w.Fatalf("got %d", w.Elapsed()) },
			false,
		},
		"other deadlocks": {func(*sim.World) { select {} }, receiveForEver, false},
	} {
		a, b := failureOfWorld(t, c.a).Signature, failureOfWorld(t, c.b).Signature
		if slices.Equal(a, b) != c.same {
			t.Errorf("%s: the signatures are %q and %q; want them equal: %v", what, a, b, c.same)
		}
	}
}

func receiveForEver(*sim.World) { <-make(chan bool) }
