//go:build linux

package machine

import (
	"cmp"
	"io/fs"
	"syscall"

	"github.com/terrella-go/terrella/internal/hooks"
)

// unlink returns a handler of unlinkat, or of unlink or rmdir with the flags that these stand for.
func unlink(at bool, flags int) handler {
	return func(p *Process, c *call) (uintptr, error) {
		if at {
			return 0, p.remove(c.int(0), c.text(1), c.int(2))
		}
		return 0, p.remove(atWorkingDir, c.text(0), flags)
	}
}

func (p *Process) remove(dir int, name string, flags int) error {
	if flags&^atRemoveDir != 0 {
		return syscall.EINVAL
	}
	wantDir := flags != 0
	at, err := p.locate(dir, name, false)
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
	case virtual(at.Name):
		return syscall.EACCES
	}
	d := p.disk()
	info, err := d.Lstat(at.Name)
	switch {
	case err != nil:
		return err
	case at.Fixed && (wantDir || !at.Slash):
		return syscall.EACCES
	case !wantDir && info.IsDir():
		return syscall.EISDIR
	case (wantDir || at.Slash) && !info.IsDir():
		return syscall.ENOTDIR
	}
	err = d.Remove(at.Name)
	if err == nil && len(p.watchers) > 0 {
		if !info.IsDir() {
			p.tellSelf(info, syscall.IN_ATTRIB)
		}
		p.tell(d, at.Name, syscall.IN_DELETE, 0, info)
		p.lost(info)
	}
	return err
}

// A relativePath is a path, and the directory from which it is seen.
type relativePath struct {
	dir  int
	name string
}

// twoNames returns a handler of a call about two paths. Flags tells that a fifth argument has flags.
func twoNames(at, flags bool, f func(p *Process, from, to relativePath, flags int) error) handler {
	return func(p *Process, c *call) (uintptr, error) {
		if !at {
			return 0, f(p, relativePath{atWorkingDir, c.text(0)}, relativePath{atWorkingDir, c.text(1)}, 0)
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

func rename(p *Process, oldPath, newPath relativePath, flags int) error {
	switch flags {
	case 0, noReplace, exchange:
	case whiteout, whiteout | noReplace:
		return p.refuseWith(syscall.EINVAL, "renameat2 with RENAME_WHITEOUT")
	default:
		return syscall.EINVAL
	}
	from, err := p.locate(oldPath.dir, oldPath.name, false)
	if err != nil {
		return err
	}
	to, err := p.locate(newPath.dir, newPath.name, false)
	if err == nil {
		err = mayRename(from, to, flags)
	}
	if err != nil {
		return err
	}
	d := p.disk()
	var old, now fs.FileInfo
	if len(p.watchers) > 0 {
		old, _ = d.Lstat(from.Name)
		now, _ = d.Lstat(to.Name)
	}
	switch flags {
	case exchange:
		err = hooks.Exchange(d, from.Name, to.Name)
	default:
		err = hooks.Rename(d, from.Name, to.Name, flags != noReplace)
	}
	if err != nil || old == nil || now != nil && inodeOf(now) == inodeOf(old) {
		return err
	}
	p.tellMove(from.Name, to.Name, old)
	if flags != exchange && now != nil && !now.IsDir() {
		p.tellSelf(now, syscall.IN_ATTRIB)
	}
	p.tellSelf(old, syscall.IN_MOVE_SELF)
	if flags == exchange {
		p.tellMove(to.Name, from.Name, now)
		p.tellSelf(now, syscall.IN_MOVE_SELF)
	} else {
		p.lost(now)
	}
	return nil
}

// mayRename returns the errors of a rename that follow from its paths, in the order of Linux.
func mayRename(from, to place, flags int) error {
	switch {
	case virtual(from.Name) || virtual(to.Name):
		return syscall.EXDEV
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

func (p *Process) tellMove(from, to string, info fs.FileInfo) {
	cookie := p.moves.Add(1)
	p.tell(p.disk(), from, syscall.IN_MOVED_FROM, cookie, info)
	p.tell(p.disk(), to, syscall.IN_MOVED_TO, cookie, info)
}

func link(p *Process, oldPath, newPath relativePath, flags int) error {
	if flags&^(atFollow|atEmptyPath) != 0 {
		return syscall.EINVAL
	}
	if flags&atFollow == 0 {
		flags |= atNoFollow
	}
	from, err := p.existing(oldPath.dir, oldPath.name, flags)
	if err == nil && !from.Exists && from.open == nil {
		err = p.statPlace(from, new(syscall.Stat_t))
	}
	if err != nil {
		return err
	}
	to, err := p.vacant(newPath.dir, newPath.name, false)
	switch {
	case err != nil:
	case virtual(to), from.open == nil && virtual(from.Name):
		err = syscall.EXDEV
	case from.open == nil:
		err = p.disk().Link(from.Name, to)
	case from.open.node() == nil || from.open.node().memory:
		err = syscall.EXDEV
	default:
		err = from.open.node().handle().LinkTo(to)
	}
	if err == nil && len(p.watchers) > 0 {
		info, _ := p.disk().Lstat(to)
		p.tellSelf(info, syscall.IN_ATTRIB)
		p.tellName(to, syscall.IN_CREATE, 0)
	}
	return err
}

// symlink answers symlinkat and symlink, whose first name is a text.
func symlink(at bool) handler {
	return func(p *Process, c *call) (uintptr, error) {
		dir, i := atWorkingDir, 1
		if at {
			dir, i = c.int(1), 2
		}
		if err := checkPath(c.text(0)); err != nil {
			return 0, err
		}
		name, err := p.vacant(dir, c.text(i), false)
		if err != nil {
			return 0, err
		}
		if virtual(name) {
			return 0, syscall.EACCES
		}
		err = p.disk().Symlink(c.text(0), name)
		if err == nil {
			p.tellName(name, syscall.IN_CREATE, 0)
		}
		return 0, err
	}
}

// readlink answers readlinkat and readlink.
func readlink(at bool) handler {
	return func(p *Process, c *call) (uintptr, error) {
		dir, i := atWorkingDir, 0
		if at {
			dir, i = c.int(0), 1
		}
		if c.int(i+2) <= 0 {
			return 0, syscall.EINVAL
		}
		link, err := p.existing(dir, c.text(i), atNoFollow|atEmptyPath)
		if err != nil {
			return 0, err
		}
		target, ok := p.specialLink(link.Name)
		switch {
		case ok:
		case c.text(i) == "":
			if link.open == nil || link.open.node() == nil {
				return 0, syscall.ENOENT
			}
			target, err = link.open.node().handle().Target()
		case link.open != nil:
			err = syscall.EINVAL
		default:
			target, err = p.disk().Readlink(link.Name)
		}
		if err != nil {
			return 0, err
		}
		return uintptr(copy(c.bytes(i+1, uintptr(c.int(i+2))), target)), nil
	}
}
