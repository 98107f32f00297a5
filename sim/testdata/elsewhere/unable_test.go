//go:build linux

package elsewhere_test

import (
	"context"
	"os/exec"
	"runtime"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

func TestUnableToFind(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.Exec("a", "no-such-program")
		time.Sleep(time.Second)
	})
}

// forbidSeccomp makes the process like one under an emulator, where the system call seccomp is missing.
func forbidSeccomp(t *testing.T) {
	const seccomp, noNewPrivileges, setFilter, allThreads, allow, fail = 317, 38, 1, 1, 0x7fff0000, 0x00050000
	filter := []syscall.SockFilter{
		{Code: syscall.BPF_LD | syscall.BPF_W | syscall.BPF_ABS},
		{Code: syscall.BPF_JMP | syscall.BPF_JEQ | syscall.BPF_K, K: seccomp, Jf: 1},
		{Code: syscall.BPF_RET | syscall.BPF_K, K: fail | uint32(syscall.ENOSYS)},
		{Code: syscall.BPF_RET | syscall.BPF_K, K: allow},
	}
	program := syscall.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	syscall.RawSyscall(syscall.SYS_PRCTL, noNewPrivileges, 1, 0)
	if _, _, errno := syscall.RawSyscall(seccomp, setFilter, allThreads, uintptr(unsafe.Pointer(&program))); errno != 0 {
		t.Fatal(errno)
	}
}

func TestUnableToExec(t *testing.T) {
	forbidSeccomp(t)
	sim.Test(t, func(w *sim.World) {
		w.Exec("a", "true")
		time.Sleep(time.Second)
	})
}

func TestUnableToStartAChild(t *testing.T) {
	forbidSeccomp(t)
	sim.Test(t, func(w *sim.World) {
		w.Node("a", func(context.Context, *sim.Node) error { return exec.Command("true").Run() })
		time.Sleep(time.Second)
	})
}

func TestUnableToServe(t *testing.T) {
	forbidSeccomp(t)
	sim.Test(t, func(w *sim.World) { services.Postgres(w, "db") })
}
