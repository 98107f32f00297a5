//go:build linux

package goproc

import (
	"runtime"
	"syscall"
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/native"
	"github.com/terrella-go/terrella/internal/world/machine/syscalls"
)

// Hosted says that the system calls of programs are answered on this operating system.
const Hosted = true

// A Process is one life of a Go program on a machine. It is the process of a group of goroutines.
type Process struct {
	*syscalls.Task
	children *native.System                  // nil before the first
	host     func(machine.Exec) machine.Exit // nil unless its children can start guests

	placement placement

	ownMu turn.Lock
	own   map[unsafe.Pointer]any // see owned
}

// New returns a process whose goroutines the kernel starts.
func New(m *machine.Machine) *Process {
	return &Process{Task: syscalls.NewTask(m), own: make(map[unsafe.Pointer]any)}
}

// CloseFiles closes the descriptors of a process that has ended while its machine goes on.
func (p *Process) CloseFiles() { kernel.AsThread(nil, func() { p.Files.CloseAll(false) }) }

// Forget lets go of the variables of a process whose goroutines are about to be killed.
func (p *Process) Forget() {
	p.ownMu.Lock()
	defer p.ownMu.Unlock()
	clear(p.own)
}

func current() *Process {
	p, _ := kernel.Process().(*Process)
	return p
}

// A runtimeCall is a system call. It is declared again in package runtime.
type runtimeCall struct {
	trap  uintptr
	args  [6]uintptr
	stack [6]unsafe.Pointer
}

func init() {
	*patched.Func("runtime.simAnswer", new(func(c *runtimeCall) (r1, r2, errno uintptr))) = answerRuntime
	*patched.Func("runtime.simOwn", new(func(unsafe.Pointer, func() any) any)) = func(variable unsafe.Pointer, make func() any) any {
		p := current()
		if p == nil {
			return nil
		}
		return p.owned(variable, make)
	}
}

// The runtime tells of these by numbers that no system call has. Keep in sync with package runtime.
const (
	exitCall = 1<<20 + iota // os.Exit
	cCall                   // a call of a C function
	pipeCall                // a write to standard output or error has met a broken pipe
)

// failed is what system calls return with an error: -1.
const failed = ^uintptr(0)

func answerRuntime(from *runtimeCall) (r1, r2, errno uintptr) {
	p := kernel.Process().(*Process)
	c := syscalls.Call{Trap: from.trap, Args: from.args, Stack: from.stack, Memory: ownMemory{&p.placement}}
	switch c.Trap {
	case exitCall:
		c.Trap = syscall.SYS_EXIT_GROUP
	case cCall:
		p.Machine.Refuse("calling a function written in C")
		return 0, 0, 0
	case pipeCall:
		p.Raise(syscall.SIGPIPE)
		return 0, 0, 0
	}
	// The call has to stay in this stack. The compiler would move it to the heap if it saw where it goes.
	r, err := p.Answer((*syscalls.Call)(address(uintptr(unsafe.Pointer(&c)))))
	if err != 0 {
		if p.Machine.Failed != nil {
			p.Machine.NoteError(syscalls.Name(c.Trap), "", err)
		}
		return failed, 0, uintptr(err)
	}
	return r, c.Args[untouched()], 0
}

// untouched returns the argument that a system call leaves where its second result is read.
func untouched() int {
	if runtime.GOARCH == "amd64" {
		return 2
	}
	return 1
}

// owned returns what the process has of its own for a package-level variable of the standard library.
func (p *Process) owned(variable unsafe.Pointer, make func() any) any {
	p.ownMu.Lock()
	v, ok := p.own[variable]
	p.ownMu.Unlock()
	if !ok {
		v = make()
		p.ownMu.Lock()
		p.own[variable] = v
		p.ownMu.Unlock()
	}
	return v
}
