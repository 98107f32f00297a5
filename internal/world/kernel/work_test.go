package kernel_test

import (
	"context"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// worldsWhere returns in how many of 500 worlds f reports true. Work takes time in them.
func worldsWhere(t *testing.T, f func() bool) (n int) {
	t.Helper()
	for seed := range uint64(500) {
		r := kernel.Run(kernel.Config{Seed: seed, Work: true, MaxSteps: 100_000}, func() {
			if f() {
				n++
			}
		})
		if r.Outcome != kernel.Done {
			t.Fatalf("seed %d: %v", seed, r.Outcome)
		}
	}
	return n
}

func takeTurns(n int) {
	for range n {
		runtime.Gosched()
	}
}

func TestLoneWaitsAreExact(t *testing.T) {
	for name, wait := range map[string]func(time.Duration){
		"sleep": time.Sleep,
		"timer": func(d time.Duration) { <-time.After(d) },
		"context": func(d time.Duration) {
			ctx, cancel := context.WithTimeout(context.Background(), d)
			defer cancel()
			<-ctx.Done()
		},
	} {
		inexact := worldsWhere(t, func() bool {
			began := time.Now()
			for range 20 {
				wait(time.Second)
			}
			return time.Since(began) != 20*time.Second
		})
		if inexact > 0 {
			t.Errorf("%s: the time is not exact in %d worlds", name, inexact)
		}
	}
}

func TestWorkShowsOnTheClock(t *testing.T) {
	for name, shows := range map[string]func() bool{
		"long work": func() bool {
			began := time.Now()
			takeTurns(40)
			return time.Since(began) > 0
		},
		"a second goroutine reads the clock": func() bool {
			first, second := time.Now(), make(chan time.Time)
			go func() { second <- time.Now() }()
			return (<-second).After(first)
		},
		"a function's timer": func() bool {
			timer := time.AfterFunc(5*time.Microsecond, func() {})
			takeTurns(4)
			return !timer.Stop()
		},
		"a timer that nobody waits for": func() bool {
			fired := time.After(5 * time.Microsecond)
			takeTurns(4)
			select {
			case <-fired:
				return true
			default:
				return false
			}
		},
	} {
		if n := worldsWhere(t, shows); n < 100 || n > 450 {
			t.Errorf("%s: time passes in %d of 500 worlds; want many, and not all", name, n)
		}
	}
}

// No strategy keeps a goroutine from running while another one polls for it, also with a lock held.
func TestPollingEnds(t *testing.T) {
	worldsWhere(t, func() bool {
		var outer, inner sync.Mutex
		ready := false
		go func() {
			outer.Lock()
			defer outer.Unlock()
			inner.Lock()
			defer inner.Unlock()
			ready = true
		}()
		for seen := false; !seen; {
			inner.Lock()
			seen = ready
			inner.Unlock()
		}
		return true
	})
}

// After a long pause, a goroutine that first waits for a disk can overtake a main loop.
func TestSomebodyIsLateAfterALongPause(t *testing.T) {
	overtaken := func(pause time.Duration) int {
		return worldsWhere(t, func() bool {
			g, work, done := kernel.NewGroup(), make(chan int, 1), make(chan string, 2)
			defer g.Kill()
			g.Go(1, func() {
				takeTurns(3000) // so that this is no short program
				done <- "ready"
				<-work
				done <- "loop"
			})
			<-done
			time.Sleep(time.Second)
			g.Freeze()
			work <- 1
			time.Sleep(pause)
			g.Thaw()
			time.AfterFunc(2*time.Millisecond, func() { done <- "disk" })
			return <-done == "disk"
		})
	}
	if short, long := overtaken(time.Millisecond), overtaken(2*time.Second); short > 50 || long < 150 {
		t.Errorf("the loop is overtaken in %d of 500 worlds after a short pause, and in %d after a long one", short, long)
	}
}
