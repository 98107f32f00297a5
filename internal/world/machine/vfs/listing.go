//go:build linux

package vfs

import (
	"encoding/binary"
	"io"
	"io/fs"
	"path"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/hostfs"
)

// A listing is the state of a directory that is being read.
type listing struct {
	entries []byte // as getdents64 returns them; nil until it is called
	off     int64  // where the next call goes on
	end     int    // where the last call ended
}

// A Directory is a file that may have entries.
type Directory interface {
	Listed() (*listing, error)
}

// seek moves to the offset of an entry. At the beginning, the directory is read anew.
func (l *listing) seek(off int64, whence int) (int64, error) {
	if whence == io.SeekCurrent {
		off += l.off
	}
	if off < 0 || whence != io.SeekStart && whence != io.SeekCurrent {
		return 0, syscall.EINVAL
	}
	if l.off = off; off == 0 {
		l.entries = nil
	}
	return off, nil
}

// Read returns as many entries as there is room for.
func (l *listing) Read(to []byte) (int, error) {
	size := func(at int) int { return int(binary.NativeEndian.Uint16(l.entries[at+16:])) }
	from := int(min(l.off, int64(len(l.entries))))
	if from != l.end { // the program has chosen the offset, which may lie inside an entry
		for from = 0; from < len(l.entries) && int64(from) < l.off; {
			from += size(from)
		}
	}
	end := from
	for end < len(l.entries) && end+size(end)-from <= len(to) {
		end += size(end)
	}
	if end == from && end < len(l.entries) {
		return 0, syscall.EINVAL
	}
	l.off, l.end = int64(end), end
	return copy(to, l.entries[from:end]), nil
}

// Listed implements directory. The disk chooses the order of the entries.
func (f *DiskFile) Listed() (*listing, error) {
	l := &f.listing
	if l.entries != nil {
		return l, nil
	}
	f.File.Seek(0, io.SeekStart)
	entries, err := f.File.ReadDir(-1)
	if err != nil {
		return nil, err
	}
	list := appendEntry(appendEntry(nil, ".", f.Inode(), fs.ModeDir), "..", 1, fs.ModeDir)
	for _, e := range entries {
		info, err := e.Info()
		if err != nil {
			return nil, err
		}
		list = appendEntry(list, e.Name(), InodeOf(info), e.Type())
	}
	l.entries, l.end = appendInstalled(list, f.installed(entries)), 0
	return l, nil
}

// installed returns the installed files that show in a directory of the disk, which has these entries.
func (f *DiskFile) installed(entries []fs.DirEntry) []*hostfs.File {
	if f.fs.Host == nil || f.InMemory {
		return nil
	}
	name, ok := f.Handle().Path()
	if !ok {
		return nil
	}
	return slices.DeleteFunc(f.fs.Host.List(name), func(h *hostfs.File) bool {
		return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == path.Base(h.Name) })
	})
}

var entryTypes = map[fs.FileMode]byte{
	0: syscall.DT_REG, fs.ModeDir: syscall.DT_DIR, fs.ModeSymlink: syscall.DT_LNK,
	fs.ModeSocket: syscall.DT_SOCK, fs.ModeNamedPipe: syscall.DT_FIFO,
	fs.ModeDevice | fs.ModeCharDevice: syscall.DT_CHR,
	fs.ModeDevice:                     syscall.DT_BLK,
}

func appendEntry(list []byte, name string, inode uint64, kind fs.FileMode) []byte {
	const header = 19
	size := (header + len(name) + 1 + 7) &^ 7
	at := len(list)
	list = append(list, make([]byte, size)...)
	e := list[at:]
	binary.NativeEndian.PutUint64(e, inode)
	binary.NativeEndian.PutUint64(e[8:], uint64(at+size))
	binary.NativeEndian.PutUint16(e[16:], uint16(size))
	e[18] = entryTypes[kind]
	copy(e[header:], name)
	return list
}
