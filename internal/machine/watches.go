//go:build linux

package machine

import (
	"encoding/binary"
	"io/fs"
	"path"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/disk"
)

// A watcher is what inotify_init makes: programs learn from it what happens to files.
type watcher struct {
	gate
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

func makeWatcher(p *Process, c *call) (uintptr, error) {
	flags := 0
	if c.trap == syscall.SYS_INOTIFY_INIT1 {
		flags = c.int(0)
	}
	if flags&^(syscall.O_NONBLOCK|syscall.O_CLOEXEC) != 0 {
		return 0, syscall.EINVAL
	}
	w := new(watcher)
	w.ready = func(write bool) bool { return !write && len(w.queue) > 0 }
	p.watchers = append(p.watchers, w)
	return p.open(w, flags, "anon_inode:inotify")
}

func (w *watcher) close()                    { w.watches = nil }
func (w *watcher) write([]byte) (int, error) { return 0, syscall.EBADF }

// read returns as many events as there is room for.
func (w *watcher) read(b []byte) (int, error) {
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

func addWatch(p *Process, c *call, w *watcher) (uintptr, error) {
	mask := uint32(c.args[2])
	if mask&syscall.IN_ALL_EVENTS == 0 {
		return 0, syscall.EINVAL
	}
	name, err := p.where(atWorkingDir, c.text(1))
	if err != nil {
		return 0, err
	}
	info, err := p.lookUp(name, mask&syscall.IN_DONT_FOLLOW == 0)
	if err != nil {
		return 0, err
	}
	if mask&syscall.IN_ONLYDIR != 0 && !info.IsDir() {
		return 0, syscall.ENOTDIR
	}
	number := inodeOf(info)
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

func inodeOf(info fs.FileInfo) uint64 {
	number, _ := info.(interface{ Inode() (uint64, int) }).Inode()
	return number
}

func removeWatch(p *Process, c *call, w *watcher) (uintptr, error) {
	for i := range w.watches {
		if w.watches[i].number == int32(c.int(1)) {
			w.drop(i)
			return 0, nil
		}
	}
	return 0, syscall.EINVAL
}

// drop ends a watch, which the program learns as well.
func (w *watcher) drop(i int) {
	w.queue = append(w.queue, notice{watch: w.watches[i].number, mask: syscall.IN_IGNORED})
	w.watches = append(w.watches[:i:i], w.watches[i+1:]...)
	w.changed()
}

// tell reports what has happened to the file of a name, to those who watch it or its folder.
func (p *Process) tell(d *disk.Disk, name string, mask, cookie uint32, info fs.FileInfo) {
	if len(p.watchers) == 0 || info == nil {
		return
	}
	own := inodeOf(info)
	if info.IsDir() {
		mask |= syscall.IN_ISDIR
	}
	parent, err := d.Stat(path.Dir(name))
	const ofFolders = syscall.IN_CREATE | syscall.IN_DELETE | syscall.IN_MOVE
	for _, w := range p.watchers {
		for _, at := range w.watches {
			switch {
			case at.mask&mask&syscall.IN_ALL_EVENTS == 0:
			case err == nil && at.inode == inodeOf(parent):
				w.report(at, notice{at.number, mask, cookie, path.Base(name)})
			case at.inode == own && mask&ofFolders == 0:
				w.report(at, notice{at.number, mask, cookie, ""})
			}
		}
	}
}

// report queues an event of a watch, and ends the watch if it was for one event.
func (w *watcher) report(at watch, n notice) {
	w.add(n)
	if i := slices.Index(w.watches, at); i >= 0 && at.mask&syscall.IN_ONESHOT != 0 {
		w.drop(i)
	}
}

// add queues an event, unless it is the same as the last.
func (w *watcher) add(n notice) {
	if k := len(w.queue); k == 0 || w.queue[k-1] != n {
		w.queue = append(w.queue, n)
		w.changed()
	}
}

// tellSelf reports what has happened to a file to those who watch the file itself.
func (p *Process) tellSelf(info fs.FileInfo, mask uint32) {
	if info == nil {
		return
	}
	for _, w := range p.watchers {
		for _, at := range w.watches {
			if at.inode == inodeOf(info) && at.mask&mask != 0 {
				w.report(at, notice{watch: at.number, mask: mask})
			}
		}
	}
}

// lost is called when a file has lost a name. Info describes it as it was before. The file goes
// with its last name, or when nobody has it open any more.
func (p *Process) lost(info fs.FileInfo) {
	if info == nil || len(p.watchers) == 0 {
		return
	}
	if _, links := info.(interface{ Inode() (uint64, int) }).Inode(); links == 1 || info.IsDir() {
		p.gone(info)
	}
}

// gone ends the watches of a file without a name, unless it is open.
func (p *Process) gone(info fs.FileInfo) {
	if info == nil || p.holds(inodeOf(info)) {
		return
	}
	for _, w := range p.watchers {
		for i := range w.watches {
			if at := w.watches[i]; at.inode == inodeOf(info) {
				if at.mask&syscall.IN_DELETE_SELF != 0 {
					w.add(notice{watch: at.number, mask: syscall.IN_DELETE_SELF})
				}
				w.drop(i)
				break
			}
		}
	}
}

// holds reports whether the process has a file open.
func (p *Process) holds(inode uint64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.ContainsFunc(p.files, func(d *descriptor) bool {
		if d == nil {
			return false
		}
		f, ok := d.file.(*diskFile)
		return ok && f.inode() == inode
	})
}
