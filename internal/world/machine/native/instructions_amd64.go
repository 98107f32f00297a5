//go:build linux

package native

import (
	"fmt"
	"math/rand/v2"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
	"github.com/terrella-go/terrella/internal/world/machine/native/x86"
	"github.com/terrella-go/terrella/internal/world/machine/process"
)

// The bits of the processor's flags register.
const (
	_X86_EFLAGS_CF = 1 << 0
	_X86_EFLAGS_PF = 1 << 2
	_X86_EFLAGS_AF = 1 << 4
	_X86_EFLAGS_ZF = 1 << 6
	_X86_EFLAGS_SF = 1 << 7
	_X86_EFLAGS_TF = 1 << 8
	_X86_EFLAGS_DF = 1 << 10
	_X86_EFLAGS_OF = 1 << 11
)

// platform is the value of AT_PLATFORM.
const platform = "x86_64"

var processor = x86.NewProcessor(x86.Real)

// capabilities returns the value of AT_HWCAP.
func capabilities() uint64 { return uint64(processor.CPUID(1, 0)[3]) }

// setTrap changes the instruction at an address, which is one of image.Image.Traps.
func (t *Thread) setTrap(at uint64) error { return t.thread.Write(at, []byte{x86.Halt}) }

// trapInstructions has the processor trap what the thread's process may have outside of known functions. That slows
// down each switch to the thread, so other processes go without.
func (t *Thread) trapInstructions() {
	more := t.space.missed &^ t.trapping
	if t.trapping |= more; more&x86.TrapCounter != 0 {
		t.thread.Call(syscall.SYS_PRCTL, syscall.PR_SET_TSC, syscall.PR_TSC_SIGSEGV) // each processor can do this
	}
	if more&x86.TrapCPUID != 0 {
		t.thread.Call(syscall.SYS_ARCH_PRCTL, _ARCH_SET_CPUID, 0)
	}
}

// realProcessor returns a name for the real processor if the thread can still see it, and "" if cpuid traps.
func (t *Thread) realProcessor() string {
	if runs, _ := t.thread.Call(syscall.SYS_ARCH_PRCTL, _ARCH_GET_CPUID); runs == 0 {
		return ""
	}
	one, seven := x86.Real(1, 0), x86.Real(7, 0) // the other registers tell cores apart
	return fmt.Sprintf("%x-%x-%x-%x-%x", one[0], one[2], one[3], seven[1], seven[2])
}

// emulate reports false if the instruction has no trap of ours.
func (t *Thread) emulate(stop stub.Stop) bool {
	if stop.Signal != syscall.SIGSEGV || stop.Code != process.FromKernel {
		return false
	}
	const perNanosecond = 2 // the counter's rate
	const arithmetic = _X86_EFLAGS_CF | _X86_EFLAGS_PF | _X86_EFLAGS_AF | _X86_EFLAGS_ZF | _X86_EFLAGS_SF |
		_X86_EFLAGS_OF
	r := t.thread.Registers()
	code := make([]byte, x86.Longest)
	if t.thread.Read(r.IP, code) != nil { // it may be near the end of the mapping
		code = code[:min(x86.Longest, pageSize-r.IP%pageSize)]
		_ = t.thread.Read(r.IP, code) // zeros are no such instruction
	}
	in := x86.DecodeHalted(code)
	if own := x86.Decode(code); own.Op == x86.CPUID || own.Op == x86.RDTSC || own.Op == x86.RDTSCP {
		in = own // the processor has trapped it
	}
	switch in.Op {
	case x86.None:
		return false
	case x86.CPUID:
		got := processor.CPUID(uint32(r.AX), uint32(r.CX))
		r.AX, r.BX, r.CX, r.DX = uint64(got[0]), uint64(got[1]), uint64(got[2]), uint64(got[3])
	case x86.RDTSC, x86.RDTSCP:
		cycles := perNanosecond * uint64(t.readCounter(r))
		if r.AX, r.DX = cycles&(1<<32-1), cycles>>32; in.Op == x86.RDTSCP {
			r.CX = uint64(t.cpu())
		}
	case x86.RDPID:
		*r.Numbered(in.Register) = uint64(t.cpu())
	case x86.RDRAND:
		to, kept := r.Numbered(in.Register), uint64(0)
		if in.Bits == 16 {
			kept = *to &^ 0xffff
		}
		*to, r.Flags = kept|rand.Uint64()>>(64-in.Bits), r.Flags&^arithmetic|_X86_EFLAGS_CF
	}
	r.IP += uint64(in.Size)
	if in.Op != x86.RDTSC && in.Op != x86.RDTSCP {
		t.noteInstruction(in.Op == x86.PAUSE)
	}
	return true
}
