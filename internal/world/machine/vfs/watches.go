//go:build linux

package vfs

import (
	"encoding/binary"
	"io/fs"
	"path"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A Watcher is what inotify_init makes: programs learn from it what happens to files.
type Watcher struct {
	gate
	opener  *FS
	watches []watch
	last    int32
	queue   []notice
}

// A watch is a file or folder that a watcher looks at.
type watch struct {
	number int32
	mask   uint32
	inode  uint64
}

// A notice is an event that waits to be read.
type notice struct {
	watch        int32
	mask, cookie uint32
	name         string
}

// NewWatcher returns a watcher without watches.
func (v *FS) NewWatcher() *Watcher {
	w := &Watcher{opener: v}
	w.ready = func(write bool) bool { return !write && len(w.queue) > 0 }
	v.watchers = append(v.watchers, w)
	return w
}

func (w *Watcher) Release()                     { w.watches = nil }
func (w *Watcher) TryWrite([]byte) (int, error) { return 0, syscall.EBADF }

// TryRead returns as many events as there is room for.
func (w *Watcher) TryRead(b []byte) (int, error) {
	if len(w.queue) == 0 {
		return 0, syscall.EAGAIN
	}
	var out []byte
	for len(w.queue) > 0 {
		e := w.queue[0]
		size := 0
		if e.name != "" {
			size = (len(e.name) + 1 + 15) &^ 15
		}
		if len(out)+syscall.SizeofInotifyEvent+size > len(b) {
			break
		}
		out = binary.NativeEndian.AppendUint32(out, uint32(e.watch))
		out = binary.NativeEndian.AppendUint32(out, e.mask)
		out = binary.NativeEndian.AppendUint32(out, e.cookie)
		out = binary.NativeEndian.AppendUint32(out, uint32(size))
		out = append(append(out, e.name...), make([]byte, size-len(e.name))...)
		w.queue = w.queue[1:]
	}
	if len(out) == 0 {
		return 0, syscall.EINVAL
	}
	return copy(b, out), nil
}

// AddWatch begins or changes the watch of a file, and returns its number.
func (w *Watcher) AddWatch(info fs.FileInfo, mask uint32) (uintptr, error) {
	if mask&syscall.IN_ONLYDIR != 0 && !info.IsDir() {
		return 0, syscall.ENOTDIR
	}
	number := InodeOf(info)
	for i := range w.watches {
		if at := &w.watches[i]; at.inode == number {
			const onlyNew = 0x10000000 // IN_MASK_CREATE
			if mask&onlyNew != 0 {
				return 0, syscall.EEXIST
			}
			if mask&syscall.IN_MASK_ADD != 0 {
				mask |= at.mask
			}
			at.mask = mask
			return uintptr(at.number), nil
		}
	}
	w.last++
	w.watches = append(w.watches, watch{w.last, mask, number})
	return uintptr(w.last), nil
}

func InodeOf(info fs.FileInfo) uint64 {
	number, _ := info.(interface{ Inode() (uint64, int) }).Inode()
	return number
}

// RemoveWatch ends the watch of a number.
func (w *Watcher) RemoveWatch(number int32) error {
	for i := range w.watches {
		if w.watches[i].number == number {
			w.drop(i)
			return nil
		}
	}
	return syscall.EINVAL
}

// drop ends a watch, which the program learns as well.
func (w *Watcher) drop(i int) {
	w.queue = append(w.queue, notice{watch: w.watches[i].number, mask: syscall.IN_IGNORED})
	w.watches = append(w.watches[:i:i], w.watches[i+1:]...)
	w.changed()
}

// Tell reports what has happened to the file of a name, to those who watch it or its folder.
func (v *FS) Tell(d *disk.Disk, name string, mask, cookie uint32, info fs.FileInfo) {
	if len(v.watchers) == 0 || info == nil {
		return
	}
	own := InodeOf(info)
	if info.IsDir() {
		mask |= syscall.IN_ISDIR
	}
	parent, err := v.Changed(d, path.Dir(name))
	const ofFolders = syscall.IN_CREATE | syscall.IN_DELETE | syscall.IN_MOVE
	for _, w := range v.watchers {
		for _, at := range w.watches {
			switch {
			case at.mask&mask&syscall.IN_ALL_EVENTS == 0:
			case err == nil && at.inode == InodeOf(parent):
				w.report(at, notice{at.number, mask, cookie, path.Base(name)})
			case at.inode == own && mask&ofFolders == 0:
				w.report(at, notice{at.number, mask, cookie, ""})
			}
		}
	}
}

// report queues an event of a watch, and ends the watch if it was for one event.
func (w *Watcher) report(at watch, n notice) {
	w.add(n)
	if i := slices.Index(w.watches, at); i >= 0 && at.mask&syscall.IN_ONESHOT != 0 {
		w.drop(i)
	}
}

// add queues an event, unless it is the same as the last.
func (w *Watcher) add(n notice) {
	if k := len(w.queue); k == 0 || w.queue[k-1] != n {
		w.queue = append(w.queue, n)
		w.changed()
	}
}

// TellSelf reports what has happened to a file to those who watch the file itself.
func (v *FS) TellSelf(info fs.FileInfo, mask uint32) {
	if info == nil {
		return
	}
	for _, w := range v.watchers {
		for _, at := range w.watches {
			if at.inode == InodeOf(info) && at.mask&mask != 0 {
				w.report(at, notice{watch: at.number, mask: mask})
			}
		}
	}
}

// Lost is called when a file has lost a name. Info describes it as it was before. The file goes
// with its last name, or when nobody has it open any more.
func (v *FS) Lost(info fs.FileInfo) {
	if info == nil || len(v.watchers) == 0 {
		return
	}
	if _, links := info.(interface{ Inode() (uint64, int) }).Inode(); links == 1 || info.IsDir() {
		v.gone(info)
	}
}

// gone ends the watches of a file without a name, unless it is open.
func (v *FS) gone(info fs.FileInfo) {
	if info == nil || v.isOpen(InodeOf(info)) {
		return
	}
	for _, w := range v.watchers {
		for i := range w.watches {
			if at := w.watches[i]; at.inode == InodeOf(info) {
				if at.mask&syscall.IN_DELETE_SELF != 0 {
					w.add(notice{watch: at.number, mask: syscall.IN_DELETE_SELF})
				}
				w.drop(i)
				break
			}
		}
	}
}

// Changed describes a file whose watchers are about to be told something. Its name has no symbolic links. On a shared
// disk that takes no time, because the watchers would outlive a caller that is killed meanwhile, and miss the event.
func (v *FS) Changed(d *disk.Disk, name string) (fs.FileInfo, error) {
	if v.IsShared() {
		return hooks.OfDisk(d).Info(name)
	}
	return d.Lstat(name)
}

// TellName lets those know who watch the file of a name.
func (v *FS) TellName(name string, mask, cookie uint32) {
	if v.Watched() {
		info, _ := v.Changed(v.DiskOf(name), name)
		v.Tell(v.DiskOf(name), name, mask, cookie, info)
	}
}

func (v *FS) TellMove(from, to string, info fs.FileInfo) {
	cookie := v.moves.Add(1)
	v.Tell(v.Disk(), from, syscall.IN_MOVED_FROM, cookie, info)
	v.Tell(v.Disk(), to, syscall.IN_MOVED_TO, cookie, info)
}
