//go:build linux

package system

import (
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
)

func init() {
	areas = append(areas, areas[0])
	last := &areas[len(areas)-1]
	last.name, last.programs = "flags", []program{
		acceptWithoutDescriptors, closeRangeOnExec, fileIoctls, nameOfTheProcess, watchOnce, spliceAtOffset,
		protectReadOnlyFile, devicesHaveNoOffset,
	}
}

// A connection waits in the queue until the server has a descriptor for it.
func acceptWithoutDescriptors(out io.Writer) {
	address := &unix.SockaddrUnix{Name: "socket"}
	server := must(unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_NONBLOCK, 0))
	client := must(unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM, 0))
	check(unix.Bind(server, address))
	check(unix.Listen(server, 1))
	check(unix.Connect(client, address))
	check(unix.Setrlimit(unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: 32, Max: 32}))
	last := -1
	for fd, err := unix.Dup(client); err == nil; fd, err = unix.Dup(client) {
		last = fd
	}
	_, _, err := unix.Accept(server)
	report(out, "accept", err)
	unix.Close(last)
	_, _, err = unix.Accept(server)
	report(out, "accept again", err)
}

func closeRangeOnExec(out io.Writer) {
	fd := must(unix.Open(".", unix.O_RDONLY, 0))
	if err := unix.CloseRange(uint(fd), uint(fd), unix.CLOSE_RANGE_CLOEXEC); err != nil && place == "machine" {
		unix.CloseOnExec(fd) // the kernel is older than 5.11
	}
	flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0)
	report(out, fmt.Sprint("flags ", flags), err)
}

func fileIoctls(out io.Writer) {
	f := must(os.Create("file"))
	must(f.WriteString("hello"))
	must(f.Seek(2, io.SeekStart))
	left, err := unix.IoctlGetUint32(int(f.Fd()), unix.TIOCINQ)
	report(out, fmt.Sprint("left ", left), err)
	_, err = unix.IoctlGetTermios(int(f.Fd()), unix.TCGETS)
	report(out, "terminal", err)
}

func nameOfTheProcess(out io.Writer) {
	runtime.LockOSThread()
	name := []byte("a name of more than 15 bytes\x00")
	unix.Syscall(unix.SYS_PRCTL, unix.PR_SET_NAME, uintptr(unsafe.Pointer(&name[0])), 0)
	unix.Syscall(unix.SYS_PRCTL, unix.PR_GET_NAME, uintptr(unsafe.Pointer(&name[0])), 0)
	check(unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0))
	fmt.Fprintln(out, unix.ByteSliceToString(name), must(unix.PrctlRetInt(unix.PR_GET_DUMPABLE, 0, 0, 0, 0)))
}

func watchOnce(out io.Writer) {
	fd := must(unix.InotifyInit1(unix.IN_NONBLOCK))
	must(unix.InotifyAddWatch(fd, ".", unix.IN_CREATE|unix.IN_ONESHOT))
	check(os.Mkdir("a", 0o755))
	check(os.Mkdir("b", 0o755))
	b := make([]byte, 1000)
	for b = b[:must(unix.Read(fd, b))]; len(b) > 0; {
		e := (*unix.InotifyEvent)(unsafe.Pointer(&b[0]))
		fmt.Fprintf(out, "%#x\n", e.Mask)
		b = b[unix.SizeofInotifyEvent+e.Len:]
	}
}

func spliceAtOffset(out io.Writer) {
	check(os.WriteFile("file", []byte("......"), 0o644))
	fd, pipe, at := must(unix.Open("file", unix.O_RDWR, 0)), make([]int, 2), int64(2)
	check(unix.Pipe(pipe))
	must(unix.Write(pipe[1], []byte("xy")))
	_, err := unix.Splice(pipe[0], nil, fd, &at, 2, 0)
	report(out, fmt.Sprint(string(must(os.ReadFile("file"))), at), err)
}

func protectReadOnlyFile(out io.Writer) {
	check(os.WriteFile("file", []byte("x"), 0o644))
	m := must(unix.Mmap(must(unix.Open("file", unix.O_RDONLY, 0)), 0, 1, unix.PROT_READ, unix.MAP_SHARED))
	report(out, "mprotect", unix.Mprotect(m, unix.PROT_READ|unix.PROT_WRITE))
}

func devicesHaveNoOffset(out io.Writer) {
	f := must(os.OpenFile("/dev/zero", os.O_RDWR, 0))
	b := []byte{1}
	n, err := f.ReadAt(b, 100)
	report(out, fmt.Sprint(n, b, must(f.Seek(5, io.SeekStart))), err)
}

// What a machine can't do fails, and the log says what it was.
func TestFlagsAreRefusedByName(t *testing.T) {
	errorOf := func(_ int, err error) error { return err }
	for name, call := range map[string]func(fd int) error{
		"system call io_uring_setup (number 425": func(int) error {
			_, _, errno := unix.Syscall(unix.SYS_IO_URING_SETUP, 0, 0, 0)
			return errno
		},
		"system call getitimer (number": func(int) error { _, err := unix.Getitimer(unix.ItimerReal); return err },
		"system call openat2":           func(fd int) error { return errorOf(unix.Openat2(fd, ".", new(unix.OpenHow))) },
		"system call fsetxattr":         func(fd int) error { return unix.Fsetxattr(fd, "user.a", nil, 0) },

		"FALLOC_FL_COLLAPSE_RANGE": func(fd int) error {
			return unix.Fallocate(fd, unix.FALLOC_FL_COLLAPSE_RANGE, 0, 1)
		},
		"flag 0x40 of pwritev2": func(fd int) error { return errorOf(unix.Pwritev2(fd, nil, 0, unix.RWF_ATOMIC)) },
		"F_SETLEASE":            func(fd int) error { return errorOf(unix.FcntlInt(uintptr(fd), unix.F_SETLEASE, 0)) },
		"RENAME_WHITEOUT":       func(fd int) error { return unix.Renameat2(fd, "a", fd, "b", unix.RENAME_WHITEOUT) },
		"RLIMIT_AS":             func(int) error { return unix.Setrlimit(unix.RLIMIT_AS, new(unix.Rlimit)) },
		"option 22 of prctl":    func(int) error { return unix.Prctl(unix.PR_SET_SECCOMP, 0, 0, 0, 0) },
		"ioctl 0x40086602":      func(fd int) error { return unix.IoctlSetPointerInt(fd, unix.FS_IOC_SETFLAGS, 0) },
		"dup2 or dup3":          func(fd int) error { return unix.Dup3(fd, 10, 0) },
	} {
		got := watchedOnNode(t, func(out io.Writer) {
			fmt.Fprintln(out, "fails:", call(must(unix.Open("file", unix.O_CREAT|unix.O_RDWR, 0o644))) != nil)
		})[0]
		if !strings.HasPrefix(got, "fails: true\n") || !strings.Contains(got, name) {
			t.Errorf("%s:\n%s", name, got)
		}
	}
}
