package disk

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"strings"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// System calls can do more to an open file than a [File] offers. The methods here are for simulated
// machines.

func (in diskInside) OpenUnnamed(dir string, flag int, perm fs.FileMode) (any, error) {
	return in.d.openUnnamed(dir, flag, perm)
}

func (in diskInside) Exchange(a, b string) error {
	d := in.d
	to, err := cleanName(b)
	if err != nil {
		return err
	}
	return d.onName(OpRename, a, func(from string) error { return d.exchange(from, to) })
}

func (in diskInside) Rename(from, to string, replace bool) error {
	d := in.d
	return d.onNames("rename", OpRename, from, to, func(from, to string) error {
		if p, err := d.st.find(to); !replace && err == nil && p.node != nil {
			return syscall.EEXIST
		}
		return d.rename(from, to, true)
	})
}

func (in diskInside) OpenPath(name string) (any, error) {
	d := in.d
	var f *file
	err := d.onName(OpStat, name, func(clean string) error {
		n, _, err := d.st.resolve(clean, false)
		if err == nil {
			f = d.handle(n, name, clean, os.O_RDONLY)
		}
		return err
	})
	return f, err
}

func (in diskInside) Info(name string) (fs.FileInfo, error) {
	d := in.d
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.st == nil {
		return nil, ErrCrashed
	}
	n, _, err := d.st.resolve(name, false)
	if err != nil {
		return nil, err
	}
	return d.st.info(n, name), nil
}

// handle opens an inode, without asking whether that is allowed.
func (d *Disk) handle(n *inode, name, clean string, flag int) *file {
	d.st.opened(n.number)
	f := &file{d: d, st: d.st, number: n.number, name: name, path: clean, flag: flag, dir: n.isDir(), told: n.failures}
	d.st.track(f)
	return f
}

// openUnnamed makes a file without a name, as O_TMPFILE does. It is gone when it is closed, unless
// LinkTo has given it a name.
func (d *Disk) openUnnamed(dir string, flag int, perm fs.FileMode) (*file, error) {
	var f *file
	err := d.onName(OpOpen, dir, func(clean string) error {
		parent, err := d.st.lookup(clean)
		switch {
		case err != nil:
			return err
		case !parent.isDir():
			return syscall.ENOTDIR
		case flag&(os.O_WRONLY|os.O_RDWR) == 0:
			return syscall.EINVAL
		}
		if err := cmp.Or(d.readOnly(), d.st.mayChange(place{dir: parent})); err != nil {
			return err
		}
		name := path.Join(clean, "unnamed")
		n := d.st.add(perm&modeBits, name, d.now())
		d.st.adopt(n, parent)
		n.unnamed = flag&os.O_EXCL == 0
		f = d.handle(n, dir, name, flag)
		return nil
	})
	return f, err
}

func (d *Disk) exchange(a, b string) error {
	p, err := d.st.find(a)
	if err != nil {
		return err
	}
	q, err := d.st.find(b)
	switch {
	case err != nil:
		return err
	case p.node == nil || q.node == nil:
		return syscall.ENOENT
	case p.dir == nil || q.dir == nil:
		return syscall.EBUSY
	case p.dir.volume != q.dir.volume:
		return syscall.EXDEV
	case strings.HasPrefix(a, b+"/"), strings.HasPrefix(b, a+"/"):
		return syscall.EINVAL
	case p.node == q.node:
		return nil
	case d.st.mayChange(p) != nil || d.st.mayChange(q) != nil || !d.st.mayMove(p, q) || !d.st.mayMove(q, p):
		return syscall.EACCES
	}
	d.alter(p.node, b,
		entryChange{dir: q.dir.number, name: q.name, from: q.node.number, to: p.node.number},
		entryChange{dir: p.dir.number, name: p.name, from: p.node.number, to: q.node.number})
	d.log(trace.Rename, b, trace.Text("from", a), trace.Text("exchange", b))
	return nil
}

// LinkTo gives the file another name.
func (f *file) LinkTo(name string) error {
	return f.d.onName(OpLink, name, func(clean string) error {
		if err := f.usable(); err != nil {
			return err
		}
		return f.d.linkNode(f.st.node(f.number), clean, f.path)
	})
}

// Path returns a name that leads to the file at present. It reports false if there is none.
func (f *file) Path() (name string, ok bool) {
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	if f.usable() != nil {
		return "", false
	}
	n := f.st.node(f.number)
	if n.links == 0 {
		return "", false
	}
	likely, own := n.path, n.view == f.st.name
	if !own { // another view may have the volume at another place
		likely = cmp.Or(f.found, f.path)
	}
	if at, real, err := f.st.resolve(likely, false); err == nil && at.number == f.number {
		return real, true
	}
	name, ok = f.st.search(f.st.node(f.st.root), "", f.number)
	if f.found = name; ok && own {
		f.st.own(f.number).path = name
	}
	return name, ok
}

// search looks for an inode below a directory.
func (s *state) search(dir *inode, at string, number uint64) (name string, ok bool) {
	for _, elem := range sortedKeys(dir.entries) {
		n, name := s.shown(dir.entries[elem]), path.Join(at, elem)
		if n.number == number {
			return name, true
		}
		if n.isDir() {
			if name, ok := s.search(n, name, number); ok {
				return name, true
			}
		}
	}
	return "", false
}

// Reopen opens the file again, whatever names it has.
func (f *file) Reopen(flag int) (File, error) {
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	if err := f.usable(); err != nil {
		return nil, err
	}
	n := f.st.node(f.number)
	if err := f.d.mayOpen(n, flag); err != nil {
		return nil, err
	}
	if n.pristine && flag&(os.O_WRONLY|os.O_RDWR) != 0 {
		n = f.st.copyUp(f.number)
	}
	if flag&os.O_TRUNC != 0 {
		if err := f.d.truncate(f.number, f.path, 0); err != nil {
			return nil, err
		}
	}
	return f.d.handle(n, f.name, f.path, flag), nil
}

// Hold opens the file again for the kernel's own use, whatever its permission bits are.
func (f *file) Hold() (File, error) {
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	if err := f.usable(); err != nil {
		return nil, err
	}
	return f.d.handle(f.st.node(f.number), f.name, f.path, os.O_RDWR), nil
}

// Info describes the file as the kernel's memory does: that takes no time, and no fault strikes it.
func (f *file) Info() (fs.FileInfo, error) {
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	if err := f.usable(); err != nil {
		return nil, err
	}
	return f.st.info(f.st.node(f.number), f.path), nil
}

// Target returns where the file leads, if it is a symbolic link.
func (f *file) Target() (string, error) {
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	if f.usable() != nil || f.st.node(f.number).target == "" {
		return "", syscall.ENOENT
	}
	return f.st.node(f.number).target, nil
}

// Put writes at an offset, or at the file's own if off is -1. The flags of the file do not count.
func (f *file) Put(b []byte, off int64, how hooks.Write) (int, error) {
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	return f.writeAt(b, off, how)
}

// Store notes what a program has stored in mapped memory. That memory is the page cache, so a store
// takes no time and can't fail. If there is no room for it, the next sync of each open file fails.
func (f *file) Store(b []byte, off int64) {
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	if f.usable() != nil {
		return
	}
	n := f.st.own(f.number)
	if b = b[:max(0, min(int64(len(b)), n.size-off))]; len(b) == 0 {
		return
	}
	if f.room(n, off, len(b)) < len(b) {
		n.failures, n.failure = n.failures+1, syscall.ENOSPC
	}
	o := f.d.strike(OpWrite, f.path, 1<<PhantomWrite|1<<MisdirectedWrite)
	f.put(n, b, off, len(b), &o)
}

// DropCache has a range of bytes read from the medium again, unless it waits for a sync.
func (f *file) DropCache(off, end int64) {
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	if f.usable() == nil && f.st.node(f.number).damage.any() {
		f.st.dropCache(f.st.own(f.number), blocksOf(off, min(end, maxSize)))
	}
}

// ReadPages reads the whole file in one operation. It calls each for what is not a hole, in order.
// The data may not be kept.
func (f *file) ReadPages(each func(off int64, data []byte)) error {
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	if err := f.usable(); err != nil {
		return f.fail("read", err)
	}
	all := int(f.st.node(f.number).size)
	if all == 0 {
		return nil
	}
	n, _, size, err := f.beginRead(all, 0)
	if err != nil {
		return f.fail("read", err)
	}
	if n.origin != "" {
		n.eachBlockOfOrigin(func(i int64, data []byte) { each(i*pageSize, data) })
	}
	n.pages.each(func(i int64, p *page) {
		if data := p.slice(0, int(min(pageSize, int64(size)-i*pageSize))); len(data) > 0 {
			each(i*pageSize, data)
		}
	})
	return nil
}

// Chmod sets the file's permission bits.
func (f *file) Chmod(mode fs.FileMode) error {
	return f.describeAnew(func(n *inode) error { return f.d.chmod(n, f.path, mode) })
}

// Chtimes sets the file's times. A zero time changes nothing.
func (f *file) Chtimes(atime, mtime time.Time) error {
	return f.describeAnew(func(n *inode) error {
		if f.st.frozen(n) {
			return syscall.EROFS
		}
		f.st.own(f.number).setTimes(atime, mtime, f.d.now())
		return nil
	})
}

// describeAnew carries out an operation that changes the file's mode, owner or times.
func (f *file) describeAnew(change func(*inode) error) error {
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	o, err := f.begin(OpChmod, 0)
	if err == nil {
		err = o.err
	}
	if err == nil {
		err = change(f.st.node(f.number))
	}
	return err
}

// Next returns where data begins, or a hole, from an offset on. The end of the file is a hole. It
// fails with ENXIO if there is nothing more.
func (f *file) Next(off int64, data bool) (int64, error) {
	f.d.mu.Lock()
	defer f.d.mu.Unlock()
	if err := f.usable(); err != nil {
		return 0, err
	}
	n := f.st.node(f.number)
	if off < 0 || off >= n.size {
		return 0, syscall.ENXIO
	}
	at := n.pages.next(off/pageSize, data)
	if n.origin != "" && data { // it has no holes
		return off, nil
	} else if n.origin != "" {
		return n.size, nil
	}
	if at < 0 || data && at*pageSize >= n.size {
		return 0, syscall.ENXIO
	}
	return min(max(off, at*pageSize), n.size), nil
}

// next returns the first place from i on that has a page, or that has none. It returns -1 if there
// is no further page.
func (t *table) next(i int64, present bool) int64 {
	for ; i < int64(len(t.direct)); i++ {
		if (t.direct[i] != nil) == present {
			return i
		}
	}
	if !present {
		for t.sparse[i] != nil {
			i++
		}
		return i
	}
	for _, j := range sortedKeys(t.sparse) {
		if j >= i {
			return j
		}
	}
	return -1
}

// linkNode gives an inode a name, which nothing may have.
func (d *Disk) linkNode(node *inode, to, from string) error {
	p, err := d.st.find(to)
	switch {
	case err != nil:
		return err
	case p.node != nil:
		return syscall.EEXIST
	case d.st.mayChange(p) != nil:
		return d.st.mayChange(p)
	case node.volume != p.dir.volume:
		return syscall.EXDEV
	case node.isDir():
		return syscall.EPERM
	case node.links == 0 && !node.unnamed:
		return syscall.ENOENT // a file that was removed stays so
	case d.full(OpLink, to):
		return syscall.ENOSPC
	}
	d.st.own(node.number).unnamed = false
	d.alter(node, to, entryChange{dir: p.dir.number, name: p.name, to: node.number})
	d.log(trace.Open, to, trace.Text("link", from))
	return nil
}
