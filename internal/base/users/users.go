// Package users has Linux's rules on who a process is, and on what it may do. They are those of the manual pages
// credentials(7) and capabilities(7). The package knows no process and no disk.
package users

import (
	"io/fs"
	"slices"
	"syscall"
)

// Keep stands for an id that a call leaves as it is. Programs write it as -1.
const Keep = ^uint32(0)

// IDs are the user ids of a process, or its group ids. Files is the one that counts for the file system.
type IDs struct{ Real, Effective, Saved, Files uint32 }

func all(id uint32) IDs { return IDs{id, id, id, id} }

// has reports whether a process may take an id without a capability.
func (ids IDs) has(id uint32) bool { return id == ids.Real || id == ids.Effective || id == ids.Saved }

// Credentials say who a process is. Processes share them, so each change returns a copy.
type Credentials struct {
	User, Group IDs
	Groups      []uint32 // the supplementary ones, sorted

	Permitted, Effective, Inheritable, Bounding, Ambient Set
	SecureBits                                           uint32
}

// OrdinaryID is the user and the group of all programs on a node that has no container image.
const OrdinaryID = 1000

var (
	// Ordinary are the credentials of those programs.
	Ordinary = &Credentials{User: all(OrdinaryID), Group: all(OrdinaryID), Groups: []uint32{OrdinaryID}, Bounding: Every}
	// Root are the credentials of root in a container.
	Root = InContainer(0, 0, nil)
)

// InContainer returns the credentials with which Docker starts a process.
func InContainer(user, group uint32, more []uint32) *Credentials {
	c := &Credentials{User: all(user), Group: all(group), Bounding: ofDocker}
	c.Groups = slices.Compact(slices.Sorted(slices.Values(append([]uint32{group}, more...))))
	if user == 0 {
		c.Permitted, c.Effective = ofDocker, ofDocker
	}
	return c
}

// A Change computes the ids that a call such as setreuid gives to a process. It reports false if the process has no
// right to them. A privileged process may take any.
type Change func(old IDs, privileged bool) (IDs, bool)

// One is setuid or setgid.
func One(id uint32) Change {
	return func(ids IDs, privileged bool) (IDs, bool) {
		if privileged {
			return all(id), true
		}
		ids.Effective, ids.Files = id, id
		return ids, id == ids.Real || id == ids.Saved
	}
}

// Two is setreuid or setregid.
func Two(real, effective uint32) Change {
	return func(old IDs, privileged bool) (IDs, bool) {
		ids, ok := Three(real, effective, Keep)(old, privileged)
		if ids.Files = ids.Effective; real != Keep || effective != Keep && effective != old.Real {
			ids.Saved = ids.Effective
		}
		return ids, ok && (privileged || real == Keep || real == old.Real || real == old.Effective)
	}
}

// Three is setresuid or setresgid.
func Three(real, effective, saved uint32) Change {
	return func(old IDs, privileged bool) (IDs, bool) {
		ok := true
		take := func(id, was uint32) uint32 {
			if id == Keep {
				return was
			}
			ok = ok && (privileged || old.has(id))
			return id
		}
		ids := IDs{Real: take(real, old.Real), Effective: take(effective, old.Effective), Saved: take(saved, old.Saved)}
		if ids.Files = old.Files; ids != old || effective != Keep { // a call without an effect leaves this one too
			ids.Files = ids.Effective
		}
		return ids, ok
	}
}

// ForFiles is setfsuid or setfsgid.
func ForFiles(id uint32) Change {
	return func(ids IDs, privileged bool) (IDs, bool) {
		ok := id != Keep && (privileged || ids.has(id) || id == ids.Files)
		ids.Files = id
		return ids, ok
	}
}

// SetUser changes the user ids. A process that stops being root loses its capabilities.
func (c Credentials) SetUser(change Change) (*Credentials, error) {
	old := c.User
	var ok bool
	if c.User, ok = change(old, c.Can(SetUID)); !ok {
		return nil, syscall.EPERM
	}
	if c.SecureBits&noSetuidFixup == 0 {
		c.followUser(old)
	}
	return &c, nil
}

// SetGroup changes the group ids.
func (c Credentials) SetGroup(change Change) (*Credentials, error) {
	var ok bool
	if c.Group, ok = change(c.Group, c.Can(SetGID)); !ok {
		return nil, syscall.EPERM
	}
	return &c, nil
}

// SetGroups replaces the supplementary groups.
func (c Credentials) SetGroups(groups []uint32) (*Credentials, error) {
	if !c.Can(SetGID) {
		return nil, syscall.EPERM
	}
	c.Groups = slices.Sorted(slices.Values(groups))
	return &c, nil
}

// AsReal returns the credentials by which access(2) judges.
func (c Credentials) AsReal() *Credentials {
	if c.User.Files, c.Group.Files, c.Effective = c.User.Real, c.Group.Real, 0; c.User.Real == 0 {
		c.Effective = c.Permitted
	}
	return &c
}

// An Owner is the user and the group that a file belongs to.
type Owner struct{ User, Group uint32 }

// The ways to use a file, as the bits of a mode.
const Read, Write, Execute = 4, 2, 1

// InGroup reports whether the process is a member of a group.
func (c *Credentials) InGroup(group uint32) bool {
	return group == c.Group.Files || slices.Contains(c.Groups, group)
}

// Owns reports whether the process may do to a file what only its owner may, such as change its mode.
func (c *Credentials) Owns(o Owner) bool { return c.User.Files == o.User || c.Can(FileOwner) }

// May reports whether the process may use a file in some ways, such as Read|Write.
func (c *Credentials) May(ways, mode fs.FileMode, o Owner) bool {
	granted := mode
	if c.User.Files == o.User {
		granted = mode >> 6
	} else if c.InGroup(o.Group) {
		granted = mode >> 3
	}
	return granted&ways == ways || c.Can(OverrideModes) && (ways&Execute == 0 || mode.IsDir() || mode&0o111 != 0)
}

// MayGive reports whether the process may give a file another owner.
func (c *Credentials) MayGive(from, to Owner) bool {
	keepsIt := c.User.Files == from.User && to.User == from.User
	return c.Can(Chown) || keepsIt && (to.Group == from.Group || c.InGroup(to.Group))
}
