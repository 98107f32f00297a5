//go:build ignore

package context

import "unsafe"

// A context makes its channel when it is first asked for it. If a goroutine of a world is the first to
// ask a context from outside, the channel must still be one of outside: other worlds will use it, and
// who cancels the context closes it.

// simHome tells worlds apart. It returns 0 outside.
func simHome() uint64 {
	if runtime_simOn == 0 {
		return 0
	}
	return runtime_simHome()
}

//go:linkname runtime_simOn runtime.simOn
var runtime_simOn uint32

//go:linkname runtime_simHome
func runtime_simHome() uint64

//go:linkname runtime_simDisown
func runtime_simDisown(c chan struct{})

// What is to run when a context is cancelled runs where it was asked for, not where that is cancelled: if a
// node asked, it is one of the node's goroutines.

//go:linkname runtime_simGroup
func runtime_simGroup() uint32

//go:linkname runtime_simStart
func runtime_simStart(group uint32, f func()) bool

// simLook is called before somebody is told whether c has ended: a loop that does nothing but ask
// has to let others run.
func (c *cancelCtx) simLook() {
	if runtime_simOn != 0 {
		runtime_simLook(unsafe.Pointer(c))
	}
}

// simMeet is called before c ends, and before somebody gets its channel.
func (c *cancelCtx) simMeet(ends bool) {
	if runtime_simOn != 0 {
		runtime_simMeet(unsafe.Pointer(c), ends)
	}
}

//go:linkname runtime_simLook
func runtime_simLook(c unsafe.Pointer)

//go:linkname runtime_simMeet
func runtime_simMeet(c unsafe.Pointer, ends bool)

//go:linkname runtime_simUnmarked
func runtime_simUnmarked(rand uint64) (outer uint64)

//go:linkname runtime_simMarked
func runtime_simMarked(outer uint64)

// simDone is Done for a context that was not made in the current goroutine's world.
func (c *cancelCtx) simDone() <-chan struct{} {
	defer runtime_simMarked(runtime_simUnmarked(0)) // the next world will find the channel made
	c.mu.Lock()
	defer c.mu.Unlock()
	if d := c.done.Load(); d != nil {
		return d.(chan struct{})
	}
	d := make(chan struct{})
	runtime_simDisown(d)
	c.done.Store(d)
	return d
}
