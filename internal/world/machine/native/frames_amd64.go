//go:build linux

package native

import (
	"encoding/binary"
	"slices"
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
)

// A frame has only the registers of x87 and SSE, as FXSAVE stores them. The size of the rest differs
// between processors, so the supervisor keeps it.
type legacyVectors [512]byte

// The parts of legacyVectors that hold a program's state. The others tell of the real processor.
var vectorParts = [][2]int{{0, 6}, {24, 28}, {32, 416}}

func copyVectors(to, from []byte) {
	if min(len(to), len(from)) >= len(legacyVectors{}) {
		for _, p := range vectorParts {
			copy(to[p[0]:p[1]], from[p[0]:])
		}
	}
}

// pushFrame completes a frame, writes it below an address, and has the thread go on in a handler. It returns where
// the frame begins, and reports whether it could be written.
func (t *Thread) pushFrame(frame *stub.Frame, end uint64, a action, fault bool) (at uint64, ok bool) {
	r := t.thread.Registers()
	frame.Return, frame.Registers = a.restorer, *r
	if frame.OldMask = frame.Mask; !fault {
		frame.Error, frame.Trap, frame.Fault = 0, 0, 0
	}
	var legacy legacyVectors
	binary.LittleEndian.PutUint16(legacy[0:], 0x37f)   // the first values of the control word of x87,
	binary.LittleEndian.PutUint32(legacy[24:], 0x1f80) // and of MXCSR
	copyVectors(legacy[:], t.thread.Vectors())
	frame.Vectors = (end - uint64(len(legacy))) &^ 63
	at = (frame.Vectors-uint64(unsafe.Sizeof(*frame)))&^15 - 8
	if t.thread.Write(frame.Vectors, legacy[:]) != nil || t.thread.Write(at, bytesOf(frame)) != nil {
		return at, false
	}
	t.space.vectors[frame.Vectors] = slices.Clone(t.thread.Vectors())
	r.IP, r.SP, r.Flags, r.Vectors = a.handler, at, r.Flags&^(_X86_EFLAGS_DF|_X86_EFLAGS_TF), 0
	r.AX, r.DI, r.SI, r.DX = 0, uint64(frame.Info.Signal), at+stub.InfoOffset, at+stub.ContextOffset
	return at, true
}

// popFrame gives the thread the registers of a frame.
func (t *Thread) popFrame(frame *stub.Frame) {
	r := t.thread.Registers()
	saved, known := t.space.vectors[frame.Vectors]
	delete(t.space.vectors, frame.Vectors)
	if known && len(saved) == 0 || frame.Vectors == 0 {
		r.Vectors = 0
	} else {
		legacy := get[legacyVectors](t, frame.Vectors)
		copy(t.thread.Vectors(), saved)
		copyVectors(t.thread.Vectors(), legacy[:])
	}
	frame.Segments, frame.Vectors = r.Segments, r.Vectors
	*r = frame.Registers
}

// hasReturned reports whether the thread has come to its next instruction by returning from a function.
func (t *Thread) hasReturned() bool {
	r, popped := t.thread.Registers(), uint64(0)
	_ = t.thread.Read(r.SP-8, bytesOf(&popped)) // else it has not
	return popped == r.IP
}
