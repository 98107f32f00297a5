package workload_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// runWithKnownLoss runs a workload whose system drops some values, in a test that accepts the loss of value-3.
func runWithKnownLoss(t *testing.T, expect string, load func(isDropped func(string) bool) workload.Workload[*conn]) {
	sim.Config{Runs: 4, Planted: expect != "", Expect: expect}.Test(t, func(w *sim.World) {
		w.Accept("value-3 was acknowledged", "it is planted")
		system := newStore(w, "").system()
		system.Clients = 1
		workload.Run(w, system, load(func(value string) bool {
			name := strings.TrimRight(value, ".")
			return name == "value-3" || expect != "" && name == "value-5"
		}))
	})
}

// A Take without a response may have removed one value. The known loss must not use up that excuse.
func TestQueueBesideKnownLoss(t *testing.T) {
	load := func(isDropped func(string) bool) workload.Workload[*conn] {
		var all []string
		hasTimedOut := false
		return workload.Queue[*conn]{
			Put: func(_ context.Context, _ *conn, value string) error {
				if !isDropped(value) {
					all = append(all, value)
				}
				return nil
			},
			Take: func(context.Context, *conn) (string, error) {
				if len(all) == 0 {
					return "", nil
				}
				value := all[0]
				all = all[1:]
				if !hasTimedOut {
					hasTimedOut = true
					return "", errors.New("timeout")
				}
				return value, nil
			},
		}
	}
	t.Run("alone", func(t *testing.T) { runWithKnownLoss(t, "", load) })
	t.Run("with another loss", func(t *testing.T) { runWithKnownLoss(t, "^lost write: ", load) })
}

func TestLogBesideKnownLoss(t *testing.T) {
	load := func(isDropped func(string) bool) workload.Workload[*conn] {
		var all []workload.Record
		return workload.Log[*conn]{
			Append: func(_ context.Context, _ *conn, value string) (int64, error) {
				offset := int64(len(all))
				all = append(all, workload.Record{Offset: offset, Value: value})
				return offset, nil
			},
			Read: func(_ context.Context, _ *conn, from int64) ([]workload.Record, error) {
				isLeftOut := func(r workload.Record) bool { return r.Offset < from || isDropped(r.Value) }
				return slices.DeleteFunc(slices.Clone(all), isLeftOut), nil
			},
		}
	}
	t.Run("alone", func(t *testing.T) { runWithKnownLoss(t, "", load) })
	t.Run("with another loss", func(t *testing.T) { runWithKnownLoss(t, "^lost write: value-5 ", load) })
}

// Watches have to be judged although the store has a known bug, but not blamed for that bug.
func TestWatchBesideKnownBugOfStore(t *testing.T) {
	for knownBug, properties := range map[string][]string{
		"drops a write":         {"lost write"},
		"reads an old revision": {"revision goes back", "phantom value", "lost write", "replicas differ"},
		"forgets to count":      {"revision reused", "lost write", "replicas differ"},
	} {
		for bug, expect := range map[string]string{"": "", "skips a put": "^watch misses an event: "} {
			t.Run(knownBug+"/"+cmp.Or(bug, "alone"), func(t *testing.T) {
				sim.Config{Runs: 4, Planted: bug != "", Expect: expect}.Test(t, func(w *sim.World) {
					for _, property := range properties {
						w.Accept(property, "it is planted")
					}
					s := newStore(w, bug)
					s.knownBug = knownBug
					workload.Run(w, s.system(), watch(s)...)
				})
			})
		}
	}
}

func TestBankBesideKnownWrongTotal(t *testing.T) {
	for expect, totals := range map[string][]int64{"": {19, 19}, "^wrong total: .* which is 18 in all": {19, 18}} {
		t.Run(fmt.Sprint(totals), func(t *testing.T) {
			sim.Config{Runs: 4, Planted: expect != "", Expect: expect}.Test(t, func(w *sim.World) {
				w.Accept("which is 19 in all", "it is planted")
				s := newStore(w, "")
				load, left := bank(s)[0].(workload.Bank[*conn]), totals
				read := load.Read
				load.Read = func(ctx context.Context, c *conn) (map[string]int64, error) {
					if len(left) == 0 {
						return read(ctx, c)
					}
					found := map[string]int64{"x": left[0]}
					left = left[1:]
					return found, nil
				}
				workload.Run(w, s.system(), load)
			})
		})
	}
}
