//go:build linux

package native

import (
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
)

// The registers that hold the frame pointer and the return address.
const framePointer, link = 29, 30

// pushFrame completes a frame, writes it below an address, and has the thread go on in a handler. It returns where
// the frame begins, and reports whether it could be written.
func (t *Thread) pushFrame(frame *stub.Frame, end uint64, a action, fault bool) (at uint64, ok bool) {
	const _SA_RESTORER = 0x04000000
	r := t.thread.Registers()
	if frame.Registers = r.Visible(); fault {
		frame.Fault = r.Fault
	}
	record := [2]uint64{r.X[framePointer], r.X[link]} // which lets an unwinder go on above the frame
	recordAt := (end - uint64(unsafe.Sizeof(record))) &^ 15
	at = recordAt - uint64(unsafe.Sizeof(*frame))
	if t.thread.Write(recordAt, bytesOf(&record)) != nil || t.thread.Write(at, bytesOf(frame)) != nil {
		return at, false
	}
	if a.flags&_SA_RESTORER == 0 {
		a.restorer = stub.Restorer
	}
	r.IP, r.SP, r.X[framePointer], r.X[link] = a.handler, at, recordAt, a.restorer
	r.X[0], r.X[1], r.X[2] = uint64(frame.Info.Signal), at+stub.InfoOffset, at+stub.ContextOffset
	return at, true
}

// popFrame gives the thread the registers of a frame.
func (t *Thread) popFrame(frame *stub.Frame) { t.thread.Registers().Restore(&frame.Registers) }

// hasReturned reports whether the thread has come to its next instruction by returning from a function.
func (t *Thread) hasReturned() bool {
	r := t.thread.Registers()
	return r.X[link] == r.IP
}
