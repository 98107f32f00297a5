//go:build ignore && linux

package syscall

import "unsafe"

// The linker gives a program these functions in place of some that make system calls by instructions of
// their own. See bypasses.go of the toolchain. Their directives make them callable from assembly, too.

//go:linkname simBypassSyscall
//go:nosplit
func simBypassSyscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr) {
	r1, r2, errno := Syscall(trap, a1, a2, a3)
	if errno != 0 {
		r1 = -uintptr(errno) // as the kernel returns it
	}
	return r1, r2
}

//go:linkname simBypassRawSyscall
//go:nosplit
func simBypassRawSyscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr) {
	r1, r2, errno := RawSyscall6(trap, a1, a2, a3, 0, 0, 0)
	if errno != 0 {
		r1 = -uintptr(errno)
	}
	return r1, r2
}

//go:linkname simBypassGettimeofday
func simBypassGettimeofday(tv *Timeval) Errno {
	errno, _ := Gettimeofday(tv).(Errno)
	return errno
}

//go:linkname simBypassEnvs
func simBypassEnvs() []string {
	if runtime_simHosted() {
		return simEnviron()
	}
	return runtime_envs()
}

// simSetIDs changes the user or the group of a simulated process. For a real one, package syscall has each
// thread make the call, by a way that bypasses RawSyscall.
func simSetIDs(trap uintptr, a, b, c int) error {
	if _, _, e := RawSyscall(trap, uintptr(a), uintptr(b), uintptr(c)); e != 0 {
		return e
	}
	return nil
}

func simSetgroups(gids []int) error {
	list := make([]_Gid_t, len(gids)+1)
	for i, gid := range gids {
		list[i] = _Gid_t(gid)
	}
	if _, _, e := RawSyscall(_SYS_setgroups, uintptr(len(gids)), uintptr(unsafe.Pointer(&list[0])), 0); e != 0 {
		return e
	}
	return nil
}
