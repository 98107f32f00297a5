package turn_test

import (
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

func init() { reexec.Init() }

// run runs f in a world, which has to end in order.
func run(t *testing.T, f func()) {
	t.Helper()
	if r := kernel.Run(kernel.Config{}, f); r.Outcome != kernel.Done {
		t.Errorf("the world ended by %v", r.Outcome)
	}
}

// Whoever ends the world, or its own node, may hold locks.
func TestLocksOfTheEnd(t *testing.T) {
	var locks [8]turn.Lock
	lock := func() {
		for i := range locks {
			locks[i].Lock()
		}
	}
	unlock := func(of ...int) {
		for _, i := range of {
			locks[i].Unlock()
		}
	}
	run(t, func() {
		lock()
		unlock(3, 0, 7, 5)
		kernel.Stop()
	})
	lock() // waits forever for what is still locked
	unlock(0, 1, 2, 3, 4, 5, 6, 7)
	run(t, func() {
		group := kernel.NewGroup()
		group.Go(0, func() {
			locks[1].Lock()
			locks[2].Lock()
			group.Kill()
		})
		time.Sleep(time.Second)
		locks[2].Lock()
		locks[1].Lock()
	})
}

// A lock that somebody outside of the world has is waited for, and the world does not notice.
func TestLocksOutside(t *testing.T) {
	var l turn.Lock
	var count int
	var outside sync.WaitGroup
	for range 2 {
		outside.Go(func() {
			for range 2_000 {
				l.Lock()
				count++
				l.Unlock()
			}
		})
	}
	run(t, func() {
		for range 2 {
			go func() {
				for range 2_000 {
					l.Lock()
					count++
					l.Unlock()
				}
			}()
		}
		time.Sleep(time.Second)
	})
	outside.Wait()
	if count != 8_000 {
		t.Errorf("counted to %d; want 8000", count)
	}
}
