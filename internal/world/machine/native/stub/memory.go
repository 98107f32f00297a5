//go:build linux && (amd64 || arm64)

package stub

import (
	"errors"
	"fmt"
	"syscall"
	"unsafe"
)

// An access is a way to touch memory.
type access uint8

const (
	reading access = iota
	writing
)

// Read reads the memory of the thread's process. It fails wherever the process itself could not read.
func (t *Thread) Read(at uint64, b []byte) error { return t.reach(reading, at, b) }

// Write writes the memory of the thread's process. It fails wherever the process itself could not write.
func (t *Thread) Write(at uint64, b []byte) error { return t.reach(writing, at, b) }

func (t *Thread) reach(a access, at uint64, b []byte) error {
	if len(b) > 0 && (t.Gone() || t.copy(a, at, b) != nil) {
		return syscall.EFAULT
	}
	return nil
}

// copy is reach with the error of Linux. There has to be at least one byte.
func (t *Thread) copy(a access, at uint64, b []byte) error {
	if file := t.keeper.memoryFile; file != nil {
		return file.copy(t, a, at, b)
	}
	return copyDirectly(t.tid, a, at, b)
}

// copyDirectly is the fastest way to another process's memory; see process_vm_readv(2).
func copyDirectly(tid int, a access, at uint64, b []byte) error {
	trap := uintptr(_SYS_PROCESS_VM_READV)
	if a == writing {
		trap = _SYS_PROCESS_VM_WRITEV
	}
	here, there := syscall.Iovec{Base: &b[0], Len: uint64(len(b))}, [2]uint64{at, uint64(len(b))}
	n, _, errno := syscall.RawSyscall6(trap, uintptr(tid),
		uintptr(unsafe.Pointer(&here)), 1, uintptr(unsafe.Pointer(&there)), 1, 0)
	switch {
	case errno != 0:
		return errno
	case int(n) != len(b):
		return syscall.EFAULT
	}
	return nil
}

// chooseWayToMemory finds out how the memory of the keeper's processes can be reached.
func (k *Keeper) chooseWayToMemory() error {
	direct := k.tryMemory()
	if direct == nil {
		return nil
	}
	k.memoryFile = new(memoryFile)
	byFile := k.tryMemory()
	switch {
	case byFile == nil:
		return nil
	case isDirectCopyFiltered():
		return fmt.Errorf("a seccomp profile refuses process_vm_readv or process_vm_writev (%w), and /proc/PID/mem "+
			"can't be used instead (%w); allow both calls, as Docker's default profile does today", direct, byFile)
	}
	return fmt.Errorf("it keeps a process from the memory of its own children (%w); the setting "+
		"kernel.yama.ptrace_scope must be 0 or 1, and AppArmor or SELinux must allow ptrace", direct)
}

// tryMemory reads a byte of the keeper's process, and writes it back.
func (k *Keeper) tryMemory() error {
	at, b := uint64(remote(k.shared, &k.shared.signals)), make([]byte, 1)
	if err := k.self.copy(reading, at, b); err != nil {
		return err
	}
	return k.self.copy(writing, at, b)
}

// isDirectCopyFiltered reports whether the calls of copyDirectly are refused as such. No security module keeps a
// process from its own memory, so only a filter can answer anything but that the address 0 is bad.
func isDirectCopyFiltered() bool {
	for _, a := range []access{reading, writing} {
		if !errors.Is(copyDirectly(syscall.Getpid(), a, 0, make([]byte, 1)), syscall.EFAULT) {
			return true
		}
	}
	return false
}
