//go:build linux

package stub

import (
	"debug/elf"
	"syscall"
	"unsafe"
)

const (
	// Machine is the architecture of the programs that run here.
	Machine   = elf.EM_AARCH64
	auditArch = 0xc00000b7 // AUDIT_ARCH_AARCH64
	highest   = 1 << 48    // where the addresses of a process end

	_SYS_PROCESS_VM_READV  = 270
	_SYS_PROCESS_VM_WRITEV = 271
	_SYS_MEMFD_CREATE      = 279
)

const vdsoVersion = "LINUX_2.6.39"

var vdsoNames = []string{"__kernel_clock_gettime", "__kernel_gettimeofday", "__kernel_rt_sigreturn"}

// Restorer is the address of __kernel_rt_sigreturn, to which a handler returns unless it names another.
const Restorer = VDSO + vdsoCodeAt + 2*mostCode

// frequentHere are the frequent calls that stand for those which only amd64 has.
var frequentHere = []uint32{syscall.SYS_FSTATAT, syscall.SYS_FACCESSAT, syscall.SYS_READLINKAT}

// Registers are those of a thread, as in struct sigcontext.
type Registers struct {
	Fault         uint64
	X             [31]uint64
	SP, IP, Flags uint64
	_             uint64
	// A list of records follows, of which Linux puts that of the vectors first. One of zeros ends it.
	Vectors Vectors
	more    [4096 - unsafe.Sizeof(Vectors{})]byte
}

// Vectors is a struct fpsimd_context.
type Vectors struct {
	magic, size     uint32
	Status, Control uint32
	V               [32][2]uint64
}

// ConditionFlags are the bits of Registers.Flags that a program sets. The others tell of the real machine.
const ConditionFlags = 0xf << 28

// Visible returns what a program may know of the registers.
func (r *Registers) Visible() Registers {
	return Registers{X: r.X, SP: r.SP, IP: r.IP, Flags: r.Flags & ConditionFlags, Vectors: r.Vectors}
}

// Restore takes that part from other registers.
func (r *Registers) Restore(from *Registers) {
	r.X, r.SP, r.IP, r.Flags = from.X, from.SP, from.IP, from.Flags&ConditionFlags
	r.Vectors.Status, r.Vectors.Control, r.Vectors.V = from.Vectors.Status, from.Vectors.Control, from.Vectors.V
}

// General has the general registers, with the stack pointer.
type General [32]uint64

// General returns a copy of them.
func (r *Registers) General() (all General) {
	all[copy(all[:], r.X[:])] = r.SP
	return all
}

func (r *Registers) arguments() (a [6]uintptr) {
	for i := range a {
		a[i] = uintptr(r.X[i])
	}
	return a
}

func (r *Registers) setResult(result uint64) { r.X[0] = result }

// Repeat has a thread make a system call again, from which it is about to return.
func (r *Registers) Repeat(_ uintptr, args [6]uintptr) {
	const instruction = 4
	r.X[0], r.IP = uint64(args[0]), r.IP-instruction
}

// hideInterruption has nothing to do, since no flag tells where a signal has arrived.
func (r *Registers) hideInterruption() {}

// A Frame is what Linux puts on a stack for the handler of a signal.
type Frame struct {
	Info Info
	// The rest is a ucontext_t.
	Kind, Link uint64
	Stack      Stack
	Mask       uint64
	_          [128]byte
	Registers
}

// ReturnOffset is where in a frame the stack pointer is at rt_sigreturn.
const ReturnOffset = uint64(0)

// reset gives all registers their first values.
func (f *Frame) reset() {
	const _FPSIMD_MAGIC = 0x46508001
	*f = Frame{Registers: Registers{Vectors: Vectors{magic: _FPSIMD_MAGIC, size: uint32(unsafe.Sizeof(Vectors{}))}}}
}

// moved is called for the copy of a frame. It drops the records of extensions that programs are not offered, since
// one of those holds an address.
func (f *Frame) moved(uintptr) { clear(f.more[:]) }

// usedVectors returns the bytes of the vector registers.
func (t *Thread) usedVectors() []byte {
	return (*[unsafe.Sizeof(Vectors{})]byte)(unsafe.Pointer(&t.Registers().Vectors))[:]
}

// forgetKeys turns pointer authentication off, since its random keys would show in return addresses. The call fails on
// a processor that lacks it.
func (t *Thread) forgetKeys() {
	const _PR_PAC_SET_ENABLED_KEYS, all = 60, 0xf
	t.Call(syscall.SYS_PRCTL, _PR_PAC_SET_ENABLED_KEYS, all, 0)
}

// CanStep says whether a thread can be stopped in a loop without a system call. Linux ignores the bit for stepping
// in a frame, and a trap between an exclusive load and its store would make the store fail for ever.
const CanStep = false

func (t *Thread) step(*writes) bool { return false }
