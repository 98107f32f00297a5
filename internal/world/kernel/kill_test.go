package kernel_test

import (
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A lock for which killed goroutines stood in the line, between others, goes to all that are left.
// (What the killed have done to a lock's state stays done: one that is killed as it waits to write
// keeps readers out, as one that holds a lock keeps it.)
func TestKillLeavesTheLinesOfLocks(t *testing.T) {
	for seed := range uint64(100) {
		got := 0
		r := kernel.Run(kernel.Config{Seed: seed, MaxSteps: 100_000}, func() {
			var (
				mu sync.Mutex
				rw sync.RWMutex
				wg sync.WaitGroup
			)
			mu.Lock()
			rw.Lock()
			wg.Add(1)
			waiters := func(got *int) []func() {
				return []func(){
					func() { mu.Lock(); *got++; mu.Unlock() },
					func() { rw.RLock(); rw.RUnlock(); mu.Lock(); *got++; mu.Unlock() },
					func() { wg.Wait(); mu.Lock(); *got++; mu.Unlock() },
				}
			}
			var killed int
			victims, others := waiters(&killed), waiters(&got)
			victim, other := kernel.NewGroup(), kernel.NewGroup()
			for round := range 3 {
				for i := range victims {
					group, wait := victim, victims[i]
					if (round+i)%2 == 0 {
						group, wait = other, others[i]
					}
					group.Go(prng.Key(uint64(round*10+i)), wait)
					time.Sleep(time.Millisecond) // until it waits, behind the one before
				}
			}
			victim.Kill()
			mu.Unlock()
			rw.Unlock()
			wg.Done()
			time.Sleep(time.Second)
			if killed != 0 {
				t.Errorf("seed %d: %d goroutines that were killed got a lock", seed, killed)
			}
		})
		if r.Outcome != kernel.Done || got != 5 {
			t.Fatalf("seed %d: %v, the others got %d of 5 locks", seed, r.Outcome, got)
		}
	}
}

// A goroutine that holds many locks, and waits for one more, does not have that one when it is killed.
func TestKilledWithManyLocks(t *testing.T) {
	for held := range 7 {
		r := kernel.Run(kernel.Config{Strategy: kernel.FIFO}, func() {
			var mu sync.Mutex
			own := make([]sync.Mutex, held)
			first, second := kernel.NewGroup(), kernel.NewGroup()
			first.Go(1, func() {
				mu.Lock()
				time.Sleep(time.Hour)
			})
			time.Sleep(time.Second)
			second.Go(2, func() {
				for i := range own {
					own[i].Lock()
				}
				mu.Lock()
				time.Sleep(time.Hour)
			})
			time.Sleep(time.Second)
			second.Kill()
			if mu.TryLock() {
				t.Errorf("with %d other locks, a goroutine that waited for a mutex has unlocked it", held)
			}
			first.Kill()
			for i := range own {
				own[i].Lock()
				own[i].Unlock()
			}
			mu.Lock()
			mu.Unlock()
		})
		if r.Outcome != kernel.Done {
			t.Error(r.Outcome)
		}
	}
}

// The collector shrinks stacks on other threads, also those of goroutines that are being killed. It locks the
// channels for which they wait, and must find the same ones when it unlocks them.
func TestKillWhileStacksShrink(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(8))
	var done atomic.Bool
	var collecting sync.WaitGroup
	collecting.Go(func() {
		for !done.Load() {
			runtime.GC()
		}
	})
	for seed := range seeds(200) {
		r := kernel.Run(kernel.Config{Seed: seed}, func() {
			for round := range uint64(10) {
				group := kernel.NewGroup()
				var channels [8]chan int
				for i := range channels {
					channels[i] = make(chan int)
				}
				for i := range uint64(50) {
					group.Go(prng.Key(round<<8+i), func() {
						useStack(100)
						select {
						case <-channels[0]:
						case <-channels[1]:
						case <-channels[2]:
						case <-channels[3]:
						case <-channels[4]:
						case <-channels[5]:
						case <-channels[6]:
						case <-channels[7]:
						}
					})
				}
				time.Sleep(time.Second)
				group.Kill()
			}
		})
		if r.Outcome != kernel.Done {
			t.Fatalf("seed %d: %v", seed, r.Outcome)
		}
	}
	done.Store(true)
	collecting.Wait()
}

// useStack has the current goroutine's stack grow.
func useStack(depth int) byte {
	var room [256]byte
	if depth > 0 {
		room[depth] = useStack(depth - 1)
	}
	return room[depth/2]
}
