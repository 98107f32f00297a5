//go:build linux

package syscalls

import (
	"io/fs"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/memory"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

func statFile(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	return 0, p.statInto(process.Place{Open: o}, c, 1)
}

// The flags of fstatat and statx that matter only to other file systems.
const atRemote = 0x800 | 0x6000 // AT_NO_AUTOMOUNT, AT_STATX_SYNC_TYPE

// statInto describes a file in the structure that is argument i.
func (p *Task) statInto(at process.Place, c *Call, i int) error {
	var s syscall.Stat_t
	err := p.statPlace(at, &s)
	if err == nil {
		store(c, i, s)
	}
	return err
}

func (p *Task) statPlace(at process.Place, to *syscall.Stat_t) error {
	if at.Open != nil {
		p.FS.Store()
		return at.Open.Fstat(to)
	}
	if _, ok := p.Machine.SpecialLink(p.Process, at.Name); ok && !at.Followed {
		vfs.DescribeSpecial(to, at.Name, fs.ModeSymlink|0o777)
		return nil
	}
	if f, err := p.Machine.Special(p.Process, at.Name, 0); f != nil || err != nil {
		if err != nil {
			return err
		}
		return f.Fstat(to)
	}
	info, err := p.FS.LookUp(at.Name, false)
	if err == nil {
		if vfs.Describe(to, info); vfs.InMemory(at.Name) {
			vfs.DescribeInMemory(to)
		}
	}
	return err
}

// A statx is the structure of that name in linux/stat.h.
type statx struct {
	Mask, Blksize                            uint32
	Attributes                               uint64
	Nlink, Uid, Gid                          uint32
	Mode                                     uint16
	_                                        uint16
	Ino, Size, Blocks, AttributesMask        uint64
	Atime, Btime, Ctime, Mtime               statxTime
	RdevMajor, RdevMinor, DevMajor, DevMinor uint32
	MntID                                    uint64
	DioMemAlign, DioOffsetAlign              uint32
	_                                        [12]uint64
}

type statxTime struct {
	Sec  int64
	Nsec uint32
	_    int32
}

// statExtended answers statx. A disk does not know when a file was made, and the mask says so.
func statExtended(p *Task, at process.Place, c *Call, _ int) error {
	var s syscall.Stat_t
	if err := p.statPlace(at, &s); err != nil {
		return err
	}
	t := statxTime{Sec: int64(s.Mtim.Sec), Nsec: uint32(s.Mtim.Nsec)}
	store(c, 4, statx{
		Mask: 0x7ff, Blksize: vfs.BlockSize, Nlink: uint32(s.Nlink), Uid: s.Uid, Gid: s.Gid, Mode: uint16(s.Mode),
		Ino: s.Ino, Size: uint64(s.Size), Blocks: uint64(s.Blocks), Atime: statxTime{Sec: int64(s.Atim.Sec), Nsec: uint32(s.Atim.Nsec)}, Ctime: statxTime{Sec: int64(s.Ctim.Sec), Nsec: uint32(s.Ctim.Nsec)}, Mtime: t,
		RdevMajor: uint32(s.Rdev >> 8), RdevMinor: uint32(s.Rdev & 0xff),
		DevMajor: uint32(s.Dev >> 8 & 0xfff), DevMinor: uint32(s.Dev&0xff | s.Dev>>12&^0xff),
	})
	return nil
}

func statSystem(p *Task, at process.Place, c *Call, _ int) error {
	if err := p.statPlace(at, new(syscall.Stat_t)); err != nil {
		return err
	}
	_, err := statOpenSystem(p, c, &vfs.Open{Path: at.Name})
	return err
}

func statOpenSystem(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	space, err := p.FS.Disk().Space()
	if err != nil {
		return 0, err
	}
	to := syscall.Statfs_t{Files: 1 << 32, Ffree: 1 << 31, Namelen: 255}
	memory.Set(&to.Type, 0xef53) // ext4
	if p.Program != nil {
		memory.Set(&to.Type, machine.FileSystemType(o.Path))
	}
	memory.Set(&to.Bsize, vfs.BlockSize)
	memory.Set(&to.Frsize, vfs.BlockSize)
	to.Blocks, to.Bfree, to.Bavail = uint64(space.Total/vfs.BlockSize), uint64(space.Free/vfs.BlockSize), uint64(space.Free/vfs.BlockSize)
	store(c, 1, to)
	return 0, nil
}
