//go:build linux && (amd64 || arm64)

package stub

import (
	"bytes"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"unsafe"
)

const filteredVariable = "STUB_TEST_IS_FILTERED"

// refusing runs a test in a process of its own, in which a seccomp filter refuses some calls as a container's does.
func refusing(t *testing.T, traps []uint32, test func(*testing.T)) {
	if os.Getenv(filteredVariable) != "" {
		installFilter(t, traps)
		test(t)
		return
	}
	start(t) // it skips the test on a system that runs no real programs anyway
	cmd := exec.Command(os.Args[0], "-test.run=^"+strings.ReplaceAll(t.Name(), "/", "$/^")+"$", "-test.v")
	cmd.Env = append(cmd.Environ(), filteredVariable+"=1")
	if out, err := cmd.CombinedOutput(); err != nil || !bytes.Contains(out, []byte("--- PASS: "+t.Name())) {
		t.Errorf("under the filter: %v\n%s", err, out)
	}
}

// installFilter lets some calls fail with EPERM, for the calling goroutine and the processes that it starts.
func installFilter(t *testing.T, traps []uint32) {
	const _PR_SET_NO_NEW_PRIVS, _SECCOMP_MODE_FILTER, _SECCOMP_RET_ERRNO = 38, 2, 0x50000
	filter := []syscall.SockFilter{{Code: syscall.BPF_LD | syscall.BPF_W | syscall.BPF_ABS}} // the number of the call
	for _, trap := range traps {
		filter = append(filter,
			syscall.SockFilter{Code: syscall.BPF_JMP | syscall.BPF_JEQ | syscall.BPF_K, K: trap, Jf: 1},
			syscall.SockFilter{Code: syscall.BPF_RET | syscall.BPF_K, K: _SECCOMP_RET_ERRNO | uint32(syscall.EPERM)})
	}
	filter = append(filter, syscall.SockFilter{Code: syscall.BPF_RET | syscall.BPF_K, K: _SECCOMP_RET_ALLOW})
	program := syscall.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	runtime.LockOSThread()
	_, _, errno := syscall.RawSyscall6(syscall.SYS_PRCTL, _PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0, 0)
	if errno == 0 {
		_, _, errno = syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_SECCOMP, _SECCOMP_MODE_FILTER,
			uintptr(unsafe.Pointer(&program)))
	}
	if errno != 0 {
		t.Fatal(errno)
	}
}

// eitherWay runs a test with the direct way to memory, and where one or both of its calls are refused.
func eitherWay(t *testing.T, test func(*testing.T, *Keeper)) {
	t.Run("unfiltered", func(t *testing.T) { test(t, start(t)) })
	for name, traps := range map[string][]uint32{
		"as_in_Docker": {_SYS_PROCESS_VM_READV, _SYS_PROCESS_VM_WRITEV},
		"only_reading": {_SYS_PROCESS_VM_WRITEV},
	} {
		t.Run(name, func(t *testing.T) {
			refusing(t, traps, func(t *testing.T) {
				k, err := Start()
				if err != nil {
					t.Fatal(err)
				}
				defer k.Close()
				test(t, k)
			})
		})
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

const (
	readWrite = syscall.PROT_READ | syscall.PROT_WRITE
	firstPage = 1 << 20
	nextPage  = firstPage + pageSize
)

// withTwoPages returns the thread of a new process that may write at firstPage and at nextPage.
func withTwoPages(k *Keeper) *Thread {
	const flags = syscall.MAP_ANON | syscall.MAP_PRIVATE | syscall.MAP_FIXED
	thread := must(k.Spawn())
	must(thread.Map([6]uintptr{firstPage, 2 * pageSize, readWrite, flags, ^uintptr(0)}))
	return thread
}

func wantMemory(t *testing.T, thread *Thread, at uint64, want string) {
	t.Helper()
	got := make([]byte, len(want))
	if err := thread.Read(at, got); err != nil || string(got) != want {
		t.Errorf("the memory at %#x has %q, with the error %v; want %q", at, got, err, want)
	}
}

func TestProtectionOfMemoryHolds(t *testing.T) {
	eitherWay(t, func(t *testing.T, k *Keeper) {
		thread := withTwoPages(k)
		const border = nextPage - 2
		for _, step := range []struct {
			name              string
			trap, protection  uintptr
			readErr, writeErr error
		}{
			{"writable", syscall.SYS_MPROTECT, readWrite, nil, nil},
			{"constant", syscall.SYS_MPROTECT, syscall.PROT_READ, nil, syscall.EFAULT},
			{"a guard", syscall.SYS_MPROTECT, syscall.PROT_NONE, syscall.EFAULT, syscall.EFAULT},
			{"executable", syscall.SYS_MPROTECT, readWrite | syscall.PROT_EXEC, nil, nil},
			{"unmapped", syscall.SYS_MUNMAP, 0, syscall.EFAULT, syscall.EFAULT},
		} {
			must(thread.Call(step.trap, nextPage, pageSize, step.protection))
			readErr, writeErr := thread.Read(border, make([]byte, 4)), thread.Write(border, []byte(step.name)[:4])
			if readErr != step.readErr || writeErr != step.writeErr {
				t.Errorf("where the next page is %s, reading returns %v and writing %v", step.name, readErr, writeErr)
			}
			wantMemory(t, thread, border, step.name[:2])
			if step.name == "constant" {
				wantMemory(t, thread, nextPage, "it")
			}
		}
		if err := thread.Read(1<<63, make([]byte, 1)); err != syscall.EFAULT {
			t.Errorf("reading the kernel's memory returns %v", err)
		}
	})
}

func TestEachProcessHasItsMemory(t *testing.T) {
	eitherWay(t, func(t *testing.T, k *Keeper) {
		parent := withTwoPages(k)
		forked, borrower := must(parent.Clone(0, 0)), must(parent.Clone(syscall.CLONE_VM, 0))
		parent.Write(firstPage, []byte("old"))
		forked.Write(firstPage, []byte("new"))
		wantMemory(t, forked, firstPage, "new")
		wantMemory(t, borrower, firstPage, "old")

		must(borrower.Call(syscall.SYS_MPROTECT, firstPage, pageSize, syscall.PROT_READ))
		if parent.Write(firstPage, []byte("x")) == nil || forked.Write(firstPage, []byte("x")) != nil {
			t.Error("a protection has to reach the process that shares the memory, and no other")
		}
	})
}

func TestBranchHasTheMemoryOfTheCopy(t *testing.T) {
	eitherWay(t, func(t *testing.T, k *Keeper) {
		thread := withTwoPages(k)
		thread.Write(firstPage, []byte("old"))
		original := thread.process.pid
		s := must(Freeze())
		if err := s.Copy(); err != nil {
			t.Fatal(err)
		}
		if err := s.UseCopies(); err != nil {
			t.Fatal(err)
		}
		thread.Write(firstPage, []byte("new"))
		wantMemory(t, thread, firstPage, "new")
		wantMemory(t, &Thread{keeper: k, process: &process{pid: original}, tid: original}, firstPage, "old")
		syscall.Kill(original, syscall.SIGKILL)
		k.inherited = false // this process is no branch, so it has to end the keeper itself
	})
}

func TestRefusalNamesTheFilter(t *testing.T) {
	refusing(t, []uint32{_SYS_PROCESS_VM_READV, syscall.SYS_PWRITE64}, func(t *testing.T) {
		if err := Probe(); err == nil || !strings.Contains(err.Error(), "seccomp profile") {
			t.Errorf("with no way to memory, the error is %v", err)
		}
	})
}

func FuzzParseMaps(f *testing.F) {
	const maps = "1000-3000 rw-p 0 00:00 0\n3000-4000 r--p 0 00:00 0 /a-b c\n5000-6000 rw-p 0 00:00 0\n"
	all := parseMaps([]byte(maps))
	if r, w := allowedFrom(all, reading, 0x1800), allowedFrom(all, writing, 0x1800); r != 0x2800 || w != 0x1800 {
		f.Errorf("%#x bytes may be read, and %#x written", r, w)
	}
	f.Add(maps)
	f.Fuzz(func(t *testing.T, text string) { allowedFrom(parseMaps([]byte(text)), reading, 0x1800) })
}
