package disk

import (
	"io/fs"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// Files have owners only on a disk that has begun with a container's root file system. On any other disk, whoever
// calls owns all files. A view without owners can share a volume with one that has them. What it creates there belongs
// to anybody, since nobody knows which user its programs would have under Docker.

// anybody is the owner of a file that belongs to whoever calls.
var anybody = users.Owner{User: users.Keep, Group: users.Keep}

// ownerOf returns whom a file belongs to, as the caller sees it.
func (s *state) ownerOf(n *inode) users.Owner {
	if n.belongs != anybody {
		return n.belongs
	}
	c := s.caller()
	return users.Owner{User: c.User.Files, Group: c.Group.Files}
}

func (in diskInside) Chown(name string, to users.Owner) error {
	d := in.d
	return d.onName(OpChmod, name, func(clean string) error {
		n, _, err := d.st.resolve(clean, false)
		if err != nil {
			return err
		}
		return d.chown(n, clean, to)
	})
}

// caller returns who uses a disk whose files have owners. The test and the simulator act as root.
func (s *state) caller() *users.Credentials {
	if s.ancient {
		return users.Root
	}
	if u, ok := kernel.Thread().(hooks.User); ok && u.Is() != users.Ordinary {
		return u.Is()
	}
	return users.Root
}

// may reports whether the caller may use a file in some ways, such as users.Read.
func (s *state) may(ways fs.FileMode, n *inode) bool {
	if !s.hasOwners {
		return n.mode>>6&ways == ways
	}
	return s.caller().May(ways, n.mode, s.ownerOf(n))
}

// owns reports whether the caller may do what only the owner of a file may.
func (s *state) owns(n *inode) bool { return !s.hasOwners || s.caller().Owns(s.ownerOf(n)) }

// mayChange tells whether an entry may be added to a directory, or be removed from it.
func (s *state) mayChange(p place) error {
	switch {
	case s.frozen(p.dir):
		return syscall.EROFS
	case !s.may(users.Write, p.dir):
		return syscall.EACCES
	case p.node != nil && s.isMountPoint(p):
		return syscall.EBUSY
	case p.node != nil && s.sticks(p.node, p.dir):
		return syscall.EPERM
	}
	return nil
}

// sticks reports whether the sticky bit of a directory keeps the caller from taking a file out of it.
func (s *state) sticks(n, dir *inode) bool {
	return dir.mode&fs.ModeSticky != 0 && !s.owns(dir) && !s.owns(n)
}

// mayMove reports whether the permission bits of what is at p let it move to q. A directory that gets another parent
// has its entry ".." changed.
func (s *state) mayMove(p, q place) bool {
	return !p.node.isDir() || p.dir.number == q.dir.number || s.may(users.Write, p.node)
}

// adopt gives a new file to the caller, and to the volume of its directory. A directory with the set-group-ID bit
// passes its group on.
func (s *state) adopt(n, dir *inode) {
	if n.volume = dir.volume; !s.hasOwners {
		if n.volume != 0 {
			n.belongs = anybody
		}
		return
	}
	c := s.caller()
	if n.belongs = (users.Owner{User: c.User.Files, Group: c.Group.Files}); dir.mode&fs.ModeSetgid != 0 {
		if n.belongs.Group = s.ownerOf(dir).Group; n.isDir() {
			n.mode |= fs.ModeSetgid
		}
	}
}

// chown gives a file another owner. Either id may be users.Keep.
func (d *Disk) chown(n *inode, clean string, to users.Owner) error {
	if d.st.frozen(n) {
		return syscall.EROFS
	}
	asks := to != users.Owner{User: users.Keep, Group: users.Keep}
	from := d.st.ownerOf(n)
	if to.User == users.Keep {
		to.User = from.User
	}
	if to.Group == users.Keep {
		to.Group = from.Group
	}
	mode := n.mode
	if !n.isDir() { // the program would run as its new owner
		if mode &^= fs.ModeSetuid; mode&0o010 != 0 {
			mode &^= fs.ModeSetgid
		}
	}
	if !d.st.hasOwners || asks && !d.st.caller().MayGive(from, to) || mode != n.mode && !d.st.owns(n) {
		return syscall.EPERM
	}
	n = d.setMode(n, clean, mode)
	if n.belongs = to; !n.isDir() {
		grants := func(a hooks.Attribute) bool { return a.Name == users.FileCapabilities }
		n.attributes = slices.DeleteFunc(slices.Clone(n.attributes), grants)
	}
	return nil
}

// Chown gives the file another owner. Either id may be users.Keep.
func (f *file) Chown(to users.Owner) error {
	return f.describeAnew(func(n *inode) error { return f.d.chown(n, f.path, to) })
}

// Owner returns whom the file belongs to. It reports false if the files of its disk have no owners.
func (i *fileInfo) Owner() (users.Owner, bool) { return i.belongs, i.hasOwner }
