//go:build linux && (amd64 || arm64)

package stub

import "syscall"

// filterFlags ask for a listener, and keep the processor's speculation on. With the last, only a fatal
// signal ends a wait for an answer: so a process that somebody stops does not make its call twice.
//
//lint:ignore U1000 The code in assembly uses it.
const filterFlags = _SECCOMP_FILTER_FLAG_NEW_LISTENER | _SECCOMP_FILTER_FLAG_SPEC_ALLOW |
	_SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV

// frequent are the calls that notify at once, which takes half as long. The others raise SIGSYS, which
// outranks the errors of a container's filter. So this list has only calls that all containers allow.
var frequent = append([]uint32{
	syscall.SYS_READ, syscall.SYS_WRITE, syscall.SYS_RECVFROM, syscall.SYS_SENDTO,
	syscall.SYS_EPOLL_PWAIT, syscall.SYS_FUTEX, syscall.SYS_LSEEK, syscall.SYS_PREAD64, syscall.SYS_PWRITE64,
	syscall.SYS_FDATASYNC, syscall.SYS_FSYNC, syscall.SYS_OPENAT, syscall.SYS_CLOSE,
	syscall.SYS_FSTAT, syscall.SYS_READV, syscall.SYS_WRITEV, syscall.SYS_PWRITEV,
	syscall.SYS_RECVMSG, syscall.SYS_SENDMSG, syscall.SYS_PPOLL, syscall.SYS_PSELECT6,
	syscall.SYS_EPOLL_CTL, syscall.SYS_FCNTL, syscall.SYS_IOCTL, syscall.SYS_DUP, syscall.SYS_ACCEPT4,
	syscall.SYS_GETSOCKOPT, syscall.SYS_SETSOCKOPT, syscall.SYS_GETDENTS64, syscall.SYS_GETPID, syscall.SYS_GETTID,
	syscall.SYS_RT_SIGPROCMASK, syscall.SYS_RT_SIGACTION, syscall.SYS_KILL, syscall.SYS_SETITIMER,
	syscall.SYS_NANOSLEEP, syscall.SYS_CLOCK_NANOSLEEP, syscall.SYS_SCHED_YIELD, syscall.SYS_CLOCK_GETTIME,
	syscall.SYS_GETRUSAGE, syscall.SYS_SYNC_FILE_RANGE,
}, frequentHere...)

// filter returns the seccomp filter. No call of a program reaches Linux.
func filter() (f []syscall.SockFilter) {
	const number, arch, low, high = 0, 4, 8, 12 // in struct seccomp_data; the last two are the caller's address
	add := func(code uint16, k uint32, otherwise uint8) {
		f = append(f, syscall.SockFilter{Code: code, K: k, Jf: otherwise})
	}
	load := func(field uint32) { add(syscall.BPF_LD|syscall.BPF_W|syscall.BPF_ABS, field, 0) }
	skipUnless := func(value uint32, count uint8) { add(syscall.BPF_JMP|syscall.BPF_JEQ|syscall.BPF_K, value, count) }
	answer := func(action uint32) { add(syscall.BPF_RET|syscall.BPF_K, action, 0) }

	load(high)
	skipUnless(Base>>32, 7)
	load(low)
	add(syscall.BPF_ALU|syscall.BPF_AND|syscall.BPF_K, ^uint32(pageSize-1), 0)
	skipUnless(Base&(1<<32-1), 4)
	load(number)
	skipUnless(ask, 1)
	answer(_SECCOMP_RET_USER_NOTIF)
	answer(_SECCOMP_RET_ALLOW)

	load(arch) // a program can also make the calls of other architectures
	skipUnless(auditArch, uint8(1+2*len(frequent)))
	load(number)
	for _, call := range frequent {
		skipUnless(call, 1)
		answer(_SECCOMP_RET_USER_NOTIF)
	}
	answer(_SECCOMP_RET_TRAP)
	return f
}
