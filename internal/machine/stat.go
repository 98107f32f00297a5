//go:build linux

package machine

import (
	"io/fs"
	"os"
	"sync/atomic"
	"syscall"
	"time"
)

// newDevice returns the number of the file system that a new process sees: 8:1, 8:2 and so on.
//
// Libraries keep lists of what they have open, by device and inode. If processes share such a list,
// no two of them may ever seem to have the same file. Then each process gets a number of its own.
func (m *Machine) newDevice() uint64 {
	minor := uint64(m.Number)
	if sharedVariables {
		minor = devices.Add(1)
	}
	return 8<<8 | minor&0xff | minor&^0xff<<12
}

var (
	sharedVariables = os.Getenv("TERRELLA_VARIABLES") == "shared" || os.Getenv("TERRELLA_SHARED") != ""
	devices         atomic.Uint64
)

const blockSize = 4096

func describe(to *syscall.Stat_t, info fs.FileInfo) {
	*to = syscall.Stat_t{}
	mode := uint32(info.Mode().Perm())
	for _, b := range specialBits {
		if info.Mode()&b.mode != 0 {
			mode |= b.bit
		}
	}
	switch info.Mode().Type() {
	case fs.ModeDir:
		mode |= syscall.S_IFDIR
	case fs.ModeSymlink:
		mode |= syscall.S_IFLNK
	case fs.ModeSocket:
		mode |= syscall.S_IFSOCK
	case fs.ModeNamedPipe:
		mode |= syscall.S_IFIFO
	case fs.ModeDevice | fs.ModeCharDevice:
		mode |= syscall.S_IFCHR
	default:
		mode |= syscall.S_IFREG
	}
	set(&to.Mode, int64(mode))
	to.Uid, to.Gid = userID, userID
	to.Size = info.Size()
	set(&to.Blksize, blockSize)
	to.Blocks = (info.Size() + blockSize - 1) / blockSize * (blockSize / 512)
	links := 1
	if info.IsDir() {
		links = 2
	}
	if i, ok := info.(interface{ Inode() (uint64, int) }); ok {
		to.Ino, links = i.Inode()
	}
	set(&to.Nlink, int64(links))
	if i, ok := info.(interface{ Blocks() int64 }); ok {
		to.Blocks = i.Blocks()
	}
	t := syscall.NsecToTimespec(info.ModTime().UnixNano())
	to.Atim, to.Mtim, to.Ctim = t, t, t
	if i, ok := info.(interface{ AccessTime() time.Time }); ok {
		to.Atim = syscall.NsecToTimespec(i.AccessTime().UnixNano())
	}
	if i, ok := info.(interface{ ChangeTime() time.Time }); ok {
		to.Ctim = syscall.NsecToTimespec(i.ChangeTime().UnixNano())
	}
	to.Dev = current().device
}

// specialBits are those of a mode that Go and Linux have in different places.
var specialBits = []struct {
	bit  uint32
	mode fs.FileMode
}{{syscall.S_ISUID, fs.ModeSetuid}, {syscall.S_ISGID, fs.ModeSetgid}, {syscall.S_ISVTX, fs.ModeSticky}}

// fileModeOf translates what a program wants a file's mode to be.
func fileModeOf(mode uint32) fs.FileMode {
	m := fs.FileMode(mode) & fs.ModePerm
	for _, b := range specialBits {
		if mode&b.bit != 0 {
			m |= b.mode
		}
	}
	return m
}

func statFile(p *Process, c *call, o *open) (uintptr, error) {
	return 0, p.statInto(place{open: o}, c, 1)
}

// The flags of fstatat and statx that matter only to other file systems.
const atRemote = 0x800 | 0x6000 // AT_NO_AUTOMOUNT, AT_STATX_SYNC_TYPE

// statInto describes a file in the structure that is argument i.
func (p *Process) statInto(at place, c *call, i int) error {
	var s syscall.Stat_t
	err := p.statPlace(at, &s)
	if err == nil {
		*as[syscall.Stat_t](c, i) = s
	}
	return err
}

func (p *Process) statPlace(at place, to *syscall.Stat_t) error {
	if at.open != nil {
		p.store()
		return at.open.stat(to)
	}
	if _, ok := p.specialLink(at.Name); ok && !at.followed {
		describe(to, specialInfo{name: at.Name, mode: fs.ModeSymlink | 0o777})
		return nil
	}
	if f, err := p.special(at.Name, 0); f != nil || err != nil {
		if err != nil {
			return err
		}
		return f.stat(to)
	}
	info, err := p.lookUp(at.Name, false)
	if err == nil {
		describe(to, info)
	}
	return err
}

func (p *Process) lookUp(name string, follow bool) (fs.FileInfo, error) {
	p.store()
	if follow {
		return p.disk().Stat(name)
	}
	return p.disk().Lstat(name)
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
func statExtended(p *Process, at place, c *call, _ int) error {
	var s syscall.Stat_t
	if err := p.statPlace(at, &s); err != nil {
		return err
	}
	t := statxTime{Sec: int64(s.Mtim.Sec), Nsec: uint32(s.Mtim.Nsec)}
	*as[statx](c, 4) = statx{
		Mask: 0x7ff, Blksize: blockSize, Nlink: uint32(s.Nlink), Uid: s.Uid, Gid: s.Gid, Mode: uint16(s.Mode),
		Ino: s.Ino, Size: uint64(s.Size), Blocks: uint64(s.Blocks), Atime: statxTime{Sec: int64(s.Atim.Sec), Nsec: uint32(s.Atim.Nsec)}, Ctime: statxTime{Sec: int64(s.Ctim.Sec), Nsec: uint32(s.Ctim.Nsec)}, Mtime: t,
		DevMajor: uint32(s.Dev >> 8 & 0xfff), DevMinor: uint32(s.Dev&0xff | s.Dev>>12&^0xff),
	}
	return nil
}

func statSystem(p *Process, at place, c *call, _ int) error {
	if err := p.statPlace(at, new(syscall.Stat_t)); err != nil {
		return err
	}
	_, err := statOpenSystem(p, c, nil)
	return err
}

func statOpenSystem(p *Process, c *call, _ *open) (uintptr, error) {
	space, err := p.disk().Space()
	if err != nil {
		return 0, err
	}
	to := as[syscall.Statfs_t](c, 1)
	*to = syscall.Statfs_t{Files: 1 << 32, Ffree: 1 << 31, Namelen: 255}
	set(&to.Type, 0xef53) // ext4
	set(&to.Bsize, blockSize)
	set(&to.Frsize, blockSize)
	to.Blocks, to.Bfree, to.Bavail = uint64(space.Total/blockSize), uint64(space.Free/blockSize), uint64(space.Free/blockSize)
	return 0, nil
}

// A specialInfo describes a file that is not on the disk.
type specialInfo struct {
	name string
	size int64
	mode fs.FileMode
}

func (i specialInfo) Name() string       { return i.name }
func (i specialInfo) Size() int64        { return i.size }
func (i specialInfo) Mode() fs.FileMode  { return i.mode }
func (i specialInfo) ModTime() time.Time { return time.Unix(0, 0) }
func (i specialInfo) IsDir() bool        { return i.mode.IsDir() }
func (i specialInfo) Sys() any           { return nil }
