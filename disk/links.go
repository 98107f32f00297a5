package disk

import (
	"io/fs"
	"maps"
	"os"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Symlink makes a symbolic link. It is followed within the disk: its root is the disk's.
func (d *Disk) Symlink(oldname, newname string) error {
	err := d.onName(OpLink, newname, func(clean string) error {
		p, err := d.st.find(clean)
		switch {
		case err != nil:
			return err
		case p.node != nil:
			return syscall.EEXIST
		case oldname == "":
			return syscall.ENOENT
		}
		n, err := d.create(p, clean, fs.ModeSymlink|fs.ModePerm)
		if err == nil {
			d.st.own(n.number).target = oldname
			d.log(trace.Open, clean, trace.Text("link", oldname))
		}
		return err
	})
	if err != nil {
		return &os.LinkError{Op: "symlink", Old: oldname, New: newname, Err: err}
	}
	return nil
}

// Readlink returns where a symbolic link leads, as it was made.
func (d *Disk) Readlink(name string) (target string, err error) {
	err = d.onName(OpStat, name, func(clean string) error {
		n, _, err := d.st.resolve(clean, false)
		switch {
		case err != nil:
			return err
		case n.target == "":
			return syscall.EINVAL
		}
		target = n.target
		return nil
	})
	return target, pathError("readlink", name, err)
}

// Lstat describes a file, and a symbolic link itself.
func (d *Disk) Lstat(name string) (info fs.FileInfo, err error) {
	err = d.onName(OpStat, name, func(clean string) error {
		n, _, err := d.st.resolve(clean, false)
		if err == nil {
			info = d.st.info(n, clean)
		}
		return err
	})
	return info, pathError("lstat", name, err)
}

// Chtimes sets the times of a file. A zero time changes nothing.
func (d *Disk) Chtimes(name string, atime, mtime time.Time) error {
	err := d.onName(OpChmod, name, func(clean string) error {
		n, err := d.st.lookup(clean)
		if err == nil {
			d.st.own(n.number).setTimes(atime, mtime, d.now())
		}
		return err
	})
	return pathError("chtimes", name, err)
}

func (n *inode) setTimes(atime, mtime, now time.Time) {
	n.ctime = now
	if !atime.IsZero() {
		n.atime = atime
	}
	if !mtime.IsZero() {
		n.mtime = mtime
	}
}

func (in diskInside) MakeSpecialFile(name string, mode fs.FileMode) error {
	d := in.d
	return d.onName(OpOpen, name, func(clean string) error {
		p, err := d.st.find(clean)
		if err == nil && p.node != nil {
			err = syscall.EEXIST
		}
		if err == nil {
			_, err = d.create(p, clean, mode)
		}
		return err
	})
}

func (in diskInside) Equip(f func()) { in.d.equip(f) }

func (d *Disk) fill(files fs.FS) error {
	return fs.WalkDir(files, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		info, err := e.Info()
		switch {
		case err != nil:
			return err
		case e.IsDir():
			return d.Mkdir(name, info.Mode()|0o700)
		case info.Mode()&fs.ModeSymlink != 0:
			target, err := fs.ReadLink(files, name)
			if err != nil {
				return err
			}
			return d.Symlink(target, name)
		case !info.Mode().IsRegular():
			return pathError("copy", name, syscall.EINVAL)
		}
		data, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		return WriteFile(d, name, data, info.Mode()|0o600)
	})
}

// equip calls f, which writes what the disk has had for ever: it is durable, no fault strikes f, it
// takes no time, and nothing of it is recorded.
func (d *Disk) equip(f func()) {
	var alone kernel.Lock // while it is held, the operations of f are no scheduling points
	alone.Lock()
	defer alone.Unlock()
	d.mu.Lock()
	o, world, faults, st := d.opts, d.world, d.faults, d.st
	if st == nil {
		d.mu.Unlock()
		return
	}
	d.opts.Latency, d.world, d.faults = Latency{}, hooks.DiskConfig{}, nil
	ancient := st.ancient
	st.ancient = true
	before, unsynced := st.last, maps.Clone(st.dirty)
	d.mu.Unlock()
	f()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.opts, d.world, d.faults = o, world, faults
	st.ancient = ancient
	for number := before + 1; number <= st.last; number++ {
		if st.nodes[number] != nil {
			st.commitContents(st.own(number))
		}
	}
	if len(st.dirty) <= len(unsynced) { // ranging over a map draws from the seed, which would move other worlds
		return
	}
	for _, number := range sortedKeys(st.dirty) { // f has changed files that were there already
		if !unsynced[number] {
			st.commitContents(st.own(number))
		}
	}
}

// beginEquip implements [hooks.Disk.BeginEquip].
func (d *Disk) beginEquip() (end func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	latency, st := d.opts.Latency, d.st
	if st == nil {
		return func() {}
	}
	d.opts.Latency, st.ancient = Latency{}, true
	return func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.opts.Latency, st.ancient = latency, false
		for _, number := range sortedKeys(st.dirty) {
			st.commitContents(st.own(number))
		}
	}
}
