//go:build linux

package syscalls

import "syscall"

const (
	architecture      = "aarch64"
	largeFile         = 0x20000 // O_LARGEFILE
	sysSyncfs         = 267
	sysFstatat        = syscall.SYS_FSTATAT
	sysPpoll          = syscall.SYS_PPOLL
	sysPrlimit        = syscall.SYS_PRLIMIT64
	sysRecvmmsg       = 243
	sysSendmmsg       = 269
	sysGetcpu         = 168
	sysRenameat2      = 276
	sysGetrandom      = 278
	sysMemfdCreate    = 279
	sysMembarrier     = 283
	sysCopyFileRange  = 285
	sysPreadv2        = 286
	sysPwritev2       = 287
	sysStatx          = 291
	sysEventfd2       = 19
	sysTimerfdCreate  = 85
	sysTimerfdSettime = 86
	sysTimerfdGettime = 87
)
