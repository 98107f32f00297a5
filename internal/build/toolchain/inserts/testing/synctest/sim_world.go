//go:build ignore

package synctest

import (
	"testing"
	_ "unsafe" // for linkname
)

//go:linkname runtime_simInWorld runtime.simInWorld
func runtime_simInWorld() bool

// runtime_simBubble begins a bubble in the current world, once no other test is in one. Or it ends
// it, and returns how many goroutines are left there.
//
//go:linkname runtime_simBubble
func runtime_simBubble(begin bool) (left int)

// simTest is Test in a world, whose clock moves as that of a bubble does while f runs.
func simTest(t *testing.T, f func(*testing.T)) {
	runtime_simBubble(true)
	ok := false
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		ok = testingSynctestTest(t, f)
	}()
	<-ended
	left := runtime_simBubble(false)
	if left > 0 {
		panic("deadlock: main bubble goroutine has exited but blocked goroutines remain")
	}
	if !ok {
		t.FailNow()
	}
}
