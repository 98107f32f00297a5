//go:build linux

package syscalls

import (
	"syscall"
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/memory"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/socket"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A Call is a system call. Its arguments may lie in the stack of a goroutine, so nothing on the heap may
// point to it.
type Call struct {
	Trap uintptr
	Args [6]uintptr
	// Stack has those arguments again that point into the stack of a goroutine.
	Stack  [6]unsafe.Pointer
	Memory memory.Memory

	fault error // see must
}

// A Task is a process, with all that its system calls act on.
type Task struct {
	*process.Process
	Machine *machine.Machine
	net     *socket.Stack
}

// NewTask returns the first process of a new life of a machine.
func NewTask(m *machine.Machine) *Task {
	p := m.NewProcess()
	return &Task{Process: p, Machine: m, net: &socket.Stack{Machine: m}}
}

// NewChild returns a child without descriptors.
func (p *Task) NewChild(pid int) *Task {
	return &Task{Process: p.Process.NewChild(pid), Machine: p.Machine, net: p.net}
}

// Answer answers a system call. It may wait as any goroutine does, and it may end the process.
func (p *Task) Answer(c *Call) (r uintptr, errno syscall.Errno) {
	if c.Trap >= uintptr(len(table)) || table[c.Trap] == nil {
		p.Machine.Refuse("system call " + callName(c.Trap))
		return 0, syscall.ENOSYS
	}
	defer func() {
		if c.fault != nil {
			_ = recover()
			r, errno = 0, vfs.Errno(c.fault)
		}
	}()
	r, err := table[c.Trap](p, c)
	p.Machine.EndCall()
	if err != nil {
		return 0, vfs.Errno(err)
	}
	if r > 0 && moves[c.Trap] {
		kernel.Progress()
	}
	return r, 0
}

// moves are the calls that move data. Others can be made again and again, to see whether something
// has changed.
var moves = [len(table)]bool{
	syscall.SYS_READ: true, syscall.SYS_READV: true, syscall.SYS_PREAD64: true, syscall.SYS_PREADV: true,
	syscall.SYS_WRITE: true, syscall.SYS_WRITEV: true, syscall.SYS_PWRITE64: true, syscall.SYS_PWRITEV: true,
	syscall.SYS_RECVFROM: true, syscall.SYS_RECVMSG: true, syscall.SYS_SENDTO: true, syscall.SYS_SENDMSG: true,
}
