//go:build linux

package sim_test

import (
	"context"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// onNode skips an ordinary test that fails now and then, unless it runs in a world.
func onNode(t *testing.T) {
	if name, _ := os.Hostname(); name != "test" {
		t.Skip("it fails now and then; TestExisting runs it in worlds")
	}
}

// An ordinary test: nothing in it knows worlds.
func TestOrdinary(t *testing.T) {
	onNode(t)
	if _, err := os.Stat("existing_test.go"); err != nil {
		t.Fatalf("the package's folder is not there: %v", err)
	}
	first := make(chan string, 2)
	for _, name := range []string{"a", "b"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			first <- t.Name()
		})
	}
	t.Cleanup(func() {
		if name := <-first; name != "TestOrdinary/a" {
			t.Errorf("%s was first", name)
		}
	})
}

func TestExisting(t *testing.T) {
	sim.Config{Planted: true, Expect: `^TestOrdinary/b was first$`}.Existing(t, TestOrdinary)
}

// An ordinary test that uses testing/synctest. It passes outside of worlds, too.
func TestOrdinaryBubble(t *testing.T) {
	for _, pause := range []time.Duration{0, time.Second, 48 * time.Hour} {
		t.Run(pause.String(), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				start := time.Now()
				if want := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC); !start.Equal(want) {
					t.Errorf("it is %v; want %v", start, want)
				}
				var woken, cancelled atomic.Bool
				ctx, cancel := context.WithCancel(t.Context())
				context.AfterFunc(ctx, func() { cancelled.Store(true) })
				go func() {
					time.Sleep(pause + 1)
					woken.Store(true)
				}()
				time.Sleep(pause)
				synctest.Wait()
				synctest.Wait() // time doesn't pass for that
				if got := time.Since(start); got != pause || woken.Load() || cancelled.Load() {
					t.Errorf("after %v: woken %t, cancelled %t; want %v, and neither", got, woken.Load(), cancelled.Load(), pause)
				}
				cancel()
				time.Sleep(1)
				synctest.Wait()
				if !woken.Load() || !cancelled.Load() {
					t.Errorf("woken %t, cancelled %t; want both", woken.Load(), cancelled.Load())
				}
			})
		})
	}
}

func TestExistingBubble(t *testing.T) {
	sim.Config{Runs: 40}.Existing(t, TestOrdinaryBubble)
}

func ExampleConfig_Existing() {
	_ = func(t *testing.T) { // TestOrdinaryInWorlds
		sim.Config{Runs: 100}.Existing(t, TestOrdinary)
	}
}
