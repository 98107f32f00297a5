//go:build linux

package sim_test

import (
	"context"
	"io"
	"net"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/sim"
)

// timedJob measures one early job, among many other readings of the clock.
func timedJob(monotonic bool, storm sim.Storm) func(*sim.World) {
	return func(w *sim.World) {
		writer(w, storm, func(*sim.Node) {
			began := time.Now()
			if !monotonic {
				began = began.Round(0)
			}
			time.Sleep(time.Second)
			if time.Since(began) < 0 {
				w.Error("the job has ended before it began")
			}
			for range 20 {
				time.Sleep(time.Second)
				_ = time.Now()
			}
		})
		w.Run(30 * time.Second)
	}
}

func TestSweepJumpsClocks(t *testing.T) {
	sweepOf(t, 1, false, timedJob(false, sim.Storm{})).wantFailing(t, "jump a -")
	sweepOf(t, 1, false, timedJob(false, sim.Storm{Without: []string{"jump"}})).wantPassing(t)
	s := sweepOf(t, 1, false, timedJob(true, sim.Storm{}))
	s.wantPassing(t)
	if !strings.Contains(s.summary, "1 for clocks") || strings.Contains(s.summary, "the call has") {
		t.Errorf("want one clock, and no effect on any call:\n%s", s.summary)
	}
}

// guardedWrite gives a write five minutes. Unless it is careful, it then goes on as if it had succeeded.
func guardedWrite(careful bool, storm sim.Storm, healAfter time.Duration) func(*sim.World) {
	storm.Kinds = []string{"stall"}
	return func(w *sim.World) {
		writer(w, storm, func(*sim.Node) {
			done := make(chan error, 1)
			limit := time.After(5 * time.Minute)
			go func() { done <- os.WriteFile("data", []byte("x"), 0o600) }()
			select {
			case <-done:
			case <-limit:
				if careful {
					<-done
				}
			}
			data, _ := os.ReadFile("data")
			if len(data) == 0 {
				w.Error("the data is missing")
			}
		})
		w.Run(healAfter)
		w.Heal()
		w.Run(time.Hour)
	}
}

func (s swept) wantGaps(t *testing.T, pattern string) {
	t.Helper()
	var gaps []string
	for _, o := range s.worlds {
		gaps = append(gaps, o.Sweep.Gaps...)
	}
	if !regexp.MustCompile("^" + pattern + "$").MatchString(strings.Join(gaps, "\n")) {
		t.Errorf("the sweep has left out %q; want %q", gaps, pattern)
	}
}

func TestSweepOutlastsTimers(t *testing.T) {
	sweepOf(t, 1, false, guardedWrite(false, sim.Storm{}, time.Hour)).wantFailing(t, "stall a", "for 5m1s")
	s := sweepOf(t, 1, false, guardedWrite(true, sim.Storm{}, time.Hour))
	s.wantPassing(t)
	s.wantGaps(t, "")
}

func TestSweepNamesTimersThatItCannotOutlast(t *testing.T) {
	for reason, world := range map[string]func(*sim.World){
		"the test heals it first":         guardedWrite(false, sim.Storm{}, time.Minute),
		"the storm ends first":            guardedWrite(false, sim.Storm{Duration: time.Minute}, time.Hour),
		"the storm's Length is too short": guardedWrite(false, sim.Storm{Length: time.Second}, time.Hour),
	} {
		s := sweepOf(t, 1, false, world)
		s.wantPassing(t)
		s.wantGaps(t, `the timer of 5m0s at \S*sweep_runtime_test.go:\d+, .* because `+reason)
	}
}

func TestSweepOutlastsTheDeadlineOfASocket(t *testing.T) {
	sweepOf(t, 1, false, func(w *sim.World) {
		w.Node("echo", func(context.Context, *sim.Node) error {
			l, err := net.Listen("tcp", ":7")
			if err != nil {
				return err
			}
			conn, err := l.Accept()
			if err != nil {
				return err
			}
			_, err = io.Copy(struct{ io.Writer }{conn}, struct{ io.Reader }{conn})
			return err
		})
		writer(w, sim.Storm{Kinds: []string{"stall"}}, func(*sim.Node) {
			conn, err := net.Dial("tcp", "echo:7")
			if err != nil {
				w.Fatal(err)
			}
			conn.SetReadDeadline(time.Now().Add(2 * time.Minute))
			conn.Write([]byte("x"))
			_, err = conn.Read(make([]byte, 1))
			if err != nil {
				w.Error(err)
			}
		})
		w.Run(10 * time.Minute)
	}).wantFailing(t, "stall", "for 2m")
}

func TestSweepHoldsGoroutinesAtLocks(t *testing.T) {
	onNode := func(locked bool) func(*sim.World) {
		return func(w *sim.World) {
			writer(w, sim.Storm{Kinds: []string{"kill"}}, func(*sim.Node) { sessionInUse(locked)(w) })
			w.Run(10 * time.Second)
		}
	}
	for _, world := range []func(locked bool) func(*sim.World){sessionInUse, onNode} {
		sweepOf(t, 1, false, world(false)).wantFailing(t, "hold sessionInUse ")
		sweepOf(t, 1, false, world(true)).wantPassing(t)
	}
}

func TestFailureOfAHoldIsSaved(t *testing.T) {
	if os.Getenv("TERRELLA_ROLE") != "" {
		sim.Config{Runs: 1}.Test(t, sessionInUse(false))
		return
	}
	file := wantSavedFailure(t, "a retired session is in use", "-sim.sweep")
	if !strings.Contains(file, "hold sessionInUse ") || !strings.Contains(file, `"class": "hold"`) {
		t.Errorf("the file lacks the hold, or its cause:\n%s", file)
	}
}

// A hold that the test names is the same run as its plan, and neither a survey nor a record changes it.
func TestHoldsAreTheSameRunHoweverTheyAreGiven(t *testing.T) {
	seeds, run := sim.Worlds(t, sim.Config{Runs: 10}, func(w *sim.World) {
		sessionInUse(true)(w)
		w.Inject(sim.Plan{"hold sessionInUse 80ms at 3rd visit"})
		sessionInUse(true)(w)
	})
	for _, plain := range seeds {
		for _, seed := range []uint64{plain, prng.Holding(plain)} {
			first, _ := run(plan.Case{Seed: seed}, worker.Options{})
			if first.Faults[faults.Hold] != 1 {
				t.Fatalf("seed %#x has the faults %v; want one hold", seed, first.Faults)
			}
			for _, how := range []worker.Options{{EnforceLimits: true}, {Record: true}, {ListCallSites: new(worker.Survey)}} {
				o, _ := run(first.Detail().Case, how)
				if o.Schedule != first.Schedule || o.Events != first.Events || o.Unused != nil {
					t.Errorf("seed %#x is another run with %+v, or has no use for %q", seed, how, o.Unused)
				}
			}
		}
	}
}
