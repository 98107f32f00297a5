//go:build linux

package syscalls

import (
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

const (
	architecture      = "x86_64"
	largeFile         = 0x8000 // O_LARGEFILE
	sysSyncfs         = 306
	sysFstatat        = syscall.SYS_NEWFSTATAT
	sysPpoll          = syscall.SYS_PPOLL
	sysPrlimit        = syscall.SYS_PRLIMIT64
	sysRecvmmsg       = 299
	sysSendmmsg       = 307
	sysGetcpu         = 309
	sysRenameat2      = 316
	sysGetrandom      = 318
	sysMemfdCreate    = 319
	sysMembarrier     = 324
	sysCopyFileRange  = 326
	sysPreadv2        = 327
	sysPwritev2       = 328
	sysStatx          = 332
	sysEventfd2       = 290
	sysTimerfdCreate  = 283
	sysTimerfdSettime = 286
	sysTimerfdGettime = 287
)

// Only this processor has these calls, whose successors take a folder as well.
func init() {
	for trap, f := range map[int]handler{
		syscall.SYS_OPEN: func(p *Task, c *Call) (uintptr, error) {
			return p.openName(process.AtWorkingDir, c.text(0), c.int(1), uint32(c.Args[2]))
		},
		syscall.SYS_CREAT: func(p *Task, c *Call) (uintptr, error) {
			return p.openName(process.AtWorkingDir, c.text(0), syscall.O_CREAT|syscall.O_WRONLY|syscall.O_TRUNC, uint32(c.Args[1]))
		},
		syscall.SYS_STAT:     nameCall{}.then((*Task).statInto),
		syscall.SYS_LSTAT:    nameCall{link: true}.then((*Task).statInto),
		syscall.SYS_MKDIR:    creating(false, true, makeDir),
		syscall.SYS_UNLINK:   unlink(false, 0),
		syscall.SYS_RMDIR:    unlink(false, process.AtRemoveDir),
		syscall.SYS_MKNOD:    creating(false, false, makeNode),
		syscall.SYS_RENAME:   twoNames(false, false, rename),
		syscall.SYS_LINK:     twoNames(false, false, link),
		syscall.SYS_SYMLINK:  symlink(false),
		syscall.SYS_READLINK: readlink(false),
		syscall.SYS_CHMOD:    nameCall{}.then(chmod),
		syscall.SYS_CHOWN:    nameCall{}.then(chown),
		syscall.SYS_LCHOWN:   nameCall{link: true}.then(chown),
		syscall.SYS_ACCESS:   asRealUser(0, nameCall{}.then(access)),
		syscall.SYS_UTIME:    setCoarseTimes, syscall.SYS_UTIMES: setCoarseTimes, syscall.SYS_FUTIMESAT: setCoarseTimes,
		syscall.SYS_DUP2: duplicateTo, syscall.SYS_PIPE: pipe,
		syscall.SYS_POLL: poll, syscall.SYS_SELECT: selectFiles, syscall.SYS_EPOLL_WAIT: on(syscall.EINVAL, waitEpoll),
		syscall.SYS_EPOLL_CREATE: makeEpoll,
		syscall.SYS_EVENTFD:      makeCounter,
		syscall.SYS_INOTIFY_INIT: makeWatcher,
		syscall.SYS_GETPGRP:      func(p *Task, _ *Call) (uintptr, error) { return uintptr(p.Group), nil },
		syscall.SYS_TIME: func(_ *Task, c *Call) (uintptr, error) {
			now := time.Now().Unix()
			storeOptional(c, 0, &now)
			return uintptr(now), nil
		},
	} {
		table[trap] = f
	}
}

// setCoarseTimes answers utime, utimes and futimesat.
func setCoarseTimes(p *Task, c *Call) (uintptr, error) {
	file := nameCall{at: c.Trap == syscall.SYS_FUTIMESAT}
	times := [2]time.Time{time.Now(), time.Now()}
	switch i := 1 + vfs.Bit(file.at); {
	case c.Args[i] == 0:
	case c.Trap == syscall.SYS_UTIME:
		for k, seconds := range load[[2]int64](c, i) {
			times[k] = time.Unix(seconds, 0)
		}
	default:
		for k, t := range load[[2]syscall.Timeval](c, i) {
			if t.Usec < 0 || t.Usec >= 1e6 {
				return 0, syscall.EINVAL
			}
			times[k] = time.Unix(t.Unix())
		}
	}
	return p.changeTimes(c, file, times)
}
