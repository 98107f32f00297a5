//go:build linux

package sim_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// An account has mutexes that only their holders unlock.
type account struct {
	mu      sync.Mutex
	changed *sync.Cond
	rw      sync.RWMutex
	sync.Mutex
}

func (a *account) with(f func()) {
	a.mu.Lock()
	defer func() { a.mu.Unlock() }()
	f()
}

func (a *account) forgetsToUnlock(fails bool) {
	a.mu.Lock()
	if fails {
		return
	}
	a.mu.Unlock()
}

func (a *account) read(f func()) {
	a.rw.RLock()
	f()
	a.rw.RUnlock()
}

func (a *account) write(f func()) {
	a.rw.Lock()
	defer a.rw.Unlock()
	f()
}

func (a *account) embedded(f func()) {
	a.Lock()
	defer a.Unlock()
	f()
}

type cell[T any] struct{ mu sync.Mutex }

func (c *cell[T]) with(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}

// crashesAfter runs f on a node that crashes after some time, in a world that goes on.
func crashesAfter(d time.Duration, f func()) func(*sim.World) {
	return func(w *sim.World) {
		tickForever(w)
		n := w.Node("a", func(context.Context, *sim.Node) error { f(); return nil })
		time.Sleep(d)
		n.Crash()
	}
}

func TestCrashDoesNotHideADeadlock(t *testing.T) {
	nothing := func() {}
	talks := func() { time.AfterFunc(time.Hour, nothing); time.Sleep(time.Second) }
	for name, deadlock := range map[string]func(a *account){
		"a second lock": func(a *account) {
			a.changed = sync.NewCond(&a.mu)
			a.with(func() { talks(); a.with(nothing) })
		},
		"a forgotten unlock": func(a *account) { a.forgetsToUnlock(true); a.with(nothing) },
		"an upgrade":         func(a *account) { a.read(func() { talks(); a.write(nothing) }) },
		"a read by a writer": func(a *account) { a.write(func() { talks(); a.read(nothing) }) },
		"an embedded mutex":  func(a *account) { a.embedded(func() { a.embedded(nothing) }) },
		"a generic type":     func(*account) { c := new(cell[int]); c.with(func() { c.with(nothing) }) },
		"two goroutines": func(a *account) {
			go a.with(func() { talks(); a.write(nothing) })
			a.write(func() { talks(); a.with(nothing) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			for _, d := range []time.Duration{5 * time.Second, 5 * time.Minute} {
				_, text := failureOf(t, sim.Config{}, crashesAfter(d, func() { deadlock(new(account)) }))
				wantAll(t, text, "deadlock: some goroutines are waiting for each other's locks", "keptlocks_test.go")
			}
		})
	}
}

// A gate has a mutex for each way in which a program can hand one over.
type gate struct{ byHelper, byFlag, byLoop, byPointer, byTry sync.Mutex }

func (g *gate) open() { g.byHelper.Unlock() }

func (g *gate) set(closed bool) {
	if closed {
		g.byFlag.Lock()
	} else {
		g.byFlag.Unlock()
	}
}

func (g *gate) opensEach(ticks <-chan time.Time) {
	g.byLoop.Lock()
	for {
		if _, ok := <-ticks; ok {
			g.byLoop.Unlock()
		}
	}
}

func TestMutexThatIsHandedOverIsNoDeadlock(t *testing.T) {
	const late = 3 * time.Minute
	later := func(f func()) { time.AfterFunc(late, f) }
	for name, wait := range map[string]func(g *gate){
		"by a helper": func(g *gate) { later(g.open); g.byHelper.Lock(); g.byHelper.Lock() },
		"by a flag":   func(g *gate) { later(func() { g.set(false) }); g.set(true); g.set(true) },
		"by a loop": func(g *gate) {
			go g.opensEach(time.Tick(late / 2))
			time.Sleep(time.Second)
			g.byLoop.Lock()
			g.byLoop.Lock()
		},
		"by a pointer": func(g *gate) {
			go func(l sync.Locker) { time.Sleep(late); l.Unlock() }(&g.byPointer)
			g.byPointer.Lock()
			g.byPointer.Lock()
		},
		"by force": func(g *gate) {
			later(func() { g.byTry.TryLock(); g.byTry.Unlock() })
			g.byTry.Lock()
			g.byTry.Lock()
		},
	} {
		t.Run(name, func(t *testing.T) {
			passed := false
			passes(t, 1, crashesAfter(5*time.Minute, func() { wait(new(gate)); passed = true }))
			if !passed {
				t.Error("the wait has not ended")
			}
			passes(t, 1, crashesAfter(5*time.Second, func() { wait(new(gate)) }))
		})
	}
}

func TestCrashInADoubtfulCircleIsWarnedOf(t *testing.T) {
	warnings := sim.Warnings(t, crashesAfter(5*time.Minute, func() {
		var g gate
		g.byHelper.Lock()
		g.byHelper.Lock()
	}))
	wantAll(t, strings.Join(warnings, "\n"), "had waited at sim/keptlocks_test.go:", "That is a deadlock, unless")
}

func TestFaultInADoubtfulCircleIsLeftOut(t *testing.T) {
	crashing := func(wait func(*gate)) func(*sim.World) {
		return func(w *sim.World) {
			tickForever(w)
			starts := 0
			w.Node("a", func(context.Context, *sim.Node) error {
				if starts++; starts == 1 {
					wait(new(gate))
				}
				return nil
			})
			w.Inject(sim.Plan{"crash a at 5m for 1s"})
			time.Sleep(6 * time.Minute)
		}
	}
	_, text := failureOf(t, sim.Config{}, crashing(func(g *gate) { g.byHelper.Lock(); g.byHelper.Lock() }))
	wantAll(t, text, "deadlock")

	opensLate := crashing(func(g *gate) {
		time.AfterFunc(10*time.Minute, func() { g.byTry.TryLock(); g.byTry.Unlock() })
		g.byTry.Lock()
		g.byTry.Lock()
	})
	passes(t, 1, opensLate)
	if warnings := sim.Warnings(t, opensLate); warnings != nil {
		t.Errorf("a wait that ends gets the warnings %q", warnings)
	}
}
