//go:build linux

package native

import (
	"fmt"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A segment is shared memory of System V. It is a file in memory, so nothing of it is on the real machine.
type segment struct {
	key, creator int
	size         uint64
	mode         uint32
	file         *vfs.Open
	removed      bool
}

// segment returns the one that has an id, nil if none has.
func (s *System) segment(id int) *segment {
	if id < 1 || id > len(s.segments) || s.segments[id-1].removed && s.attached(s.segments[id-1]) == 0 {
		return nil
	}
	return s.segments[id-1]
}

// attached counts how often a segment is mapped.
func (s *System) attached(g *segment) (n uint64) {
	for _, p := range s.programs() {
		for _, a := range p.space.areas {
			if a.shared == g && a.offset == 0 {
				n++
			}
		}
	}
	return n
}

func shmget(t *Thread, a arguments) (uintptr, error) {
	s, key, size, flags := t.system, a.int(0), a.word(1), a.int(2)
	i := slices.IndexFunc(s.segments, func(g *segment) bool {
		return !g.removed && g.key == key && key != _IPC_PRIVATE
	})
	switch {
	case i >= 0 && flags&_IPC_CREAT != 0 && flags&_IPC_EXCL != 0:
		return 0, syscall.EEXIST
	case i >= 0 && size <= s.segments[i].size:
		return uintptr(i + 1), nil
	case i < 0 && key != _IPC_PRIVATE && flags&_IPC_CREAT == 0:
		return 0, syscall.ENOENT
	case i >= 0 || size == 0 || !permitted(0, size):
		return 0, syscall.EINVAL
	case flags&_SHM_HUGETLB != 0:
		return 0, syscall.ENOMEM
	}
	f, err := t.FS.OpenInMemory(syscall.O_RDWR, 0o600)
	if err != nil {
		return 0, err
	}
	if err := f.Truncate(int64(pages(size))); err != nil {
		return 0, err
	}
	file := &vfs.Open{File: f, Flags: syscall.O_RDWR, Path: fmt.Sprintf("SYSV%08x", uint32(key))}
	g := &segment{key: key, creator: t.Pid, size: size, mode: uint32(flags & 0o777), file: file}
	s.segments = append(s.segments, g)
	return uintptr(len(s.segments)), nil
}

func shmat(t *Thread, a arguments) (uintptr, error) {
	g := t.system.segment(a.int(0))
	if g == nil {
		return 0, syscall.EINVAL
	}
	m := arguments{a[1], uintptr(g.size), readWrite, syscall.MAP_SHARED}
	if a[2]&_SHM_RDONLY != 0 {
		m[2] = syscall.PROT_READ
	}
	if a[2]&_SHM_RND != 0 {
		m[0] &^= pageSize - 1
	}
	if m[0] != 0 {
		m[3] |= _MAP_FIXED_NOREPLACE
	}
	start, err := t.mapFile(m, g.file, nil)
	if err == syscall.EEXIST {
		return 0, syscall.EINVAL
	} else if err == nil {
		t.space.at(uint64(start)).shared = g
	}
	return start, err
}

func shmdt(t *Thread, a arguments) (uintptr, error) {
	if mapped := t.space.at(a.word(0)); mapped != nil && mapped.start == a.word(0) {
		if g, ok := mapped.shared.(*segment); ok {
			t.call.Trap, t.call.Args[1] = syscall.SYS_MUNMAP, uintptr(g.size)
			return t.shared()
		}
	}
	return 0, syscall.EINVAL
}

func shmctl(t *Thread, a arguments) (uintptr, error) {
	g := t.system.segment(a.int(0))
	switch command := a.int(1) &^ _IPC_64; {
	case !slices.Contains([]int{_IPC_RMID, _IPC_SET, _IPC_STAT, _SHM_LOCK, _SHM_UNLOCK}, command):
		return t.refuse(syscall.EINVAL, fmt.Sprintf("command %d of shmctl", command))
	case g == nil:
		return 0, syscall.EINVAL
	case command == _IPC_RMID:
		g.removed, g.key = true, _IPC_PRIVATE
	case command == _IPC_SET:
		g.mode = get[ipcPermissions](t, a.word(2))[ipcMode] & 0o777
	case command == _IPC_STAT:
		put(t, a.word(2), struct { // shmid_ds
			permissions   ipcPermissions
			size          uint64
			times         [3]int64
			creator, last int32
			attached      [3]uint64
		}{
			permissions: t.permissionsOf(g.key, g.mode),
			size:        g.size, creator: int32(g.creator), attached: [3]uint64{t.system.attached(g)},
		})
	}
	return 0, nil
}
