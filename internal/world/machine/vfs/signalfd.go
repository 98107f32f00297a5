//go:build linux

package vfs

import (
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A SignalSource is a caller that has pending signals. Masks have a bit for each signal.
type SignalSource interface {
	HasSignal(mask uint64) bool
	// TakeSignal returns a struct signalfd_siginfo, and nil if no signal of the mask is pending.
	TakeSignal(mask uint64) []byte
}

// A SignalFile is what signalfd makes. It has the signals of whoever reads it.
type SignalFile struct {
	gate
	Mask   uint64
	Closed bool
}

// NewSignalFile returns a file for the signals of a mask.
func NewSignalFile(mask uint64) *SignalFile {
	f := &SignalFile{Mask: mask}
	f.ready = func(write bool) bool {
		from, ok := caller().(SignalSource)
		return ok && !write && from.HasSignal(f.Mask)
	}
	return f
}

// Arrived tells the file that a signal of its mask has become pending.
func (f *SignalFile) Arrived() { f.announce(hooks.Readable) }

func (f *SignalFile) Release()                     { f.Closed = true }
func (f *SignalFile) TryWrite([]byte) (int, error) { return 0, syscall.EINVAL }

func (f *SignalFile) TryRead(b []byte) (n int, err error) {
	const size = 128
	from, ok := caller().(SignalSource)
	if !ok || len(b) < size {
		return 0, syscall.EINVAL
	}
	for len(b)-n >= size && from.HasSignal(f.Mask) {
		n += copy(b[n:], from.TakeSignal(f.Mask))
	}
	if n == 0 {
		return 0, syscall.EAGAIN
	}
	return n, nil
}
