//go:build linux

package syscalls

import (
	"fmt"
	"io"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

func read(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	b := c.buffer(1, c.Args[2])
	n, err := o.Patiently(false, func() (int, error) { return o.TryRead(b) })
	if err != nil {
		return 0, err
	}
	return c.put(1, b[:n]), nil
}

func write(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	return o.WriteAll(c.bytes(1, c.Args[2]))
}

func seek(p *Task, c *Call, f io.Seeker) (uintptr, error) {
	if whence := c.int(2); whence < 0 || whence > vfs.SeekHole {
		return 0, syscall.EINVAL
	}
	off, err := f.Seek(int64(c.Args[1]), c.int(2))
	return uintptr(off), err
}

func readDir(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	d, ok := o.File.(vfs.Directory)
	if !ok {
		return 0, syscall.ENOTDIR
	}
	l, err := d.Listed()
	if err != nil {
		return 0, err
	}
	n, err := c.fill(1, c.Args[2], l.Read)
	if f, ok := o.File.(*vfs.DiskFile); ok && err == nil {
		f.Tell(syscall.IN_ACCESS)
	}
	return n, err
}

// positionedAt returns the open file of pread or pwrite, and the offset.
func (p *Task) positionedAt(c *Call) (vfs.Positioned, int64, error) {
	off := int64(c.Args[3])
	if off < 0 {
		return nil, 0, syscall.EINVAL
	}
	o, err := p.Files.Get(c.int(0))
	if err != nil {
		return nil, 0, err
	}
	f, ok := o.File.(vfs.Positioned)
	if !ok {
		return nil, 0, syscall.ESPIPE
	}
	return f, off, nil
}

func readAt(p *Task, c *Call) (uintptr, error) {
	f, off, err := p.positionedAt(c)
	if err != nil {
		return 0, err
	}
	return c.fill(1, c.Args[2], func(b []byte) (int, error) { return f.Pread(b, off) })
}

func writeAt(p *Task, c *Call) (uintptr, error) {
	f, off, err := p.positionedAt(c)
	if err != nil {
		return 0, err
	}
	n, err := f.Pwrite(c.bytes(1, c.Args[2]), off)
	return uintptr(n), err
}

// A vectorCall holds the arguments of readv, writev and their successors.
type vectorCall struct {
	*vfs.Open
	at    vfs.Positioned // nil if off is here
	off   int64
	flags int
}

func (p *Task) vectorCall(c *Call) (v vectorCall, err error) {
	const mostPieces = 1024 // IOV_MAX
	v.off = int64(c.Args[3])
	switch c.Trap {
	case syscall.SYS_READV, syscall.SYS_WRITEV:
		v.off = vfs.Here
	case sysPreadv2, sysPwritev2:
		v.flags = c.int(5)
	default:
		if v.off == vfs.Here {
			return v, syscall.EINVAL
		}
	}
	if v.off != vfs.Here {
		if v.at, _, err = p.positionedAt(c); err != nil {
			return v, err
		}
	}
	if v.Open, err = p.Files.Get(c.int(0)); err != nil {
		return v, err
	}
	if unknown := v.flags &^ (2*vfs.RwfNoAppend - 1); unknown != 0 {
		return v, p.refuseWith(syscall.EOPNOTSUPP, fmt.Sprintf("the flag %#x of %s", unknown, callName(c.Trap)))
	}
	if c.Args[2] > mostPieces || v.flags&vfs.RwfAppend != 0 && v.flags&vfs.RwfNoAppend != 0 {
		return v, syscall.EINVAL
	}
	return v, nil
}

func readVector(p *Task, c *Call) (uintptr, error) {
	v, err := p.vectorCall(c)
	if err != nil {
		return 0, err
	}
	data := c.room(c.vector())
	n := 0
	switch {
	case v.at != nil:
		n, err = v.at.Pread(data, v.off)
	case v.flags&vfs.RwfNoWait != 0:
		n, err = v.TryRead(data)
	default:
		var got uintptr
		got, err = v.Patiently(false, func() (int, error) { return v.TryRead(data) })
		n = int(got)
	}
	c.must(c.vector().Spread(c.Memory, data[:n]))
	return uintptr(n), err
}

func writeVector(p *Task, c *Call) (uintptr, error) {
	v, err := p.vectorCall(c)
	if err != nil {
		return 0, err
	}
	data, n := c.join(c.vector()), 0
	switch f, onDisk := v.File.(*vfs.DiskFile); {
	case onDisk && v.flags&vfs.RwfNoWait != 0 && f.Flags&syscall.O_DIRECT == 0:
		err = syscall.EOPNOTSUPP // as on ext4
	case onDisk:
		n, err = f.Put(data, v.off, v.flags)
	case v.at != nil:
		n, err = v.at.Pwrite(data, v.off)
	case v.flags&vfs.RwfNoWait != 0:
		n, err = v.TryWrite(data)
	default:
		return v.WriteAll(data)
	}
	return uintptr(n), err
}

func truncateFile(p *Task, c *Call) (uintptr, error) {
	size := int64(c.Args[1])
	if size < 0 {
		return 0, syscall.EINVAL
	}
	f, err := p.Files.OnDisk(c.int(0), syscall.EINVAL)
	if err != nil {
		return 0, err
	}
	return 0, f.Resize(size)
}

var otherAllocations = map[int]string{
	0x8: "FALLOC_FL_COLLAPSE_RANGE", 0x20: "FALLOC_FL_INSERT_RANGE", 0x40: "FALLOC_FL_UNSHARE_RANGE",
	0x80: "FALLOC_FL_WRITE_ZEROES",
}

// allocate answers fallocate.
func allocate(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	mode, from, size := c.int(1), int64(c.Args[2]), int64(c.Args[3])
	what, end := mode&^vfs.KeepSize, from+size
	f, onDisk := o.File.(*vfs.DiskFile)
	switch {
	case from < 0 || size <= 0:
		return 0, syscall.EINVAL
	case otherAllocations[what] != "":
		return 0, p.refuseWith(syscall.EOPNOTSUPP, "fallocate with "+otherAllocations[what])
	case what != 0 && what != vfs.ZeroRange && mode != vfs.PunchHole|vfs.KeepSize:
		return 0, syscall.EOPNOTSUPP
	case o.Flags&syscall.O_ACCMODE == syscall.O_RDONLY:
		return 0, syscall.EBADF
	case !onDisk:
		return 0, syscall.ESPIPE
	case end < 0:
		return 0, syscall.EFBIG
	case mode&vfs.KeepSize == 0 && end > p.LargestFile() && end > f.Size():
		return 0, vfs.TooLarge()
	}
	return 0, f.Allocate(from, end, mode)
}
