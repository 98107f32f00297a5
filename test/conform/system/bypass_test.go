//go:build linux && (amd64 || arm64)

package system_test

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/test/conform/system/bypass"
)

// inBoth runs f in the test's function, and then on a node.
func inBoth(w *sim.World, f func(where string)) {
	f("the test's function")
	onNodeOf(w, func() { f("a node") })
}

func onNodeOf(w *sim.World, f func()) {
	done := make(chan struct{})
	w.Node("node", func(ctx context.Context, _ *sim.Node) error {
		f()
		close(done)
		<-ctx.Done()
		return nil
	})
	<-done
}

var bypassingClocks = map[string]func() int64{
	"runtime.nanotime": bypass.Nanotime,
	"a jump to it":     bypass.NanotimeByJump,
	"runtime.cputicks": bypass.Cputicks,
	"time.now, wall":   func() int64 { sec, nsec, _ := bypass.Now(); return sec*1e9 + int64(nsec) },
	"time.now, mono":   func() int64 { _, _, mono := bypass.Now(); return mono },
}

func TestBypassesSeeTheClockOfTheirWorld(t *testing.T) {
	sim.Config{Runs: 1, ExactTime: true}.Test(t, func(w *sim.World) {
		inBoth(w, func(where string) {
			for name, read := range bypassingClocks {
				before := read()
				time.Sleep(time.Hour)
				if passed := time.Duration(read() - before); passed != time.Hour {
					w.Errorf("in %s an hour has passed, and %s says %v", where, name, passed)
				}
			}
		})
	})
}

func TestBypassesAreRealOutsideOfWorlds(t *testing.T) {
	for name, read := range bypassingClocks {
		before := read()
		time.Sleep(time.Millisecond)
		if read() == before {
			t.Errorf("%s stands still", name)
		}
	}
	if got, want := fmt.Sprint(bypass.GoroutineID()), idInStack(); got != want || unix.Getpid() != os.Getpid() {
		t.Errorf("goroutine %s of process %d; want %s of %d", got, unix.Getpid(), want, os.Getpid())
	}
}

func idInStack() string {
	stack := make([]byte, 64)
	return strings.Fields(string(stack[:runtime.Stack(stack, false)]))[1]
}

func TestBypassesFollowFromTheSeed(t *testing.T) {
	seen := func(seed uint64) (lines []string) {
		sim.Config{Runs: 1, Seed: seed}.Test(t, func(w *sim.World) {
			lines = nil
			inBoth(w, func(where string) {
				random := make([]byte, 8)
				n, err := unix.Getrandom(random, 0)
				auxv, _ := unix.Auxv()
				processor := bypass.ProcPin()
				bypass.ProcUnpin()
				if id := fmt.Sprint(bypass.GoroutineID()); id != idInStack() || processor != 0 || n != 8 || err != nil {
					w.Errorf("%s: goroutine %s (want %s) on processor %d; getrandom: %d, %v", where, id, idInStack(), processor, n, err)
				}
				const atRandom = 25 // an address in the real process
				if slices.ContainsFunc(auxv, func(entry [2]uintptr) bool { return entry[0] == atRandom }) {
					w.Errorf("%s sees the real auxiliary vector", where)
				}
				lines = append(lines, fmt.Sprintln(random), fmt.Sprintln(bypass.Cheaprand()), fmt.Sprintln(bypass.Cheaprandn(1<<30)))
			})
		})
		return lines
	}
	first, again, other := seen(1), seen(1), seen(2)
	for i := range first {
		if first[i] != again[i] || first[i] == other[i] {
			t.Errorf("value %d: one seed gives %q and %q, and another one %q", i, first[i], again[i], other[i])
		}
	}
}

func TestBypassesReachTheirNode(t *testing.T) {
	t.Setenv("ONLY_REAL", "1")
	realUser := syscall.Geteuid()
	sim.Config{Runs: 1, ExactTime: true}.Test(t, func(w *sim.World) {
		inBoth(w, func(where string) {
			if unix.Getpid() != os.Getpid() || unix.Getppid() != os.Getppid() || unix.Gettid() != syscall.Gettid() {
				w.Errorf("%s: package unix says process %d, and package os %d", where, unix.Getpid(), os.Getpid())
			}
		})
	})
	sim.Config{Runs: 1, ExactTime: true}.Test(t, func(w *sim.World) {
		onNodeOf(w, func() {
			var tv unix.Timeval
			err := unix.Gettimeofday(&tv)
			sec, _ := unix.Time(nil)
			if now := time.Now().Unix(); err != nil || tv.Sec != now || int64(sec) != now {
				w.Errorf("the time is %d and %d (%v); want %d", tv.Sec, sec, err, now)
			}
			if !slices.Equal(bypass.Environ(), os.Environ()) {
				w.Errorf("the runtime has the variables %v; want %v", bypass.Environ(), os.Environ())
			}
			// A node's user may keep its ids, and may take no others. The real user may be root.
			if err := syscall.Seteuid(os.Getuid()); err != nil {
				w.Errorf("keeping the user: %v", err)
			}
			for name, err := range map[string]error{
				"Seteuid": syscall.Seteuid(12345), "Setegid": syscall.Setegid(12345), "Setgroups": syscall.Setgroups([]int{12345}),
			} {
				if err != syscall.EPERM {
					w.Errorf("%s: %v; want EPERM", name, err)
				}
			}
		})
	})
	if syscall.Geteuid() != realUser {
		t.Errorf("a node has changed the user of the real process to %d", syscall.Geteuid())
	}
}

func TestWaitForTheRuntimesSemaphoreLetsOthersRun(t *testing.T) {
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		inBoth(w, func(where string) {
			var semaphore uint32
			start := time.Now()
			time.AfterFunc(time.Minute, func() { bypass.Semrelease(&semaphore, false, 0) })
			if bypass.Semacquire(&semaphore); time.Since(start) < time.Minute {
				w.Errorf("%s got the semaphore after %v", where, time.Since(start))
			}
		})
	})
}

func TestReportNamesWhoReachesTheRealProcess(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) { bypass.Thread() })
	const want = "conform/system/bypass refers to runtime.getm"
	if got := report.Leaks(new(pool.Outcome)); !strings.Contains(got, want) || strings.Count(got, "\n") != 1 {
		t.Errorf("a report of two runs that differ would say %q; want one line with %q", got, want)
	}
}
