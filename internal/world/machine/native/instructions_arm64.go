//go:build linux

package native

import (
	"fmt"
	"math/rand/v2"
	"syscall"
	_ "unsafe" // for go:linkname

	"github.com/terrella-go/terrella/internal/world/machine/native/a64"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
)

// platform is the value of AT_PLATFORM.
const platform = "aarch64"

var processor = a64.NewProcessor(realCapabilities())

// auxiliaryVector returns that of this process. Go's runtime offers it to golang.org/x/sys/cpu in this way.
//
//go:linkname auxiliaryVector runtime.getAuxv
func auxiliaryVector() []uintptr

func realCapabilities() uint64 {
	for pairs := auxiliaryVector(); len(pairs) >= 2; pairs = pairs[2:] {
		if pairs[0] == _AT_HWCAP {
			return uint64(pairs[1])
		}
	}
	return 0
}

// capabilities returns the value of AT_HWCAP.
func capabilities() uint64 { return uint64(processor) }

// setTrap changes the instruction at an address, which is one of image.Image.Traps.
func (t *Thread) setTrap(at uint64) error {
	var in uint32
	if err := t.thread.Read(at, bytesOf(&in)); err != nil {
		return err
	}
	in = a64.Replacement(in)
	return t.thread.Write(at, bytesOf(&in))
}

// trapInstructions can't have the processor trap anything, so it names what a file may have outside of known code.
// The world is told of generated code in another way.
func (t *Thread) trapInstructions() {
	if t.space.missed != t.trapping && !t.space.generates {
		t.trapping = t.space.missed
		t.Machine.Refuse("reading the processor's counter in a file without sections")
	}
}

// realProcessor returns a name for the real processor, which generated code can always see.
func (t *Thread) realProcessor() string { return fmt.Sprintf("arm64-%x", realCapabilities()) }

// emulate reports false if the instruction has no trap of ours.
func (t *Thread) emulate(stop stub.Stop) bool {
	if stop.Signal != syscall.SIGILL {
		return false
	}
	r, in := t.thread.Registers(), uint32(0)
	_ = t.thread.Read(r.IP, bytesOf(&in)) // zeros are no such instruction
	op, to := a64.Trapped(in)
	var result uint64
	switch op {
	case a64.None:
		return false
	case a64.Counter:
		result = uint64(t.readCounter(r)) // it counts nanoseconds
	case a64.Frequency:
		result = a64.Hertz
	case a64.CacheType:
		result = a64.Cache
	case a64.Random:
		result, r.Flags = rand.Uint64(), r.Flags&^stub.ConditionFlags // which says that it has succeeded
	}
	if r.IP += a64.Size; to < len(r.X) {
		r.X[to] = result
	}
	if op != a64.Counter && op != a64.Frequency { // a loop may read both in each round
		t.noteInstruction(op == a64.Pause)
	}
	return true
}
