package disk

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Open opens a file for reading by a name that is valid to [fs.ValidPath].
func (d *Disk) Open(name string) (fs.File, error) { return openStrict(d, name) }

// OpenFile opens a file or directory. The flags are those of package os. The permission bits of a
// new file are perm, without a mask.
func (d *Disk) OpenFile(name string, flag int, perm fs.FileMode) (File, error) {
	var f *file
	err := d.onNameWith(flag, OpOpen, name, func(clean string) (err error) {
		if err := checkFlag(flag); err != nil {
			return err
		}
		f, err = d.open(name, clean, flag, perm)
		return err
	})
	if err != nil {
		return nil, pathError("open", name, err)
	}
	return f, nil
}

func (d *Disk) open(name, clean string, flag int, perm fs.FileMode) (*file, error) {
	p, err := d.st.find(clean)
	if err != nil {
		return nil, err
	}
	if p.node != nil && p.node.target != "" && flag&(os.O_CREATE|os.O_EXCL) != os.O_CREATE|os.O_EXCL {
		if p, clean, err = d.st.follow(clean); err != nil {
			return nil, err
		}
	}
	n := p.node
	switch {
	case n == nil && flag&os.O_CREATE == 0:
		return nil, syscall.ENOENT
	case n == nil:
		if n, err = d.create(p, clean, perm&modeBits); err != nil {
			return nil, err
		}
	case flag&os.O_CREATE != 0 && flag&os.O_EXCL != 0:
		return nil, syscall.EEXIST
	case n.mode&(fs.ModeSocket|fs.ModeNamedPipe|fs.ModeDevice) != 0:
		return nil, syscall.ENXIO
	default:
		if err := d.mayOpen(n, flag); err != nil {
			return nil, err
		}
	}
	if n.path != clean && n.view == d.st.name {
		n = d.st.own(n.number)
		n.path = clean
	}
	if n.pristine && flag&(os.O_WRONLY|os.O_RDWR|os.O_TRUNC) != 0 {
		n = d.st.copyUp(n.number)
	}
	if flag&os.O_TRUNC != 0 {
		n = d.st.own(n.number)
		d.st.resize(n, 0)
		n.written(d.now())
	}
	if !n.pristine {
		d.log(trace.Open, clean)
	}
	return d.handle(n, name, clean, flag), nil
}

// mayOpen tells whether a file that exists may be opened.
func (d *Disk) mayOpen(n *inode, flag int) error {
	access := flag & (os.O_RDONLY | os.O_WRONLY | os.O_RDWR)
	writes := access != os.O_RDONLY || flag&os.O_TRUNC != 0
	switch {
	case n.isDir() && (writes || flag&os.O_CREATE != 0):
		return syscall.EISDIR
	case writes && d.st.frozen(n):
		return syscall.EROFS
	case writes && !d.st.may(users.Write, n), access != os.O_WRONLY && !d.st.may(users.Read, n):
		return syscall.EACCES
	case writes:
		return d.readOnly()
	}
	return nil
}

// create makes a file or, with [fs.ModeDir], a directory.
func (d *Disk) create(p place, clean string, mode fs.FileMode) (*inode, error) {
	if err := cmp.Or(d.readOnly(), d.st.mayChange(p)); err != nil {
		return nil, err
	}
	if mode.IsDir() && d.full(OpMkdir, clean) || mode&fs.ModeSymlink != 0 && d.full(OpLink, clean) {
		return nil, syscall.ENOSPC
	}
	n := d.st.add(mode, clean, d.now())
	d.st.adopt(n, p.dir)
	d.alter(n, clean, entryChange{dir: p.dir.number, name: p.name, to: n.number})
	return n, nil
}

// alter changes entries and the times of their directories.
func (d *Disk) alter(n *inode, clean string, parts ...entryChange) {
	now := d.now()
	d.st.own(n.number).ctime = now
	d.st.alter(n, clean, parts...)
	for i := range parts {
		d.st.own(parts[i].dir).written(now)
	}
}

// written notes when the contents of a file or directory have changed.
func (n *inode) written(now time.Time) { n.mtime, n.ctime, n.pristine = now, now, false }

// Stat describes a file.
func (d *Disk) Stat(name string) (info fs.FileInfo, err error) {
	err = d.onName(OpStat, name, func(clean string) error {
		n, err := d.st.lookup(clean)
		if err != nil {
			return err
		}
		info = d.st.info(n, clean)
		return nil
	})
	return info, pathError("stat", name, err)
}

// ReadDir lists a directory in the order of names.
func (d *Disk) ReadDir(name string) (list []fs.DirEntry, err error) {
	err = d.onName(OpReadDir, name, func(clean string) error {
		n, err := d.st.lookup(clean)
		switch {
		case err != nil:
			return err
		case !d.st.may(users.Read, n):
			return syscall.EACCES
		case !n.isDir():
			return syscall.ENOTDIR
		}
		list = d.st.list(n)
		return nil
	})
	return list, pathError("open", name, err)
}

// list describes the entries of a directory.
func (s *state) list(n *inode) []fs.DirEntry {
	names := sortedKeys(n.entries)
	list := make([]fs.DirEntry, len(names))
	for i, name := range names {
		list[i] = fs.FileInfoToDirEntry(s.info(s.shown(n.entries[name]), name))
	}
	return list
}

// listByHash describes the entries of a directory in the order of an open directory: by a hash of
// their names that depends on the disk's seed, as on ext4.
func (s *state) listByHash(n *inode) []fs.DirEntry {
	list, key := s.list(n), prng.Seed(s.staleSeed).Name("directory order")
	slices.SortFunc(list, func(a, b fs.DirEntry) int {
		return cmp.Compare(key.Name(a.Name()).Uint64(), key.Name(b.Name()).Uint64())
	})
	return list
}

// Mkdir makes a directory. Its permission bits are perm, without a mask.
func (d *Disk) Mkdir(name string, perm fs.FileMode) error {
	err := d.onName(OpMkdir, name, func(clean string) error {
		p, err := d.st.find(clean)
		if err != nil {
			return err
		}
		if p.node != nil {
			return syscall.EEXIST
		}
		_, err = d.create(p, clean, fs.ModeDir|perm&modeBits)
		return err
	})
	return pathError("mkdir", name, err)
}

// MkdirAll makes a directory and those above it.
func (d *Disk) MkdirAll(name string, perm fs.FileMode) error {
	err := d.onName(OpMkdir, name, func(clean string) error {
		for i := 0; i <= len(clean); i++ {
			if i < len(clean) && clean[i] != '/' {
				continue
			}
			p, err := d.st.find(clean[:i])
			if err != nil {
				return err
			}
			if p.node != nil && !p.node.isDir() {
				return syscall.ENOTDIR
			}
			if p.node != nil {
				continue
			}
			if _, err := d.create(p, clean[:i], fs.ModeDir|perm&fs.ModePerm); err != nil {
				return err
			}
		}
		return nil
	})
	return pathError("mkdir", name, err)
}

// Rename moves a file or directory. As with [os.Rename], a directory is never replaced.
func (d *Disk) Rename(oldname, newname string) error {
	return d.onNames("rename", OpRename, oldname, newname, func(from, to string) error {
		return d.rename(from, to, false)
	})
}

// onNames carries out an operation on two names.
func (d *Disk) onNames(op string, kind Op, oldname, newname string, f func(from, to string) error) error {
	_, err := cleanName(oldname)
	to, err2 := cleanName(newname)
	if err == nil {
		err = err2
	}
	if err == nil {
		err = d.onName(kind, oldname, func(from string) error { return f(from, to) })
	}
	if err != nil {
		return &os.LinkError{Op: op, Old: oldname, New: newname, Err: err}
	}
	return nil
}

// rename moves a file or directory. Only with overDir may it replace a directory.
func (d *Disk) rename(from, to string, overDir bool) error {
	if from == "." || to == "." {
		return syscall.EBUSY
	}
	o, err := d.st.find(from)
	if err != nil {
		return err
	}
	n, err := d.st.find(to)
	if err != nil {
		return err
	}
	switch {
	case o.dir.volume != n.dir.volume:
		return syscall.EXDEV
	case o.node == nil:
		return syscall.ENOENT
	case n.node != nil && n.node.isDir() && !overDir:
		return syscall.EEXIST
	case o.node.isDir() && d.st.below(to, from):
		return syscall.EINVAL
	case n.node != nil && n.node.isDir() && d.st.below(from, to):
		return syscall.ENOTEMPTY
	case n.node == o.node:
		return nil
	}
	switch err := cmp.Or(d.st.mayChange(o), d.st.mayChange(n)); {
	case err != nil:
		return err
	case n.node != nil && o.node.isDir() && !n.node.isDir():
		return syscall.ENOTDIR
	case n.node != nil && !o.node.isDir() && n.node.isDir():
		return syscall.EISDIR
	case !d.st.mayMove(o, n):
		return syscall.EACCES
	case n.node != nil && len(n.node.entries) > 0:
		return syscall.ENOTEMPTY
	}
	d.move(o, n, from, to)
	d.log(trace.Rename, to, trace.Text("from", from))
	return nil
}

// below reports whether a name is below a directory, also if symbolic links lead there.
func (s *state) below(name, dir string) bool {
	real := func(name string) string {
		if _, up, err := s.resolve(path.Dir(name), true); err == nil {
			return path.Join(up, path.Base(name))
		}
		return name
	}
	return strings.HasPrefix(real(name), real(dir)+"/")
}

// move lets the entry at n lead to what the one at o did.
func (d *Disk) move(o, n place, from, to string) {
	node, replaced := d.st.own(o.node.number), uint64(0)
	if n.node != nil {
		replaced = n.node.number
	}
	gain := entryChange{dir: n.dir.number, name: n.name, from: replaced, to: node.number}
	loss := entryChange{dir: o.dir.number, name: o.name, from: node.number}
	d.st.setPath(node, to)
	if replaced != 0 && d.splits() {
		d.alter(n.node, to, entryChange{dir: n.dir.number, name: n.name, from: replaced})
		gain.from = 0
	}
	if d.st.rules.journaled || node.isDir() {
		d.alter(node, to, gain, loss)
	} else {
		d.alter(node, to, gain)
		d.alter(node, from, loss)
		d.st.tie()
	}
	if h := node.unsynced; h != nil && replaced != 0 && d.st.rules.replace {
		h.floors = append(h.floors, d.st.seq)
	}
}

// Link gives a file a second name.
func (d *Disk) Link(oldname, newname string) error {
	return d.onNames("link", OpLink, oldname, newname, d.link)
}

func (d *Disk) link(from, to string) error {
	node, _, err := d.st.resolve(from, false) // a link to a symbolic link is one to the link itself
	if err != nil {
		return err
	}
	return d.linkNode(node, to, from)
}

// Remove removes a file or an empty directory.
func (d *Disk) Remove(name string) error {
	err := d.onName(OpRemove, name, func(clean string) error {
		p, err := d.st.find(clean)
		switch {
		case err != nil:
			return err
		case p.dir == nil:
			return syscall.EBUSY
		case p.node == nil:
			return syscall.ENOENT
		case p.node.isDir() && len(p.node.entries) > 0:
			return cmp.Or(d.st.mayChange(p), error(syscall.ENOTEMPTY))
		}
		return d.unlink(p, clean)
	})
	return pathError("remove", name, err)
}

// unlink takes an entry away.
func (d *Disk) unlink(p place, clean string) error {
	if err := d.st.mayChange(p); err != nil {
		return err
	}
	d.alter(p.node, clean, entryChange{dir: p.dir.number, name: p.name, from: p.node.number})
	d.log(trace.Remove, clean)
	return nil
}

// RemoveAll removes what has the name and all below it.
func (d *Disk) RemoveAll(name string) error {
	err := d.onName(OpRemove, name, func(clean string) error {
		p, err := d.st.find(clean)
		switch {
		case err == syscall.ENOENT || err == nil && p.node == nil:
			return nil
		case err != nil:
			return err
		case p.dir == nil:
			return syscall.EINVAL
		}
		return d.removeAll(p, clean)
	})
	return pathError("RemoveAll", name, err)
}

func (d *Disk) removeAll(p place, clean string) error {
	if p.node.isDir() {
		for _, name := range sortedKeys(p.node.entries) {
			child, err := d.st.child(p.node, name)
			if err != nil {
				return err
			}
			if err := d.removeAll(place{dir: p.node, name: name, node: child}, path.Join(clean, name)); err != nil {
				return err
			}
		}
	}
	return d.unlink(p, clean)
}

// Truncate sets the size of a file.
func (d *Disk) Truncate(name string, size int64) error {
	err := d.onName(OpTruncate, name, func(clean string) error {
		if size < 0 {
			return syscall.EINVAL
		}
		n, err := d.st.lookup(clean)
		switch {
		case err != nil:
			return err
		case n.isDir():
			return syscall.EISDIR
		case !d.st.may(users.Write, n):
			return syscall.EACCES
		}
		return d.truncate(n.number, clean, size)
	})
	return pathError("truncate", name, err)
}

// maxSize is the largest file that there can be: that of ext4 with blocks of 4096 bytes.
const maxSize = 1<<44 - pageSize

func (d *Disk) truncate(number uint64, clean string, size int64) error {
	if size > maxSize {
		return syscall.EFBIG
	}
	n := d.st.copyUp(number)
	n.written(d.now())
	d.st.resize(n, size)
	if d.world.Log != nil {
		d.log(trace.Write, clean, trace.Number("size", size))
	}
	return nil
}

// Chmod sets the permission bits of a file.
func (d *Disk) Chmod(name string, mode fs.FileMode) error {
	err := d.onName(OpChmod, name, func(clean string) error {
		n, err := d.st.lookup(clean)
		if err != nil {
			return err
		}
		return d.chmod(n, clean, mode)
	})
	return pathError("chmod", name, err)
}

// modeBits are those of a mode that programs choose.
const modeBits = fs.ModePerm | fs.ModeSetuid | fs.ModeSetgid | fs.ModeSticky

func (d *Disk) chmod(n *inode, clean string, mode fs.FileMode) error {
	if d.st.frozen(n) {
		return syscall.EROFS
	}
	if !d.st.owns(n) {
		return syscall.EPERM
	}
	d.setMode(n, clean, mode)
	return nil
}

// setMode changes the mode of a file, and returns its inode. A crash that takes this back restores the owner too.
func (d *Disk) setMode(n *inode, clean string, mode fs.FileMode) *inode {
	n = d.st.own(n.number)
	d.st.record(change{
		kind: changeMode, node: n.number, path: clean, mode: n.mode, belongs: n.belongs, attributes: n.attributes,
	})
	n.mode = n.mode&^modeBits | mode&modeBits
	n.ctime = d.now()
	return n
}

// Space returns the capacity and what of it is free. A disk without limit pretends to have a large
// one.
func (d *Disk) Space() (s Space, err error) {
	const unlimited = 1 << 50
	err = d.onName(OpStat, ".", func(string) error {
		s.Total = d.st.capacity
		if s.Total == 0 {
			s.Total = unlimited
		}
		s.Free = max(0, s.Total-d.st.used)
		if slices.ContainsFunc(d.faults, func(f *activeFault) bool { return f.Effect == Full && f.certain() }) {
			s.Free = 0
		}
		return nil
	})
	return s, pathError("statfs", ".", err)
}

func (s *state) info(n *inode, name string) fs.FileInfo {
	i := &fileInfo{
		name: path.Base(name), size: n.size, mode: n.mode, mtime: n.mtime, atime: n.atime, ctime: n.ctime,
		inode: n.number, links: n.links, blocks: n.pages.count * pageSize / 512,
		belongs: n.belongs, hasOwner: s.hasOwners && n.belongs != anybody, attributes: n.attributes, device: n.device,
	}
	if n.origin != "" {
		i.blocks = blocksOf(0, n.size).to * pageSize / 512
	}
	if n.isDir() && n.links > 0 {
		i.links = 2 + n.folders // its name, its own ".", and the ".." of each directory in it
	}
	if n.target != "" {
		i.size = int64(len(n.target))
	}
	return i
}

type fileInfo struct {
	name  string
	size  int64
	mode  fs.FileMode
	mtime time.Time

	// What simulated machines tell besides:
	atime  time.Time
	ctime  time.Time
	inode  uint64
	links  int
	blocks int64

	belongs  users.Owner
	hasOwner bool

	attributes []hooks.Attribute
	device     uint64
}

// AccessTime returns what was set by Chtimes, or when the file was made.
func (i *fileInfo) AccessTime() time.Time { return i.atime }

// ChangeTime returns when the file or anything that is told of it last changed.
func (i *fileInfo) ChangeTime() time.Time { return i.ctime }

// Blocks returns the room that the file takes, in units of 512 bytes.
func (i *fileInfo) Blocks() int64 { return i.blocks }

// Inode returns the number of the file's inode, and how many names lead to it.
func (i *fileInfo) Inode() (number uint64, links int) { return i.inode, i.links }

func (i *fileInfo) Name() string       { return i.name }
func (i *fileInfo) Size() int64        { return i.size }
func (i *fileInfo) Mode() fs.FileMode  { return i.mode }
func (i *fileInfo) ModTime() time.Time { return i.mtime }
func (i *fileInfo) IsDir() bool        { return i.mode.IsDir() }
func (i *fileInfo) Sys() any           { return nil }
