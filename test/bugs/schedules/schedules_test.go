// Package schedules tests sim.Exhaustive on programs of which the number of schedules is known, and on the corpus of
// concurrency bugs.
package schedules

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/test/bugs/concurrency"
)

// together runs functions in goroutines of their own, and waits for them.
func together(fs ...func()) {
	var wg sync.WaitGroup
	for _, f := range fs {
		wg.Go(f)
	}
	wg.Wait()
}

// known are programs with the number of their schedules.
var known = []struct {
	name      string
	schedules string
	run       func()
}{
	{"three write to variables of their own", "1", func() {
		var x [3]atomic.Int64
		together(func() { x[0].Store(1) }, func() { x[1].Store(1) }, func() { x[2].Store(1) })
	}},
	{"three write to one variable", "6", func() { // 3!
		var x atomic.Int64
		f := func() { x.Add(1) }
		together(f, f, f)
	}},
	{"two write to it three times each", "20", func() { // 6 over 3
		var x atomic.Int64
		f := func() { x.Add(1); x.Add(1); x.Add(1) }
		together(f, f)
	}},
	{"one writes and three read", "8", func() { // 2^3
		var x atomic.Int64
		f := func() { x.Load() }
		together(func() { x.Store(1) }, f, f, f)
	}},
	{"four take a mutex", "24", func() { // 4!
		var mu sync.Mutex
		f := func() { mu.Lock(); mu.Unlock() }
		together(f, f, f, f)
	}},
	// The program lastzero of Abdulla, Aronis, Jonsson and Sagonas, "Optimal Dynamic Partial Order
	// Reduction" (POPL 2014), with 5.
	{"the last zero of an array", "64", func() {
		var x [6]atomic.Int64
		fs := []func(){func() {
			for i := 5; x[i].Load() != 0; i-- {
			}
		}}
		for i := range 5 {
			fs = append(fs, func() { x[i+1].Store(x[i].Load() + 1) })
		}
		together(fs...)
	}},
}

// TestKnownNumbers runs TestKnown in a process of its own, to see what it says.
func TestKnownNumbers(t *testing.T) {
	out := run(t, "^TestKnown$", true)
	for _, p := range known {
		name := strings.ReplaceAll(p.name, " ", "_")
		want := "all " + p.schedules + " schedules pass"
		if p.schedules == "1" {
			want = "the only schedule passes"
		}
		m := regexp.MustCompile(`sim: TestKnown/` + name + `: (.*)`).FindStringSubmatch(out)
		if m == nil || m[1] != want {
			t.Errorf("%s: %q; want %q", p.name, m, want)
		}
	}
}

func TestKnown(t *testing.T) {
	for _, p := range known {
		t.Run(p.name, func(t *testing.T) { sim.Exhaustive(t, func(*sim.World) { p.run() }) })
	}
}

// proven are programs of the corpus that are small enough.
var proven = []string{
	"two mutexes are locked in opposite orders",
	"four shards lock each other in a circle",
	"a read lock is taken twice while a writer waits",
	"a condition is signalled before the wait",
	"one signal for three permits",
	"an early return skips Done",
	"a failed upload keeps its permit",
	"a pipeline stage fails and the one before it blocks",
	"two workers wait for the last job",
	"a subscriber leaves during a publication",
	"two users register the same name",
	"a cache keeps a value that was read before the write",
	"a connection is closed between lookup and count",
	"events are written out of order",
	"a rate limiter resets its window twice",
	"a cancelled waiter is handed the lock",
	"Add is called inside the goroutine",
	"both loops of a connection close its channel",
	"a client sends on a channel that shutdown has closed",
	"answers are matched to requests by their order",
}

// mistaken is set by TestMistakesAreFound, in a process of its own.
var mistaken = os.Getenv("SCHEDULES_MISTAKEN") != ""

// TestProven: the repaired forms pass in all schedules.
func TestProven(t *testing.T) {
	if testing.Short() {
		t.Skip("long: tries every schedule of many programs")
	}
	all := concurrency.All()
	for _, name := range proven {
		t.Run(name, func(t *testing.T) {
			b := all[slices.IndexFunc(all, func(b concurrency.Bug) bool { return b.Name == name })]
			sim.Exhaustive(t, func(w *sim.World) {
				if err := b.Run(mistaken); err != nil {
					w.Fatal(err)
				}
			})
		})
	}
}

// TestMistakesAreFound: with their mistakes, they do not.
func TestMistakesAreFound(t *testing.T) {
	t.Setenv("SCHEDULES_MISTAKEN", "1")
	out := run(t, "^TestProven$", false)
	for _, name := range proven {
		if !regexp.MustCompile("sim: TestProven/" + strings.ReplaceAll(name, " ", "_") + `: schedule \d+ fails`).MatchString(out) {
			t.Errorf("%s: the mistake is not found", name)
		}
	}
}

// TestTooMany: the test of a program with more schedules than are run says so, and fails.
func TestTooMany(t *testing.T) {
	out := run(t, "^TestKnown$/^four_take_a_mutex$", false, "-sim.runs=5")
	if want := "5 schedules pass, and there are more"; !strings.Contains(out, want) {
		t.Errorf("want %q in\n%s", want, out)
	}
}

// run runs tests in a process of their own.
func run(t *testing.T, pattern string, passes bool, args ...string) string {
	t.Helper()
	cmd := exec.Command(os.Args[0], append(args, "-test.run="+pattern, "-test.v", "-sim.dir=", "-sim.shrinktime=0")...)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "TERRELLA_") })
	out, err := cmd.CombinedOutput()
	if (err == nil) != passes {
		t.Fatalf("%v:\n%s", err, out)
	}
	return string(out)
}
