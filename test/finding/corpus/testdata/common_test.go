//go:build ignore

package worlds

import (
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// inWorlds runs a function in worlds. Libraries may leave goroutines behind.
func inWorlds(t *testing.T, f func(*sim.World)) { sim.Config{AllowLeaks: true}.Test(t, f) }

// together has some goroutines call a function so many times each, and waits for them.
func together(goroutines, times int, f func()) {
	var all sync.WaitGroup
	for range goroutines {
		all.Go(func() {
			for range times {
				f()
			}
		})
	}
	all.Wait()
}

// nap sleeps for up to so many milliseconds.
func nap(most time.Duration) { time.Sleep(rand.N(most * time.Millisecond)) }

// oneIn is true in one of so many calls.
func oneIn(n int) bool { return rand.IntN(n) == 0 }
