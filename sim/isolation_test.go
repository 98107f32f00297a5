//go:build linux

package sim_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/signal"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/sim"
)

// look returns all that a program can tell of its machine, and then changes what it can.
func look(w *sim.World) string {
	var b strings.Builder
	see := func(values ...any) { fmt.Fprintln(&b, values...) }
	var limit syscall.Rlimit
	see(syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit), limit.Cur, syscall.Umask(0o77))
	see(os.Getpid(), time.Now(), os.Environ(), signal.Ignored(syscall.SIGHUP))
	see(os.Getwd())
	see(os.ReadFile("/proc/sys/kernel/random/boot_id"))
	see(os.ReadDir("/tmp"))
	f, err := os.CreateTemp("", "left")
	if err != nil {
		w.Fatal(err)
	}
	var stat syscall.Stat_t
	see(syscall.Fstat(int(f.Fd()), &stat), stat, f.Name(), f.Fd(), syscall.Flock(int(f.Fd()), syscall.LOCK_EX))
	for _, address := range []string{":0", ":80"} {
		l, err := net.Listen("tcp", address)
		if err != nil {
			w.Fatal(err)
		}
		see(l.Addr())
	}
	see(net.InterfaceAddrs())

	limit.Cur /= 2
	signal.Ignore(syscall.SIGHUP)
	see(syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit), os.Setenv("TZ", "Asia/Tokyo"), os.Chdir("/tmp"))
	return b.String()
}

// A world of one seed finds the same machine, however many worlds have changed theirs before.
func TestMachinesOfEarlierWorldsLeaveNothing(t *testing.T) {
	var seen []string
	for range 3 {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			w.Node("a", func(context.Context, *sim.Node) error {
				seen = append(seen, look(w))
				return nil
			})
			time.Sleep(time.Minute)
			os.Setenv("LEFT_BY_A_WORLD", "yes")
		})
	}
	if len(seen) < 3 {
		t.Fatalf("%d worlds have looked; want at least 3", len(seen))
	}
	for _, later := range seen[1:] {
		if later != seen[0] {
			t.Fatalf("the first world has seen\n%s\nand a later one\n%s", seen[0], later)
		}
	}
}

// What a world leaves waiting never runs: not in a later world, and not when a context from outside
// ends.
func TestWaitersOfEarlierWorldsNeverRun(t *testing.T) {
	t.Run("cancelled in a world", func(t *testing.T) { testWaiters(t, true) })
	t.Run("cancelled outside", func(t *testing.T) { testWaiters(t, false) })
}

func testWaiters(t *testing.T, cancelInWorld bool) {
	outside, cancel := context.WithCancel(context.Background())
	defer cancel()
	var left, ran atomic.Int64
	run := func() { ran.Add(1) }
	leave := func() {
		derived, stop := context.WithTimeout(outside, time.Hour)
		_ = stop // the world ends first
		context.AfterFunc(derived, run)
		context.AfterFunc(outside, run)
		time.AfterFunc(time.Hour, run)
		go func() {
			defer run()
			select {
			case <-derived.Done():
			case <-time.Tick(time.Hour):
			}
		}()
		left.Add(1)
	}
	sim.Config{Runs: 3, AllowLeaks: true}.Test(t, func(w *sim.World) {
		w.Node("a", func(context.Context, *sim.Node) error {
			leave()
			return nil
		})
		leave()
		time.Sleep(time.Second)
	})
	if !cancelInWorld {
		cancel()
	}
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		w.Node("a", idle)
		time.Sleep(2 * time.Hour)
		cancel()
		time.Sleep(time.Second)
	})
	if left.Load() == 0 || ran.Load() > 0 {
		t.Errorf("worlds have left waiters %d times, and %d of these have run; want none", left.Load(), ran.Load())
	}
}

// A history belongs to the world in which it was empty, whichever of its first calls is recorded
// first.
func TestHistoryBegunByTwoClients(t *testing.T) {
	sim.Config{Runs: 300}.Test(t, func(w *sim.World) {
		var h checker.History[int, int]
		done := make(chan bool)
		for client := range 3 {
			go func() {
				h.Do(client, 0, func() (int, error) { return 0, nil })
				done <- true
			}()
		}
		for range 3 {
			<-done
		}
		if n := len(h.Operations()); n != 3 {
			w.Errorf("%d operations; want 3", n)
		}
	})
}
