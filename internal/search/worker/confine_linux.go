package worker

import (
	"os"
	"runtime"
	"syscall"
	"unsafe"
)

// Confines reports whether [Program.Confined] works here.
func Confines(dir string) bool { return confined(dir, func() error { return nil }) == nil }

// confined calls start on a thread of its own: what that starts can write, make and remove files only
// below a folder. It fails if the kernel can't see to that. See landlock(7).
func confined(dir string, start func() error) error {
	result := make(chan error, 1)
	go func() {
		runtime.LockOSThread() // and never unlock it: the thread ends with the goroutine
		err := confine(dir)
		if err == nil {
			err = start()
		}
		result <- err
	}()
	return <-result
}

const (
	landlockCreate   = 444 // numbers of system calls, on all processors
	landlockAdd      = 445
	landlockRestrict = 446

	landlockBeneath = 1 // kind of rule
	noNewPrivileges = 38

	// Rights of version 1: to write to files, and to remove and make them.
	landlockWrites = 1<<1 | 1<<4 | 1<<5 | 1<<6 | 1<<7 | 1<<8 | 1<<9 | 1<<10 | 1<<11 | 1<<12
)

// confine keeps the current thread, and all that it starts, from writing outside of a folder.
func confine(dir string) error {
	rights := uint64(landlockWrites)
	rules, _, errno := syscall.Syscall(landlockCreate, uintptr(unsafe.Pointer(&rights)), unsafe.Sizeof(rights), 0)
	if errno != 0 {
		return os.NewSyscallError("landlock_create_ruleset", errno)
	}
	defer syscall.Close(int(rules))
	for _, name := range []string{dir, os.DevNull} {
		f, err := os.Open(name)
		if err != nil {
			return err
		}
		defer f.Close()
		var rule struct {
			allowed uint64
			parent  int32
		}
		rule.allowed, rule.parent = rights, int32(f.Fd())
		if name == os.DevNull {
			rule.allowed = 1 << 1 // it is no folder
		}
		if _, _, errno := syscall.Syscall6(landlockAdd, rules, landlockBeneath, uintptr(unsafe.Pointer(&rule)), 0, 0, 0); errno != 0 {
			return os.NewSyscallError("landlock_add_rule", errno)
		}
	}
	if _, _, errno := syscall.RawSyscall6(syscall.SYS_PRCTL, noNewPrivileges, 1, 0, 0, 0, 0); errno != 0 {
		return os.NewSyscallError("prctl", errno)
	}
	if _, _, errno := syscall.RawSyscall(landlockRestrict, rules, 0, 0); errno != 0 {
		return os.NewSyscallError("landlock_restrict_self", errno)
	}
	return nil
}
