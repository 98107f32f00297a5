//go:build linux && (amd64 || arm64)

package stub

import (
	"syscall"
	"unsafe"
)

// Base is where the stub begins in each process. A program has the addresses below it.
const Base = 0x6fff_0000_0000

// The stub's file has a page of code, a page that is the vDSO, and then the shared memory.
const (
	pageSize = 4096
	bootAt   = Base + 0x200
	agentAt  = Base + 0x400
	// VDSO is the address of the library through which programs read clocks.
	VDSO     = Base + pageSize
	sharedAt = Base + 2*pageSize

	slotSize   = 32 << 10 // the shared memory has a header of this size, and a slot for each thread
	maxSlots   = 4096
	sharedSize = maxSlots * slotSize
)

// The descriptors of the stub.
const (
	fileFD   = 3 // its own file
	socketFD = 4 // for the listener of the filter
	lentFD   = 0 // what the supervisor wants mapped
)

// ask is the call by which the agent asks. It is a real one, since a container's filter would refuse another.
const ask = syscall.SYS_GETPPID

// poke gets a thread into the agent. It is not SIGSYS, which Linux would merge with that of a call.
const poke = syscall.SIGUSR1

// A Clock is what the vDSO shows.
type Clock struct {
	Now     int64     // nanoseconds; each reading adds Step
	Step    int64     // 0 lets the clock stand still
	Left    int64     // readings, until one calls sched_yield first
	Shown   uint64    // has a bit for each clock that needs no system call
	Offsets [16]int64 // of each clock from Now
}

// Step is how many nanoseconds a reading of the clock usually takes.
const Step = 100

// A command is a system call for the agent.
type command struct {
	trap  uintptr
	args  [6]uintptr
	stack uintptr // rt_sigreturn finds its frame there
}

// A header is the beginning of the shared memory. It has the clock, and what the agent's calls point to.
type header struct {
	clock Clock

	// What the stub needs before there is an agent.
	failed  int64 // the error of a call, below 0
	program struct{ size, filter uint64 }
	message [7]uint64 // a struct msghdr
	vector  [2]uint64
	rights  rights
	filter  [256]syscall.SockFilter

	action  [4]uint64 // a struct sigaction
	signals uint64
	limit   syscall.Rlimit
	tick    syscall.Timespec
	status  syscall.WaitStatus
	exit    command // a thread may read it after another has got its slot

	setting    uintptr      //lint:ignore U1000 Only amd64 needs a call to read the settings of a thread.
	handedBack notification // in which a branch has left the keeper's process
}

// rights is a control message that passes one descriptor.
type rights struct {
	size        uint64
	level, kind int32
	fd          int32
}

// A slot belongs to one thread.
type slot struct {
	command command
	stack   [slotSize - unsafe.Sizeof(command{})]byte
}

// shared is the memory that the supervisor and all processes have in common.
type shared struct {
	header
	_     [slotSize - unsafe.Sizeof(header{})]byte
	slots [maxSlots - 1]slot
}

// remote returns the address that processes have for a part of the shared memory.
func remote[T any](s *shared, part *T) uintptr {
	return sharedAt + uintptr(unsafe.Pointer(part)) - uintptr(unsafe.Pointer(s))
}

// A Stack is a stack_t.
type Stack struct{ Base, Flags, Size uint64 }

// Info is a siginfo_t.
type Info struct {
	Signal, Errno, Code, _ int32
	Fields                 [14]uint64
}

// Where the parts of a frame are that a handler gets.
const (
	ContextOffset = uint64(unsafe.Offsetof(Frame{}.Kind))
	InfoOffset    = uint64(unsafe.Offsetof(Frame{}.Info))
)
