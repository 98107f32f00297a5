//go:build linux

package vfs

import (
	"hash/fnv"
	"io/fs"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/memory"
)

const BlockSize = 4096

func Describe(to *syscall.Stat_t, info fs.FileInfo) {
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
	case fs.ModeDevice:
		mode |= syscall.S_IFBLK
	default:
		mode |= syscall.S_IFREG
	}
	memory.Set(&to.Mode, int64(mode))
	if owner, ok := hooks.OwnerOf(info); ok {
		to.Uid, to.Gid = owner.User, owner.Group
	} else { // whoever looks at such a file owns it
		c := caller().Is()
		to.Uid, to.Gid = c.User.Files, c.Group.Files
	}
	to.Size = info.Size()
	memory.Set(&to.Blksize, BlockSize)
	to.Blocks = (info.Size() + BlockSize - 1) / BlockSize * (BlockSize / 512)
	links := 1
	if info.IsDir() {
		links = 2
	}
	if i, ok := info.(interface{ Inode() (uint64, int) }); ok {
		to.Ino, links = i.Inode()
	}
	memory.Set(&to.Nlink, int64(links))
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
	if i, ok := info.(interface{ Device() uint64 }); ok {
		memory.Set(&to.Rdev, int64(i.Device()))
	}
	to.Dev = caller().Device()
}

// DescribeInMemory gives a directory of /dev/shm another device than the disk's. Programs compare the two, and
// do not sync what seems to be in memory.
func DescribeInMemory(to *syscall.Stat_t) {
	const memoryDevice = 26
	if to.Mode&syscall.S_IFMT == syscall.S_IFDIR {
		to.Dev = memoryDevice
	}
}

// specialBits are those of a mode that Go and Linux have in different places.
var specialBits = []struct {
	bit  uint32
	mode fs.FileMode
}{{syscall.S_ISUID, fs.ModeSetuid}, {syscall.S_ISGID, fs.ModeSetgid}, {syscall.S_ISVTX, fs.ModeSticky}}

// FileModeOf translates what a program wants a file's mode to be.
func FileModeOf(mode uint32) fs.FileMode {
	m := fs.FileMode(mode) & fs.ModePerm
	for _, b := range specialBits {
		if mode&b.bit != 0 {
			m |= b.mode
		}
	}
	return m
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

// DescribeSpecial describes a file that is not on the disk.
func DescribeSpecial(to *syscall.Stat_t, name string, mode fs.FileMode) {
	Describe(to, specialInfo{name: name, mode: mode})
	to.Ino = specialInode(name)
}

func specialInode(name string) uint64 {
	h := fnv.New32a()
	h.Write([]byte(name))
	return 1<<49 | uint64(h.Sum32())
}

// DirName returns the name of an open directory. It fails with ENOENT if that was removed.
func (o *Open) DirName() (string, error) {
	if o == nil {
		return ".", nil
	}
	if f, ok := o.File.(*folder); ok {
		return f.name, nil
	}
	if f, ok := o.File.(*HostFile); ok && f.Mode.IsDir() {
		return f.Name, nil
	}
	f := o.Node()
	if f == nil || !f.Info().IsDir() {
		return "", syscall.ENOTDIR
	}
	if name, ok := f.Handle().Path(); ok {
		return name, nil
	}
	return "", syscall.ENOENT
}
