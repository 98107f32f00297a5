//go:build linux

package stub

import (
	"strings"
	"syscall"
)

// CanStep says whether a thread can be stopped in a loop without a system call.
const CanStep = true

// step runs one instruction. It reports false, and leaves the instruction to Run, if the supervisor has to answer it,
// or if it would let the program see that it is stepped.
func (t *Thread) step(w *writes) bool {
	if t.Gone() || !t.canStep() {
		return false
	}
	for {
		t.frame.Flags |= _X86_EFLAGS_TF
		t.resume()
		if t.settle(); t.Gone() || !t.findFrame() {
			return false
		}
		f := t.frame
		f.Flags &^= _X86_EFLAGS_TF | _X86_EFLAGS_RF
		switch sig := syscall.Signal(f.Info.Signal); {
		case f.Info.Code <= 0: // a poke that came late, or a signal from outside
		case sig == syscall.SIGTRAP:
			return true
		case sig != syscall.SIGSEGV || w == nil || !w.allow(uintptr(f.Info.Fields[0])):
			return false
		}
	}
}

func (t *Thread) canStep() bool {
	const escape, pushf, popf, iret, int3, intN, int1 = 0x0f, 0x9c, 0x9d, 0xcf, 0xcc, 0xcd, 0xf1
	const syscallOp, sysenter = 0x05, 0x34
	ip, code := t.frame.IP, make([]byte, 15)
	// The vDSO counts its readings in memory that no Range covers.
	if ip >= Base || t.frame.Flags&_X86_EFLAGS_TF != 0 ||
		t.Read(ip, code) != nil && t.Read(ip, code[:min(15, pageSize-ip%pageSize)]) != nil {
		return false
	}
	const prefixes = "\x26\x2e\x36\x3e\x64\x65\x66\x67\xf2\xf3"
	for len(code) > 2 && (code[0]&0xf0 == 0x40 || strings.IndexByte(prefixes, code[0]) >= 0) {
		code = code[1:]
	}
	switch code[0] {
	case pushf, popf, iret, int3, intN, int1:
		return false
	}
	return code[0] != escape || code[1] != syscallOp && code[1] != sysenter
}
