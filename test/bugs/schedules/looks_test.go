package schedules

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/terrella-go/terrella/sim"
)

// looks are programs in which one goroutine looks at something twice, or once, while another one changes it. Each returns
// whether it saw what only some schedules show.
var looks = map[string]func() bool{
	"a pointer": func() (seen bool) {
		var p atomic.Pointer[int]
		p.Store(new(int))
		together(func() { p.Store(nil) }, func() { seen = p.Load() != nil && p.Load() == nil })
		return
	},
	"a sync.Map": func() (seen bool) {
		var m sync.Map
		m.Store(1, 1)
		has := func() bool { _, ok := m.Load(1); return ok }
		together(func() { m.Delete(1) }, func() { seen = has() && !has() })
		return
	},
	"who is first in a sync.Map": func() bool {
		var m sync.Map
		var second atomic.Bool
		enter := func(who int) {
			if first, _ := m.LoadOrStore("leader", who); first == 2 {
				second.Store(true)
			}
		}
		together(func() { enter(1) }, func() { enter(2) })
		return second.Load()
	},
	"an atomic.Value": func() (seen bool) {
		var v atomic.Value
		together(func() { v.Store(1) }, func() { seen = v.Load() == nil && v.Load() != nil })
		return
	},
	"the length of a channel": func() (seen bool) {
		c := make(chan int, 1)
		c <- 1
		together(func() { <-c }, func() { first := len(c); seen = first != len(c) })
		return
	},
	"the error of a context": func() (seen bool) {
		ctx, cancel := context.WithCancel(context.Background())
		together(cancel, func() { seen = ctx.Err() == nil && ctx.Err() != nil })
		return
	},
	"the channel of a context": func() (seen bool) {
		ctx, cancel := context.WithCancel(context.Background())
		together(cancel, func() {
			select {
			case <-ctx.Done():
			default:
				seen = true
			}
		})
		return
	},
	"a mutex that both try to lock": func() bool {
		var mu sync.Mutex
		var got atomic.Int32
		try := func() {
			if mu.TryLock() {
				got.Add(1)
				mu.Unlock()
			}
		}
		together(try, try)
		return got.Load() == 1
	},
	"a read lock that a writer tries to lock": func() (seen bool) {
		var mu sync.RWMutex
		together(func() { mu.RLock(); mu.RUnlock() }, func() {
			if seen = !mu.TryLock(); !seen {
				mu.Unlock()
			}
		})
		return
	},
}

// TestLooks: some schedules show it and others don't, by chance as well as when all are run.
func TestLooks(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs thousands of schedules")
	}
	for name, run := range looks {
		t.Run(name, func(t *testing.T) {
			var seen, worlds int
			count := func(*sim.World) {
				worlds++
				if run() {
					seen++
				}
			}
			sim.Config{Runs: 500}.Test(t, count)
			if seen == 0 || seen == worlds {
				t.Errorf("seen in %d of %d worlds", seen, worlds)
			}
			seen, worlds = 0, 0
			sim.Exhaustive(t, count)
			if seen == 0 || seen == worlds {
				t.Errorf("seen in %d of %d schedules", seen, worlds)
			}
		})
	}
}

// TestWaitingForAContext: a loop that does nothing but ask lets others run, and time pass.
func TestWaitingForAContext(t *testing.T) {
	sim.Test(t, func(*sim.World) {
		ctx, cancel := context.WithCancel(t.Context())
		go cancel()
		for ctx.Err() == nil {
		}
	})
}
