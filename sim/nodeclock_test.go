package sim_test

import (
	"context"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/terrella-go/terrella/clock"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
)

// anyChange begins or ends a fault of a clock.
func anyChange(r *rand.Rand, c *clock.Skewed, ends []func()) []func() {
	some := func() time.Duration { return time.Duration(r.Int64N(int64(2*time.Hour))) - time.Hour }
	switch r.IntN(8) {
	case 0:
		return append(ends, c.Jump(some()))
	case 1:
		return append(ends, c.Drift(r.Int64N(900_000)-400_000))
	case 2:
		return append(ends, c.Strobe(some(), 1+time.Duration(r.Int64N(int64(time.Second)))))
	case 3:
		c.LeapSecond(c.Now().Add(time.Duration(r.Int64N(int64(time.Minute)))))
	case 4:
		return append(ends, c.Stop())
	default:
		if len(ends) > 0 {
			ends[r.IntN(len(ends))]() // perhaps again
		}
	}
	return ends
}

// Package time shows a node's goroutines its clock, to the nanosecond, whatever befalls the clock.
// Each sleep ends at the first moment at which the clock has counted enough.
func TestPackageTimeFollowsTheNodesClock(t *testing.T) {
	sim.Config{Runs: 100, ExactTime: true}.Test(t, func(w *sim.World) {
		naps := 0
		poke := make(chan bool)
		waits, due := make(chan time.Duration), make(chan time.Duration)
		n := w.Node("n", func(_ context.Context, n *sim.Node) error {
			c, r := n.Clock(), w.Rand("n")
			first := time.Now()
			check := func() (at, mono time.Duration) {
				at = w.Elapsed()
				now := time.Now()
				wall := hooks.OfClock(c).WallTime(kernel.WorldTime())
				mono, _ = hooks.OfClock(c).Read()
				if !now.Equal(wall) {
					w.Fatalf("at %v package time shows %v; want %v", at, now, wall)
				}
				if counted := now.Sub(first); counted != mono {
					w.Fatalf("at %v package time has counted %v; want %v", at, counted, mono)
				}
				if other := c.Now(); other != now {
					w.Fatalf("the clock shows %v, package time %v", other, now)
				}
				return at, mono
			}
			go func() {
				for range poke {
					check() // also while timers stand still
				}
			}()
			for {
				at, mono := check()
				d := time.Duration(r.Int64N(int64(20 * time.Second)))
				waits <- d
				switch r.IntN(4) {
				case 0:
					time.Sleep(d)
				case 1:
					c.Sleep(d)
				case 2:
					timer := time.After(d)
					time.Sleep(d / 2)
					<-timer
				case 3:
					ctx, cancel := context.WithTimeout(context.Background(), d)
					<-ctx.Done()
					cancel()
				}
				naps++
				woke := w.Elapsed()
				if now, _ := hooks.OfClock(c).Read(); now < mono+d {
					w.Fatalf("a wait of %v from %v ended at %v, when the clock had counted only %v", d, at, woke, now-mono)
				}
				if want := <-due; woke != want {
					w.Fatalf("a wait of %v from %v ended at %v; want %v", d, at, woke, want)
				}
			}
		})
		// Another node repeats each wait. There package clock works out the end, instead of the runtime.
		w.Node("witness", func(context.Context, *sim.Node) error {
			for d := range waits {
				n.Clock().Sleep(d)
				due <- w.Elapsed()
			}
			return nil
		})
		r := w.Rand("changes")
		var ends []func()
		for range 40 {
			w.Run(time.Duration(r.Int64N(int64(30 * time.Second))))
			ends = anyChange(r, n.Clock(), ends)
			w.Run(time.Duration(r.Int64N(int64(time.Second))))
			poke <- true
		}
		for _, end := range ends {
			end()
		}
		w.Run(time.Minute)
		if naps == 0 {
			w.Errorf("the node never woke")
		}
	})
}
