package kernel_test

import (
	"runtime"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A world ends just as a goroutine was woken to take a lock that outlives it. In the next world the
// lock is in order.
func TestLocksOutliveWhoWasWoken(t *testing.T) {
	var mu sync.Mutex
	var rw sync.RWMutex
	type way struct{ lock, unlock func() }
	mutex, writer, reader := way{mu.Lock, mu.Unlock}, way{rw.Lock, rw.Unlock}, way{rw.RLock, rw.RUnlock}
	for name, both := range map[string][2]way{
		"Mutex":                {mutex, mutex},
		"a writer and writer":  {writer, writer},
		"a writer and readers": {writer, reader},
		"a reader and writers": {reader, writer},
	} {
		for seed := range uint64(300) {
			in := 0
			kernel.Run(kernel.Config{Seed: seed}, func() {
				for range 2 {
					go func() {
						both[1].lock()
						if in != 0 {
							t.Errorf("%s, seed %d: both have the lock", name, seed)
						}
						both[1].unlock()
					}()
				}
				both[0].lock()
				in++
				runtime.Gosched()
				in--
				both[0].unlock()
			})
		}
	}
}

// A world may reach its limit at the step in which a goroutine is woken to take a mutex. That
// goroutine does not have the mutex yet, so nothing may be unlocked for it.
func TestLimitAsAMutexIsTaken(t *testing.T) {
	for steps := range uint64(300) {
		var mu sync.Mutex
		kernel.Run(kernel.Config{Seed: steps, MaxSteps: 1 + steps}, func() {
			for range 3 {
				go func() {
					for {
						mu.Lock()
						runtime.Gosched()
						mu.Unlock()
					}
				}()
			}
			select {}
		})
		if !mu.TryLock() {
			t.Fatalf("the mutex stays locked after %d steps", 1+steps)
		}
	}
}
