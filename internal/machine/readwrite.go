//go:build linux

package machine

import (
	"fmt"
	"io"
	"math"
	"syscall"

	"github.com/terrella-go/terrella/internal/hooks"
)

// here stands for the offset that an open file has.
const here = -1

// The flags of preadv2 and pwritev2.
const (
	rwfPoll     = 0x1 // RWF_HIPRI, which changes only the speed
	rwfSyncData = 0x2
	rwfSync     = 0x4
	rwfNoWait   = 0x8
	rwfAppend   = 0x10
	rwfNoAppend = 0x20
)

// sectorSize is the unit of direct I/O.
const sectorSize = 512

func read(p *Process, c *call, o *open) (uintptr, error) {
	return o.patiently(false, func() (int, error) { return o.read(c.bytes(1, c.args[2])) })
}

func write(p *Process, c *call, o *open) (uintptr, error) {
	return o.writeAll(func() []byte { return c.bytes(1, c.args[2]) })
}

// positionedAt returns the open file of pread or pwrite, and the offset.
func (p *Process) positionedAt(c *call) (positioned, int64, error) {
	off := int64(c.args[3])
	if off < 0 {
		return nil, 0, syscall.EINVAL
	}
	o, err := p.file(c.int(0))
	if err != nil {
		return nil, 0, err
	}
	f, ok := o.file.(positioned)
	if !ok {
		return nil, 0, syscall.ESPIPE
	}
	return f, off, nil
}

func readAt(p *Process, c *call) (uintptr, error) {
	f, off, err := p.positionedAt(c)
	if err != nil {
		return 0, err
	}
	n, err := f.readAt(c.bytes(1, c.args[2]), off)
	return uintptr(n), err
}

func writeAt(p *Process, c *call) (uintptr, error) {
	f, off, err := p.positionedAt(c)
	if err != nil {
		return 0, err
	}
	n, err := f.writeAt(c.bytes(1, c.args[2]), off)
	return uintptr(n), err
}

// A vectorCall holds the arguments of readv, writev and their successors.
type vectorCall struct {
	*open
	at    positioned // nil if off is here
	off   int64
	flags int
}

func (p *Process) vectorCall(c *call) (v vectorCall, err error) {
	const mostPieces = 1024 // IOV_MAX
	v.off = int64(c.args[3])
	switch c.trap {
	case syscall.SYS_READV, syscall.SYS_WRITEV:
		v.off = here
	case sysPreadv2, sysPwritev2:
		v.flags = c.int(5)
	default:
		if v.off == here {
			return v, syscall.EINVAL
		}
	}
	if v.off != here {
		if v.at, _, err = p.positionedAt(c); err != nil {
			return v, err
		}
	}
	if v.open, err = p.file(c.int(0)); err != nil {
		return v, err
	}
	if unknown := v.flags &^ (2*rwfNoAppend - 1); unknown != 0 {
		return v, p.refuseWith(syscall.EOPNOTSUPP, fmt.Sprintf("the flag %#x of %s", unknown, callName(c.trap)))
	}
	if c.args[2] > mostPieces || v.flags&rwfAppend != 0 && v.flags&rwfNoAppend != 0 {
		return v, syscall.EINVAL
	}
	return v, nil
}

func readVector(p *Process, c *call) (uintptr, error) {
	v, err := p.vectorCall(c)
	if err != nil {
		return 0, err
	}
	data := make([]byte, c.vector(1, c.args[2]).size())
	n := 0
	switch {
	case v.at != nil:
		n, err = v.at.readAt(data, v.off)
	case v.flags&rwfNoWait != 0:
		n, err = v.read(data)
	default:
		var got uintptr
		got, err = v.patiently(false, func() (int, error) { return v.read(data) })
		n = int(got)
	}
	c.vector(1, c.args[2]).spread(data[:n])
	return uintptr(n), err
}

func writeVector(p *Process, c *call) (uintptr, error) {
	v, err := p.vectorCall(c)
	if err != nil {
		return 0, err
	}
	data, n := c.vector(1, c.args[2]).join(), 0
	switch f, onDisk := v.file.(*diskFile); {
	case onDisk && v.flags&rwfNoWait != 0 && f.flags&syscall.O_DIRECT == 0:
		err = syscall.EOPNOTSUPP // as on ext4
	case onDisk:
		n, err = f.put(data, v.off, v.flags)
	case v.at != nil:
		n, err = v.at.writeAt(data, v.off)
	case v.flags&rwfNoWait != 0:
		n, err = v.write(data)
	default:
		return v.writeAll(func() []byte { return data })
	}
	return uintptr(n), err
}

func (f *diskFile) read(b []byte) (int, error)               { return f.get(b, here) }
func (f *diskFile) readAt(b []byte, off int64) (int, error)  { return f.get(b, off) }
func (f *diskFile) write(b []byte) (int, error)              { return f.put(b, here, 0) }
func (f *diskFile) writeAt(b []byte, off int64) (int, error) { return f.put(b, off, 0) }

// get reads at an offset, or here.
func (f *diskFile) get(b []byte, off int64) (n int, err error) {
	switch {
	case !f.reads():
		return 0, syscall.EBADF
	case off > math.MaxInt64-int64(len(b)):
		return 0, syscall.EINVAL
	}
	f.p.store()
	if f.flags&syscall.O_DIRECT != 0 {
		at := f.position(off, false)
		if at < f.size() && !aligned(at, len(b)) {
			return 0, syscall.EINVAL
		}
		f.dropCache(at, at+int64(len(b)))
	}
	if off == here {
		n, err = f.File.Read(b)
	} else {
		n, err = f.File.ReadAt(b, off)
	}
	if err == io.EOF {
		err = nil
	}
	if n > 0 {
		f.tell(syscall.IN_ACCESS)
	}
	return n, err
}

// put writes at an offset, or here, with the flags of pwritev2.
func (f *diskFile) put(b []byte, off int64, flags int) (int, error) {
	how := hooks.Write{
		// With O_APPEND, Linux appends whatever the offset is.
		Append:  f.flags&syscall.O_APPEND != 0 && flags&rwfNoAppend == 0 || flags&rwfAppend != 0,
		Limit:   f.p.largestFile(),
		Written: f.wrote,
	}
	switch {
	case f.flags&syscall.O_SYNC == syscall.O_SYNC || flags&rwfSync != 0:
		how.Sync = hooks.SyncFile
	case f.flags&syscall.O_DSYNC != 0 || flags&rwfSyncData != 0:
		how.Sync = hooks.SyncData
	}
	switch {
	case !f.writes():
		return 0, syscall.EBADF
	case len(b) == 0:
		return 0, nil
	case off > math.MaxInt64-int64(len(b)),
		f.flags&syscall.O_DIRECT != 0 && !aligned(f.position(off, how.Append), len(b)):
		return 0, syscall.EINVAL
	}
	n, err := f.handle().Put(b, off, how)
	if n > 0 {
		f.tell(syscall.IN_MODIFY)
		return n, nil // a write that was cut short is no error until the next
	}
	if err == syscall.EFBIG && f.position(off, how.Append) >= how.Limit {
		return 0, f.p.tooLarge()
	}
	return 0, err
}

// position returns where a read or a write begins.
func (f *diskFile) position(off int64, appends bool) int64 {
	if appends {
		return f.size()
	}
	if off == here {
		off, _ = f.File.Seek(0, io.SeekCurrent)
	}
	return off
}

// aligned reports whether direct I/O can do a transfer. The address of the buffer is not looked at,
// because it differs from run to run.
func aligned(off int64, size int) bool { return size == 0 || (off|int64(size))%sectorSize == 0 }
