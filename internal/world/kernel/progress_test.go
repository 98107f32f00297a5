package kernel_test

import (
	"container/list"
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// Work takes time in proportion, however long it goes on without a timer.
func TestLongWorkTakesLinearTime(t *testing.T) {
	for name, work := range map[string]func(n int){
		"a channel": func(n int) {
			c := make(chan int)
			go func() {
				defer close(c)
				for i := range n {
					c <- i
				}
			}()
			for range c {
			}
		},
		"a counter in the heap": func(n int) {
			s := &struct {
				sync.Mutex
				n int
			}{}
			for s.n < n {
				s.Lock()
				s.n++
				s.Unlock()
			}
		},
		"a look at a context for each item": func(n int) {
			ctx, cancel := context.WithCancel(context.Background())
			defer cancel()
			for i := 0; i < n && ctx.Err() == nil; i++ {
				runtime.Gosched()
			}
		},
		"a map that is walked": func(n int) {
			var last atomic.Int64
			m := make(map[int64]bool)
			for i := range int64(n) {
				m[i] = true
			}
			for key := range m {
				last.Store(key)
				runtime.Gosched()
			}
		},
		"a list that is emptied": func(n int) {
			var mu sync.Mutex
			l := list.New()
			for range n {
				l.PushBack(nil)
			}
			for l.Len() > 0 {
				mu.Lock()
				l.Remove(l.Front())
				mu.Unlock()
			}
		},
	} {
		const items, most = 300_000, 10 * time.Microsecond
		for seed := range uint64(3) {
			// Without progress, so many steps would count as a livelock.
			r := kernel.Run(kernel.Config{Seed: seed, Work: true, MaxStill: items / 4}, func() { work(items) })
			if r.Outcome != kernel.Done || r.Elapsed > items*most+time.Minute/2 {
				t.Errorf("%s, seed %d: %v after %v of virtual time", name, seed, r.Outcome, r.Elapsed)
			}
		}
	}
}

// Who only polls comes to a distant timer in few steps. Who counts its tries comes there, too.
func TestPollingComesToItsTimer(t *testing.T) {
	for name, await := range map[string]func(*atomic.Bool){
		"idle": func(b *atomic.Bool) {
			for !b.Load() {
			}
		},
		"counting": func(b *atomic.Bool) {
			for tries := 0; !b.Load(); tries++ {
				if tries > 10 {
					runtime.Gosched()
				}
			}
		},
	} {
		r := kernel.Run(kernel.Config{Work: true, MaxStill: 300_000}, func() {
			var b atomic.Bool
			time.AfterFunc(time.Hour, func() { b.Store(true) })
			await(&b)
		})
		if r.Outcome != kernel.Done || name == "idle" && r.Steps > 300_000 {
			t.Errorf("%s: %v after %d steps", name, r.Outcome, r.Steps)
		}
	}
}
