package kernel_test

import (
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

var observerGarbage []byte

// A hook that allocates waits for the collector now and then, and may go on in another thread.
func TestHooksLeaveNoMark(t *testing.T) {
	run := func(seed uint64, hooks kernel.Hooks) uint64 {
		o := new(kernel.Observer)
		return kernel.Run(kernel.Config{Seed: seed, Work: true, Observer: o}, func() {
			o.SetHooks(hooks)
			var mu sync.Mutex
			for range 50 {
				mu.Lock()
				time.AfterFunc(time.Millisecond, mu.Unlock) // no hook sees this goroutine
			}
		}).Hash
	}
	visits := 0
	wasteful := kernel.Hooks{Point: func(kernel.Visit) time.Duration {
		observerGarbage = make([]byte, 1<<18)
		visits++
		return 0
	}}
	for seed := range uint64(20) {
		if run(seed, wasteful) != run(seed, kernel.Hooks{}) {
			t.Errorf("the hook changes the world of seed %d", seed)
		}
	}
	if visits == 0 || observerGarbage == nil {
		t.Error("the hook was never called")
	}
}
