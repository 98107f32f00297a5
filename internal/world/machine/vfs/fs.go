//go:build linux

package vfs

import (
	"io/fs"
	"os"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine/hostfs"
)

// An FS is what the open files of a machine have in common. It lasts as long as the processes of one life
// of the machine do.
type FS struct {
	// Disk returns the machine's disk.
	Disk func() *disk.Disk
	// Holds reports whether a process has a descriptor of a file.
	Holds func(inode uint64) bool
	// Host has the installed files. It is nil until a process looks for a real program.
	Host *hostfs.View
	// Placeholder is the empty file that stands for the Go program. An installed file of that name hides it.
	Placeholder string
	// HasOwners says that the disk has begun with a container's image. Its files then belong to different users.
	HasOwners bool

	*Inodes
	machine int    // see Inodes.Share
	serial  uint64 // its number among those that have shared the inodes, from 1; 0 if it has them alone

	mu       turn.Lock
	inMemory *disk.Disk // see memory
	unnamed  uint64     // counts pipes and sockets; the turn guards it
}

// A Caller is the process or the thread that makes a system call. Files belong to no process, so they ask it.
type Caller interface {
	hooks.User
	// Device returns the number of the file system.
	Device() uint64
	// LargestFile returns the size up to which it may write a file.
	LargestFile() int64
	// Signal sends it a signal that ends no Go program.
	Signal(os.Signal) bool
	// Interrupt returns what ends its waits, nil if nothing does.
	Interrupt() *Interrupt
}

func caller() Caller {
	c, _ := kernel.Thread().(Caller)
	return c
}

// TooLarge returns the error for a file beyond RLIMIT_FSIZE. Go programs survive the signal.
func TooLarge() error {
	caller().Signal(syscall.SIGXFSZ)
	return syscall.EFBIG
}

// OpenInMemory returns a new file without a name. Such files lie on a disk that no fault strikes.
func (v *FS) OpenInMemory(flags int, mode fs.FileMode) (*DiskFile, error) {
	f, err := hooks.OfDisk(v.memory()).OpenUnnamed(".", syscall.O_RDWR, mode)
	if err != nil {
		return nil, err
	}
	return &DiskFile{File: f.(disk.File), fs: v, Flags: flags, InMemory: true}, nil
}

// NewInode returns the number of a pipe or a socket. Programs take two files with one number for the same.
func (v *FS) NewInode() uint64 {
	v.unnamed++
	return 1<<31 + v.unnamed
}

// Watched reports whether anybody may want to know what happens to files.
func (v *FS) Watched() bool { return len(v.watchers) > 0 }

// Permits reports whether the caller may use a file in some ways, such as users.Execute.
func (v *FS) Permits(ways fs.FileMode, s *syscall.Stat_t) bool {
	mode := fs.FileMode(s.Mode) & fs.ModePerm
	if !v.HasOwners {
		return mode>>6&ways == ways
	}
	if s.Mode&syscall.S_IFMT == syscall.S_IFDIR {
		mode |= fs.ModeDir
	}
	return caller().Is().May(ways, mode, users.Owner{User: s.Uid, Group: s.Gid})
}

func Bit(b bool) int {
	if b {
		return 1
	}
	return 0
}

// Span returns a time that a program has given, and whether it is valid. It is at most 200 years.
func Span(t syscall.Timespec) (time.Duration, bool) {
	const most = 200 * 365 * 24 * 60 * 60
	return time.Duration(min(t.Sec, most))*time.Second + time.Duration(t.Nsec), t.Sec >= 0 && t.Nsec >= 0 && t.Nsec < 1e9
}
