//go:build linux

package stub

import (
	"debug/elf"
	"encoding/binary"
	"syscall"
)

const (
	// Machine is the architecture of the programs that run here.
	Machine   = elf.EM_X86_64
	auditArch = 0xc000003e       // AUDIT_ARCH_X86_64
	highest   = 1<<47 - pageSize // where the addresses of a process end

	_SYS_PROCESS_VM_READV  = 310
	_SYS_PROCESS_VM_WRITEV = 311
	_SYS_MEMFD_CREATE      = 319
)

// The flags and segments of a thread.
const (
	_X86_EFLAGS_FIXED = 1 << 1
	_X86_EFLAGS_TF    = 1 << 8
	_X86_EFLAGS_IF    = 1 << 9
	_X86_EFLAGS_RF    = 1 << 16
	__USER_DS         = 0x2b
	__USER_CS         = 0x33
)

const vdsoVersion = "LINUX_2.6"

var vdsoNames = []string{"__vdso_clock_gettime", "__vdso_gettimeofday", "__vdso_time"}

// frequentHere are the frequent calls that not all architectures have.
var frequentHere = []uint32{
	syscall.SYS_EPOLL_WAIT, syscall.SYS_NEWFSTATAT, syscall.SYS_STAT, syscall.SYS_POLL, syscall.SYS_ACCESS,
	syscall.SYS_READLINK,
}

// Registers are those of a thread, as in struct sigcontext.
type Registers struct {
	R8, R9, R10, R11, R12, R13, R14, R15 uint64
	DI, SI, BP, BX, DX, AX, CX, SP       uint64
	IP, Flags                            uint64
	Segments                             [4]uint16
	Error, Trap, OldMask, Fault          uint64
	Vectors                              uint64 // the address of the state of x87, SSE and AVX; 0 for none
	_                                    [8]uint64
}

// Numbered returns a general register by the number that instructions have for it.
func (r *Registers) Numbered(n int) *uint64 {
	return [...]*uint64{
		&r.AX, &r.CX, &r.DX, &r.BX, &r.SP, &r.BP, &r.SI, &r.DI,
		&r.R8, &r.R9, &r.R10, &r.R11, &r.R12, &r.R13, &r.R14, &r.R15,
	}[n]
}

// General has the general registers, with the stack pointer.
type General [16]uint64

// General returns a copy of them.
func (r *Registers) General() (all General) {
	for i := range all {
		all[i] = *r.Numbered(i)
	}
	return all
}

func (r *Registers) arguments() [6]uintptr {
	return [6]uintptr{uintptr(r.DI), uintptr(r.SI), uintptr(r.DX), uintptr(r.R10), uintptr(r.R8), uintptr(r.R9)}
}

func (r *Registers) setResult(result uint64) { r.AX = result }

// Repeat has a thread make a system call again, from which it is about to return.
func (r *Registers) Repeat(trap uintptr, _ [6]uintptr) {
	const instruction = 2 // the size of SYSCALL
	r.AX, r.IP = uint64(trap), r.IP-instruction
}

// hideInterruption clears the flag that tells where a signal has arrived.
func (r *Registers) hideInterruption() { r.Flags &^= _X86_EFLAGS_RF }

// A Frame is what Linux puts on a stack for the handler of a signal.
type Frame struct {
	Return uint64
	// A ucontext_t reaches from here to Mask.
	Kind, Link uint64
	Stack      Stack
	Registers
	Mask uint64
	Info Info
}

// ReturnOffset is where in a frame the stack pointer is at rt_sigreturn.
const ReturnOffset = ContextOffset

// reset gives all registers their first values.
func (f *Frame) reset() {
	*f = Frame{Registers: Registers{
		Flags: _X86_EFLAGS_IF | _X86_EFLAGS_FIXED, Segments: [4]uint16{0: __USER_CS, 3: __USER_DS},
	}}
}

// moved is called for the copy of a frame that lies so many bytes further.
func (f *Frame) moved(by uintptr) {
	if f.Vectors != 0 {
		f.Vectors += uint64(by)
	}
}

// Vectors returns the state of x87, SSE and AVX in the format of XSAVE. It can be changed until the thread
// runs again. It is empty if the registers have their first values.
func (t *Thread) Vectors() []byte {
	if at := t.Registers().Vectors; at != 0 {
		return t.slot.stack[min(uintptr(at)-remote(t.keeper.shared, &t.slot.stack), uintptr(len(t.slot.stack))):]
	}
	return nil
}

// usedVectors returns the part of Vectors that the processor has written.
func (t *Thread) usedVectors() []byte {
	const sizeAt, legacy = 480, 512 // xstate_size, in struct _fpx_sw_bytes
	v := t.Vectors()
	if len(v) < legacy {
		return nil
	}
	return v[:min(max(int(binary.LittleEndian.Uint32(v[sizeAt:])), legacy), len(v))]
}

// forgetKeys has nothing to do, since this processor has no keys that Linux chooses at random.
func (t *Thread) forgetKeys() {}
