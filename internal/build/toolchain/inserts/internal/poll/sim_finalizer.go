//go:build ignore

package poll

import "sync/atomic"

// SimFinalizer chooses the finalizer of the file or connection that contains fd. On a node that is
// the usual one, which the world runs or drops. A real descriptor gets the one that calls SimAbandon.
//
// A simulated descriptor of the test's function gets none. The real collector would touch the world
// from outside, and would never free a world that refers to the object.
func (fd *FD) SimFinalizer(usual, abandoning any) any {
	switch {
	case runtime_simHosted():
		return usual
	case runtime_simHas(uintptr(fd.Sysfd)):
		return nil
	}
	return abandoning
}

// SimAbandon forgets who is using fd, which the collector has found unreachable. Any such goroutine
// was destroyed with its world, so Close would wait for ever, or leave the descriptor open.
func (fd *FD) SimAbandon() { atomic.AndUint64(&fd.fdmu.state, mutexClosed) }
