package sim_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/sim"
)

// sessionInUse has a worker use a session now and then, while the test retires it at a random time.
// Unless that is locked, the worker may find the session open and then use it after its retirement.
func sessionInUse(locked bool) func(*sim.World) {
	return func(w *sim.World) {
		var mu sync.Mutex
		var retired atomic.Bool
		exclusively := func(f func()) {
			if locked {
				mu.Lock()
				defer mu.Unlock()
			}
			f()
		}
		var worker sync.WaitGroup
		worker.Go(func() {
			for range 30 {
				time.Sleep(10*time.Millisecond + rand.N(40*time.Millisecond))
				exclusively(func() {
					if retired.Load() {
						return
					}
					if retired.Load() {
						w.Error("a retired session is in use")
					}
				})
			}
		})
		time.Sleep(200*time.Millisecond + rand.N(400*time.Millisecond))
		exclusively(func() { retired.Store(true) })
		worker.Wait()
	}
}

// failingSeeds returns those of a test's seeds whose worlds fail, after a function has changed them.
func failingSeeds(t *testing.T, c sim.Config, change func(uint64) uint64, fn func(*sim.World)) (list []uint64) {
	seeds, run := sim.Worlds(t, c, fn)
	for _, seed := range seeds {
		o, _ := run(plan.Case{Seed: change(seed)}, worker.Options{})
		if o.Failure != nil {
			list = append(list, change(seed))
		}
	}
	return list
}

func TestHoldsLetSleepersMeet(t *testing.T) {
	config := sim.Config{Runs: 1000}
	plain := failingSeeds(t, config, func(seed uint64) uint64 { return seed }, sessionInUse(false))
	holding := failingSeeds(t, config, prng.Holding, sessionInUse(false))
	if len(holding) < max(20, 2*len(plain)) {
		t.Errorf("%d holding seeds fail, and %d plain ones; want many more", len(holding), len(plain))
	}
	if seeds := failingSeeds(t, sim.Config{Runs: 200}, prng.Holding, sessionInUse(true)); seeds != nil {
		t.Errorf("the correct program fails at %#x", seeds)
	}
	for _, c := range []sim.Config{{Runs: 200, ExactTime: true}, {Runs: 200, Strategy: sim.FIFO}} {
		if seeds := failingSeeds(t, c, prng.Holding, sessionInUse(false)); seeds != nil {
			t.Errorf("with ExactTime %t and strategy %v, goroutines meet at %#x", c.ExactTime, c.Strategy, seeds)
		}
	}
}

// tightTimeouts is correct, and has a ticker that gives each hold a reason to go on.
func tightTimeouts(w *sim.World) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var steps atomic.Int64
	go func() {
		for tick := time.Tick(2 * time.Millisecond); ctx.Err() == nil; {
			select {
			case <-tick:
			case <-ctx.Done():
			}
		}
	}()
	work := func(rounds int) {
		for range rounds {
			steps.Add(1)
			time.Sleep(time.Millisecond)
		}
	}
	for range 3 {
		done := make(chan struct{})
		go func() {
			work(4)
			close(done)
		}()
		select {
		case <-done:
		case <-time.After(10 * time.Millisecond):
			w.Fatal("work of 4 ms has timed out")
		}
	}
	began := time.Now()
	work(40)
	if took := time.Since(began); took > 140*time.Millisecond {
		w.Errorf("work of 40 ms has taken %v", took)
	}
}

func TestHoldsSpareTightTimeouts(t *testing.T) {
	if seeds := failingSeeds(t, sim.Config{Runs: 500}, prng.Holding, tightTimeouts); seeds != nil {
		t.Errorf("these seeds fail: %#x", seeds)
	}
}

// The compiler gives a deferred call the line of its defer statement, or else that of the return. It
// does the latter under a debugger and the race detector, and for a defer statement in a loop.
func TestHoldsDoNotDependOnHowDefersAreCompiled(t *testing.T) {
	inline := func(mu *sync.Mutex, n int) int {
		mu.Lock()
		defer mu.Unlock()
		if n%2 == 0 {
			return 0
		}
		return n
	}
	inLoop := func(mu *sync.Mutex, n int) int {
		mu.Lock()
		for range 1 {
			defer mu.Unlock()
		}
		if n%2 == 0 {
			return 0
		}
		return n
	}
	hashes := func(locked func(*sync.Mutex, int) int) (list []plan.Number) {
		seeds, run := sim.Worlds(t, sim.Config{Runs: 30}, func(*sim.World) {
			var mu sync.Mutex
			for n := range 10 {
				locked(&mu, n)
			}
		})
		for _, seed := range seeds {
			o, _ := run(plan.Case{Seed: prng.Holding(seed)}, worker.Options{})
			list = append(list, o.Schedule)
		}
		return list
	}
	if !slices.Equal(hashes(inline), hashes(inLoop)) {
		t.Error("the schedules differ")
	}
}

// wantSavedFailure runs the test in a child process, and then again with only its failure file. It
// returns that file.
func wantSavedFailure(t *testing.T, message string, args ...string) string {
	t.Helper()
	dir := t.TempDir()
	out, _ := again(t, "child", append(args, "-sim.dir="+dir)...).CombinedOutput()
	files, _ := filepath.Glob(filepath.Join(dir, t.Name(), "*.json"))
	if !strings.Contains(string(out), message) || len(files) != 1 {
		t.Fatalf("want %q and one failure file:\n%s", message, out)
	}
	out, _ = again(t, "child", "-sim.dir="+dir).CombinedOutput()
	if !strings.Contains(string(out), message) || !strings.Contains(string(out), filepath.Base(files[0])) {
		t.Errorf("the file does not replay:\n%s", out)
	}
	data, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestFailureOfAHoldingSeedIsSaved(t *testing.T) {
	if os.Getenv("TERRELLA_ROLE") != "" {
		sim.Config{Runs: 1}.Test(t, sessionInUse(false))
		return
	}
	seeds := failingSeeds(t, sim.Config{Runs: 300}, prng.Holding, sessionInUse(false))
	if seeds == nil {
		t.Fatal("no world fails")
	}
	wantSavedFailure(t, "a retired session is in use", fmt.Sprintf("-sim.seed=%#x", seeds[0]))
}
