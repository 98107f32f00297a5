package snapshots

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/test/measure"
)

// BenchmarkMigrations compares the CPU time of a branch after 500 migrations with that after 50. It does the same for
// worlds that run from the start.
func BenchmarkMigrations(b *testing.B) {
	client, err := psql()
	if err != nil {
		b.Skip(err)
	}
	few, fewTasks := newWorker(b, "-subject=migrations", client, "-tables=50")
	many, manyTasks := newWorker(b, "-subject=migrations", client, "-tables=500")
	for _, shares := range []bool{true, false} {
		cost := func(w *pool.Worker, t pool.Task) time.Duration {
			t.SharesBeginning = shares
			before := cpuOfDescendants()
			mustPass(b, w, t)
			return cpuOfDescendants() - before
		}
		// The first branch takes the snapshots, and the second also runs from the start.
		for range 2 {
			cost(few, fewTasks[0])
			cost(many, manyTasks[0])
		}
		const rounds = 10 // fewer than lie between two samples
		var withFew, withMany time.Duration
		for range rounds {
			withFew += cost(few, fewTasks[0])
			withMany += cost(many, manyTasks[0])
		}
		name := map[bool]string{true: "branch", false: "world"}[shares]
		b.ReportMetric(float64(withMany)/float64(withFew), name+"-x-fewer")
		b.ReportMetric(withMany.Seconds()/rounds, name+"-cpu-s")
	}
	b.ReportMetric(0, "ns/op") // it would include both sides
}

// BenchmarkMemory compares the peak memory of a worker and all its processes during a sweep, with and without snapshots.
func BenchmarkMemory(b *testing.B) {
	client, err := psql()
	if err != nil {
		b.Skip(err)
	}
	peak := func(flags ...string) (most int) {
		w, tasks := newWorker(b, append(flags, "-subject=servers", client)...)
		defer w.Kill()
		done := make(chan struct{})
		go func() {
			defer close(done)
			for _, t := range tasks {
				mustPass(b, w, t)
			}
		}()
		for {
			select {
			case <-done:
				return most
			case <-time.After(20 * time.Millisecond):
				most = max(most, proportionalSetSize())
			}
		}
	}
	with, without := peak(), peak(off)
	b.ReportMetric(float64(with)/float64(without), "x-memory")
	b.ReportMetric(float64(with>>10), "peak-MiB")
	b.ReportMetric(0, "ns/op")
}

// BenchmarkCheapSweep compares the CPU time of a test whose worlds are too cheap for snapshots with that under
// -sim.snapshots=false.
func BenchmarkCheapSweep(b *testing.B) {
	cost := func(flags ...string) time.Duration {
		state := passes(b, "cheap", flags...).ProcessState
		return state.UserTime() + state.SystemTime()
	}
	var with, without time.Duration
	for b.Loop() {
		with += cost()
		without += cost(off)
	}
	b.ReportMetric(float64(with)/float64(without), "x-without")
	b.ReportMetric(0, "ns/op")
}

func mustPass(b *testing.B, w *pool.Worker, t pool.Task) {
	if o := w.Run(b.Context(), t); o.Failure != nil {
		b.Errorf("a world has failed: %s", o.Failure.Message)
	}
}

// cpuOfDescendants returns the CPU time of all processes below this one, and of the children that they have reaped.
func cpuOfDescendants() (sum time.Duration) {
	for _, pid := range descendants(os.Getpid()) {
		own, waited, _ := measure.CPUOf(pid) // a process that has ended counts for its parent
		sum += own + waited
	}
	return sum
}

// proportionalSetSize returns the KiB of all processes below this one. A page that several share counts once.
func proportionalSetSize() (sum int) {
	for _, pid := range descendants(os.Getpid()) {
		text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/smaps_rollup", pid))
		_, rest, _ := strings.Cut(string(text), "\nPss:")
		var size int
		fmt.Sscan(rest, &size) // a process that has ended has none
		sum += size
	}
	return sum
}
