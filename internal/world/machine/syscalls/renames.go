//go:build linux

package syscalls

import (
	"cmp"
	"io/fs"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// unlink returns a handler of unlinkat, or of unlink or rmdir with the flags that these stand for.
func unlink(at bool, flags int) handler {
	return func(p *Task, c *Call) (uintptr, error) {
		if at {
			return 0, p.remove(c.int(0), c.text(1), c.int(2))
		}
		return 0, p.remove(process.AtWorkingDir, c.text(0), flags)
	}
}

func (p *Task) remove(dir int, name string, flags int) error {
	if flags&^process.AtRemoveDir != 0 {
		return syscall.EINVAL
	}
	wantDir := flags != 0
	at, err := p.Locate(dir, name, false)
	switch {
	case err != nil:
		return err
	case at.Dots != "" && !wantDir:
		return syscall.EISDIR
	case at.Dots == ".":
		return syscall.EINVAL
	case at.Dots == "..":
		return syscall.ENOTEMPTY
	case at.Err != nil:
		return at.Err
	case vfs.Virtual(at.Name):
		return p.unchangeable(at.Name)
	case at.ReadOnly:
		return syscall.EROFS
	}
	d := p.FS.DiskOf(at.Name)
	info, err := d.Lstat(at.Name)
	switch {
	case err != nil:
		return err
	case at.Fixed && (wantDir || !at.Slash):
		return syscall.EACCES
	case at.Sticks:
		return syscall.EPERM
	case !wantDir && info.IsDir():
		return syscall.EISDIR
	case (wantDir || at.Slash) && !info.IsDir():
		return syscall.ENOTDIR
	}
	p.discards(at.Name)
	err = d.Remove(at.Name)
	if err == nil && p.FS.Watched() {
		if !info.IsDir() {
			p.FS.TellSelf(info, syscall.IN_ATTRIB)
		}
		p.FS.Tell(d, at.Name, syscall.IN_DELETE, 0, info)
		p.FS.Lost(info)
	}
	return err
}

func (p *Task) discards(name string) {
	if tell := p.Machine.Discards; tell != nil {
		tell(name)
	}
}

// A relativePath is a path, and the directory from which it is seen.
type relativePath struct {
	dir  int
	name string
}

// twoNames returns a handler of a call about two paths. Flags tells that a fifth argument has flags.
func twoNames(at, flags bool, f func(p *Task, from, to relativePath, flags int) error) handler {
	return func(p *Task, c *Call) (uintptr, error) {
		if !at {
			return 0, f(p, relativePath{process.AtWorkingDir, c.text(0)}, relativePath{process.AtWorkingDir, c.text(1)}, 0)
		}
		given := 0
		if flags {
			given = c.int(4)
		}
		return 0, f(p, relativePath{c.int(0), c.text(1)}, relativePath{c.int(2), c.text(3)}, given)
	}
}

// The flags of renameat2.
const noReplace, exchange, whiteout = 1, 2, 4

func rename(p *Task, oldPath, newPath relativePath, flags int) error {
	switch flags {
	case 0, noReplace, exchange:
	case whiteout, whiteout | noReplace:
		return p.refuseWith(syscall.EINVAL, "renameat2 with RENAME_WHITEOUT")
	default:
		return syscall.EINVAL
	}
	from, err := p.Locate(oldPath.dir, oldPath.name, false)
	if err != nil {
		return err
	}
	to, err := p.Locate(newPath.dir, newPath.name, false)
	if err == nil {
		err = mayRename(from, to, flags)
	}
	if err != nil {
		return err
	}
	p.discards(from.Name)
	d := p.FS.DiskOf(from.Name)
	var old, now fs.FileInfo
	if p.FS.Watched() {
		old, _ = d.Lstat(from.Name)
		now, _ = d.Lstat(to.Name)
	}
	switch flags {
	case exchange:
		err = hooks.OfDisk(d).Exchange(from.Name, to.Name)
	default:
		err = hooks.OfDisk(d).Rename(from.Name, to.Name, flags != noReplace)
	}
	if err != nil || old == nil || now != nil && vfs.InodeOf(now) == vfs.InodeOf(old) {
		return err
	}
	p.FS.TellMove(from.Name, to.Name, old)
	if flags != exchange && now != nil && !now.IsDir() {
		p.FS.TellSelf(now, syscall.IN_ATTRIB)
	}
	p.FS.TellSelf(old, syscall.IN_MOVE_SELF)
	if flags == exchange {
		p.FS.TellMove(to.Name, from.Name, now)
		p.FS.TellSelf(now, syscall.IN_MOVE_SELF)
	} else {
		p.FS.Lost(now)
	}
	return nil
}

// mayRename returns the errors of a rename that follow from its paths, in the order of Linux.
func mayRename(from, to process.Place, flags int) error {
	switch {
	case vfs.Virtual(from.Name) || vfs.Virtual(to.Name) || vfs.InMemory(from.Name) != vfs.InMemory(to.Name):
		return syscall.EXDEV
	case from.ReadOnly || to.ReadOnly:
		return syscall.EROFS
	case from.Dots == "" && to.Dots != "" && flags == noReplace:
		return syscall.EEXIST
	case from.Dots != "" || to.Dots != "":
		return syscall.EBUSY
	case !from.Exists:
		return cmp.Or(from.Err, error(syscall.ENOENT))
	case to.Err != nil:
		return to.Err
	case flags == noReplace && to.Exists:
		return syscall.EEXIST
	case flags == exchange && !to.Exists:
		return syscall.ENOENT
	case flags == exchange && to.Slash && !to.Mode.IsDir(),
		!from.Mode.IsDir() && (from.Slash || to.Slash && flags != exchange):
		return syscall.ENOTDIR
	}
	return nil
}

func link(p *Task, oldPath, newPath relativePath, flags int) error {
	if flags&^(process.AtFollow|process.AtEmptyPath) != 0 {
		return syscall.EINVAL
	}
	if flags&process.AtFollow == 0 {
		flags |= process.AtNoFollow
	}
	from, err := p.Existing(oldPath.dir, oldPath.name, flags)
	if err == nil && !from.Exists && from.Open == nil {
		err = p.statPlace(from, new(syscall.Stat_t))
	}
	if err != nil {
		return err
	}
	to, err := p.Vacant(newPath.dir, newPath.name, false)
	switch {
	case err != nil:
	case vfs.Virtual(to), from.Open == nil && (vfs.Virtual(from.Name) || vfs.InMemory(from.Name) != vfs.InMemory(to)):
		err = syscall.EXDEV
	case from.Open == nil:
		err = p.FS.DiskOf(to).Link(from.Name, to)
	case from.Open.Node() == nil || from.Open.Node().InMemory || vfs.InMemory(to):
		err = syscall.EXDEV
	default:
		err = from.Open.Node().Handle().LinkTo(to)
	}
	if err == nil && p.FS.Watched() {
		info, _ := p.FS.Changed(p.FS.DiskOf(to), to)
		p.FS.TellSelf(info, syscall.IN_ATTRIB)
		p.FS.TellName(to, syscall.IN_CREATE, 0)
	}
	return err
}

// symlink answers symlinkat and symlink, whose first name is a text.
func symlink(at bool) handler {
	return func(p *Task, c *Call) (uintptr, error) {
		dir, i := process.AtWorkingDir, 1
		if at {
			dir, i = c.int(1), 2
		}
		if err := process.CheckPath(c.text(0)); err != nil {
			return 0, err
		}
		name, err := p.Vacant(dir, c.text(i), false)
		if err != nil {
			return 0, err
		}
		if vfs.Virtual(name) {
			return 0, p.unchangeable(name)
		}
		err = p.FS.DiskOf(name).Symlink(c.text(0), name)
		if err == nil {
			p.FS.TellName(name, syscall.IN_CREATE, 0)
		}
		return 0, err
	}
}

// readlink answers readlinkat and readlink.
func readlink(at bool) handler {
	return func(p *Task, c *Call) (uintptr, error) {
		dir, i := process.AtWorkingDir, 0
		if at {
			dir, i = c.int(0), 1
		}
		if c.int(i+2) <= 0 {
			return 0, syscall.EINVAL
		}
		link, err := p.Existing(dir, c.text(i), process.AtNoFollow|process.AtEmptyPath)
		if err != nil {
			return 0, err
		}
		target, ok := p.Machine.SpecialLink(p.Process, link.Name)
		switch {
		case ok:
		case link.Host != nil && link.Target != "":
			target = link.Target
		case c.text(i) == "":
			if link.Open == nil || link.Open.Node() == nil {
				return 0, syscall.ENOENT
			}
			target, err = link.Open.Node().Handle().Target()
		case link.Open != nil:
			err = syscall.EINVAL
		case vfs.Virtual(link.Name):
			_, err = p.Machine.Special(p.Process, link.Name, 0)
			err = cmp.Or(err, error(syscall.EINVAL))
		default:
			target, err = p.target(link)
		}
		if err != nil {
			return 0, err
		}
		return c.put(i+1, []byte(target[:min(len(target), c.int(i+2))])), nil
	}
}
