package sim_test

import (
	"testing"
	"unsafe"

	"github.com/terrella-go/terrella/sim"
)

func TestGoroutinesStartWithTheStackThatTheyNeed(t *testing.T) {
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		moved, count := make(chan bool), 0
		for range 100 {
			go func() {
				var local byte
				before := uintptr(unsafe.Pointer(&local))
				useStack(10)
				moved <- before != uintptr(unsafe.Pointer(&local))
			}()
			if <-moved {
				count++
			}
			w.Run(1) // the goroutine ends
		}
		if count > 10 { // the collector may shrink a few
			w.Errorf("%d of 100 stacks were copied", count)
		}
	})
}

// useStack uses about so many KiB of the stack.
//
//go:noinline
func useStack(n int) byte {
	var frame [1000]byte
	if frame[n] = 1; n > 1 {
		frame[0] = useStack(n - 1)
	}
	return frame[n/2]
}
