//go:build linux

package goproc

import (
	"bytes"
	"encoding/binary"
	"syscall"
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

// Package golang.org/x/sys/unix passes package syscall by where a call can't fail: Getpid, Getuid,
// Exit and others have system call instructions of their own. Those two functions get a jump to
// answerRaw, so that a node's programs do not reach the real machine, nor end the test. Terrella's linker leaves
// no use of them, so this matters only to a toolchain without it, as with TERRELLA_VARIABLES=shared.
func init() {
	entries := patched.Func("runtime.simEntries", func(string) []uintptr { return nil })
	for _, name := range []string{"RawSyscallNoError", "SyscallNoError"} {
		for _, at := range entries("golang.org/x/sys/unix." + name) {
			code := unsafe.Slice((*byte)(address(at)), 64)
			if bytes.Contains(code, []byte{0x0f, 0x05}) { // SYSCALL: this is no wrapper
				redirect(at, answerRawEntry())
			}
		}
	}
}

// redirect writes a jump to where a function begins.
func redirect(at, to uintptr) {
	jump := []byte{0x49, 0xbb, 0, 0, 0, 0, 0, 0, 0, 0, 0x41, 0xff, 0xe3} // MOVQ $to, R11; JMP R11
	binary.LittleEndian.PutUint64(jump[2:], uint64(to))
	const page = 4096
	start := at &^ (page - 1)
	pages := unsafe.Slice((*byte)(address(start)), (at+uintptr(len(jump))-start+page-1)&^(page-1))
	if syscall.Mprotect(pages, syscall.PROT_READ|syscall.PROT_WRITE|syscall.PROT_EXEC) != nil {
		return // the system forbids it, and the functions stay as they are
	}
	copy(unsafe.Slice((*byte)(address(at)), len(jump)), jump)
	syscall.Mprotect(pages, syscall.PROT_READ|syscall.PROT_EXEC)
}

func answerRawEntry() uintptr

// answerRaw does what the functions did, by way of package syscall.
func answerRaw(trap, a1, a2, a3 uintptr) (r1, r2 uintptr) {
	r1, r2, _ = syscall.RawSyscall6(trap, a1, a2, a3, 0, 0, 0)
	return r1, r2
}
