//go:build linux

package machine

import (
	"bytes"
	"syscall"
	"unsafe"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/patched"
)

// A call is a system call. It is declared again in package runtime.
type call struct {
	trap  uintptr
	args  [6]uintptr
	stack [6]unsafe.Pointer
}

func init() {
	*patched.Func("runtime.simAnswer", new(func(c *call) (r1, r2, errno uintptr))) = answer
}

// The runtime tells of these by numbers that no system call has. Keep in sync with package runtime.
const (
	exitCall = 1<<20 + iota // os.Exit
	cCall                   // a call of a C function
	pipeCall                // a write to standard output or error has met a broken pipe
)

func answer(c *call) (r1, r2, errno uintptr) {
	p := kernel.Process().(*Process)
	var f handler
	switch {
	case c.trap < uintptr(len(table)):
		f = table[c.trap]
	case c.trap == exitCall:
		f = exit
	case c.trap == cCall:
		p.refuse("calling a function written in C")
		return 0, 0, 0
	case c.trap == pipeCall:
		p.raise(syscall.SIGPIPE)
		return 0, 0, 0
	}
	if f == nil {
		p.refuse("system call " + callName(c.trap))
		return failed, 0, uintptr(syscall.ENOSYS)
	}
	r, err := f(p, c)
	if err == nil && r > 0 && c.trap < uintptr(len(moves)) && moves[c.trap] {
		kernel.Progress()
	}
	if err != nil {
		return failed, 0, uintptr(errnoOf(err))
	}
	return r, c.args[untouched], 0
}

// moves are the calls that move data. Others can be made again and again, to see whether something
// has changed.
var moves = [len(table)]bool{
	syscall.SYS_READ: true, syscall.SYS_READV: true, syscall.SYS_PREAD64: true, syscall.SYS_PREADV: true,
	syscall.SYS_WRITE: true, syscall.SYS_WRITEV: true, syscall.SYS_PWRITE64: true, syscall.SYS_PWRITEV: true,
	syscall.SYS_RECVFROM: true, syscall.SYS_RECVMSG: true, syscall.SYS_SENDTO: true, syscall.SYS_SENDMSG: true,
}

// failed is what system calls return with an error: -1.
const failed = ^uintptr(0)

func (c *call) int(i int) int { return int(int32(c.args[i])) }

func (c *call) pointer(i int) unsafe.Pointer {
	if c.stack[i] != nil {
		return c.stack[i]
	}
	return address(c.args[i])
}

// address returns the pointer that a number is. The memory belongs to the program, which keeps it.
func address(a uintptr) unsafe.Pointer { return *(*unsafe.Pointer)(unsafe.Pointer(&a)) }

// pointerTo returns where a slice lies.
func pointerTo(b []byte) unsafe.Pointer { return unsafe.Pointer(&b[0]) }

func (c *call) bytes(i int, size uintptr) []byte {
	if size == 0 {
		return nil
	}
	return unsafe.Slice((*byte)(c.pointer(i)), size)
}

func (c *call) text(i int) string { return text(c.pointer(i)) }

func text(p unsafe.Pointer) string {
	if p == nil {
		return ""
	}
	n := 0
	for *(*byte)(unsafe.Add(p, n)) != 0 {
		n++
	}
	return string(unsafe.Slice((*byte)(p), n))
}

// as returns an argument that is the address of a T, nil for none.
func as[T any](c *call, i int) *T { return (*T)(c.pointer(i)) }

// A vector is what readv, writev, sendmsg and recvmsg get: several pieces of memory.
type vector []syscall.Iovec

func (c *call) vector(i int, n uintptr) vector {
	if n == 0 {
		return nil
	}
	return unsafe.Slice((*syscall.Iovec)(c.pointer(i)), n)
}

func (v vector) piece(i int) []byte {
	if v[i].Len == 0 {
		return nil
	}
	return unsafe.Slice(v[i].Base, v[i].Len)
}

func (v vector) size() (size int) {
	for i := range v {
		size += int(v[i].Len)
	}
	return size
}

func (v vector) join() []byte {
	all := make([][]byte, len(v))
	for i := range v {
		all[i] = v.piece(i)
	}
	return bytes.Join(all, nil)
}

func (v vector) spread(data []byte) {
	for i := range v {
		data = data[copy(v.piece(i), data):]
	}
}

// set stores a number in a field whose type differs between architectures.
func set[T ~int8 | ~uint8 | ~int16 | ~uint16 | ~int32 | ~uint32 | ~int64 | ~uint64](to *T, n int64) {
	*to = T(n)
}
