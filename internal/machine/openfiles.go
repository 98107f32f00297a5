//go:build linux

package machine

import (
	"fmt"
	"io"
	"io/fs"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/hooks"
)

func (p *Process) onDisk(fd int, otherwise error) (*diskFile, error) {
	o, err := p.file(fd)
	if err != nil {
		return nil, err
	}
	if f, ok := o.file.(*diskFile); ok {
		return f, nil
	}
	return nil, otherwise
}

// makeMemoryFile answers memfd_create. Such files lie on a disk of the process's own, which no
// fault strikes.
func makeMemoryFile(p *Process, c *call) (uintptr, error) {
	const closeOnExec, allowSeals, noExec, exec = 1, 2, 8, 16 // seals are refused when they are added
	if unknown := c.int(1) &^ (closeOnExec | allowSeals | noExec | exec); unknown != 0 {
		return 0, p.refuseWith(syscall.EINVAL, fmt.Sprintf("the flag %#x of memfd_create", unknown))
	}
	if err := p.mayOpen(); err != nil {
		return 0, err
	}
	flags, mode := syscall.O_RDWR|largeFile, fs.FileMode(0o777)
	if c.int(1)&closeOnExec != 0 {
		flags |= syscall.O_CLOEXEC
	}
	if c.int(1)&noExec != 0 {
		mode = 0o666
	}
	p.mu.Lock()
	if p.memory == nil {
		p.memory = disk.New(disk.Options{Now: time.Now})
	}
	d := p.memory
	p.mu.Unlock()
	f, err := hooks.OpenUnnamed(d, ".", syscall.O_RDWR, mode)
	if err != nil {
		return 0, err
	}
	return p.open(&diskFile{File: f.(disk.File), p: p, flags: flags, memory: true}, flags, "memfd:"+c.text(0))
}

func truncateFile(p *Process, c *call) (uintptr, error) {
	size := int64(c.args[1])
	if size < 0 {
		return 0, syscall.EINVAL
	}
	f, err := p.onDisk(c.int(0), syscall.EINVAL)
	if err != nil {
		return 0, err
	}
	return 0, f.resize(size)
}

func (f *diskFile) resize(size int64) error {
	if f.writes() && size > f.p.largestFile() && size > f.size() {
		return f.p.tooLarge()
	}
	f.p.store()
	err := f.Truncate(size)
	if err == nil {
		f.p.maps.resized(f.inode(), size)
		f.tell(syscall.IN_MODIFY)
	}
	return err
}

// The modes of fallocate.
const (
	keepSize  = 0x1
	punchHole = 0x2
	zeroRange = 0x10
)

var otherAllocations = map[int]string{
	0x8: "FALLOC_FL_COLLAPSE_RANGE", 0x20: "FALLOC_FL_INSERT_RANGE", 0x40: "FALLOC_FL_UNSHARE_RANGE",
	0x80: "FALLOC_FL_WRITE_ZEROES",
}

// allocate answers fallocate.
func allocate(p *Process, c *call, o *open) (uintptr, error) {
	mode, from, size := c.int(1), int64(c.args[2]), int64(c.args[3])
	what, end := mode&^keepSize, from+size
	f, onDisk := o.file.(*diskFile)
	switch {
	case from < 0 || size <= 0:
		return 0, syscall.EINVAL
	case otherAllocations[what] != "":
		return 0, p.refuseWith(syscall.EOPNOTSUPP, "fallocate with "+otherAllocations[what])
	case what != 0 && what != zeroRange && mode != punchHole|keepSize:
		return 0, syscall.EOPNOTSUPP
	case o.flags&syscall.O_ACCMODE == syscall.O_RDONLY:
		return 0, syscall.EBADF
	case !onDisk:
		return 0, syscall.ESPIPE
	case end < 0:
		return 0, syscall.EFBIG
	case mode&keepSize == 0 && end > p.largestFile() && end > f.size():
		return 0, p.tooLarge()
	}
	p.store()
	if err := f.handle().Allocate(from, end, what != 0, what != punchHole, mode&keepSize == 0); err != nil {
		return 0, err
	}
	p.maps.resized(f.inode(), f.size())
	if what != 0 {
		p.maps.zeroed(f.inode(), from, end)
	}
	f.tell(syscall.IN_MODIFY)
	return 0, nil
}

const seekData, seekHole = 3, 4

// Seek implements io.Seeker.
func (f *diskFile) Seek(off int64, whence int) (int64, error) {
	if f.info().IsDir() {
		return f.listing.seek(off, whence)
	}
	if whence == seekData || whence == seekHole {
		f.p.store()
		at, err := f.handle().Next(off, whence == seekData)
		if err != nil {
			return 0, err
		}
		off, whence = at, io.SeekStart
	}
	return f.File.Seek(off, whence)
}
