package users

import (
	"encoding/binary"
	"io/fs"
	"syscall"
)

// A Set of capabilities has a bit for each, by its number.
type Set uint64

// The capabilities that make a difference on a node.
const (
	Chown         Set = 1 << 0  // CAP_CHOWN
	OverrideModes Set = 1 << 1  // CAP_DAC_OVERRIDE
	FileOwner     Set = 1 << 3  // CAP_FOWNER
	Kill          Set = 1 << 5  // CAP_KILL
	SetGID        Set = 1 << 6  // CAP_SETGID
	SetUID        Set = 1 << 7  // CAP_SETUID
	SetPCap       Set = 1 << 8  // CAP_SETPCAP
	NetRaw        Set = 1 << 13 // CAP_NET_RAW
	SysChroot     Set = 1 << 18 // CAP_SYS_CHROOT
	Mknod         Set = 1 << 27 // CAP_MKNOD
	SetFCap       Set = 1 << 31 // CAP_SETFCAP
)

const (
	// Last is the highest number of a capability.
	Last = 40
	// Every has all capabilities.
	Every Set = 1<<(Last+1) - 1

	// ofDocker has the 14 that Docker gives to a container by default.
	ofDocker Set = 0xa80425fb
	// ofFiles has those that follow the user id for files.
	ofFiles Set = 0x1f | 1<<9 | 1<<27 | 1<<32
)

// The secure bits.
const (
	noRoot        = 1 << 0
	noSetuidFixup = 1 << 2
	KeepCaps      = 1 << 4
)

// Can reports whether the process has a capability in effect.
func (c *Credentials) Can(capability Set) bool { return c.Effective&capability != 0 }

// followUser adjusts the capabilities after a change of the user ids.
func (c *Credentials) followUser(old IDs) {
	if old.has(0) && !c.User.has(0) {
		if c.Ambient = 0; c.SecureBits&KeepCaps == 0 {
			c.Permitted, c.Effective = 0, 0
		}
	}
	if old.Effective == 0 && c.User.Effective != 0 {
		c.Effective = 0
	} else if old.Effective != 0 && c.User.Effective == 0 {
		c.Effective = c.Permitted
	}
}

// SetUserForFiles is setfsuid. Only this call lets the capabilities about files follow that id.
func (c Credentials) SetUserForFiles(id uint32) (*Credentials, error) {
	next, err := c.SetUser(ForFiles(id))
	switch {
	case err != nil || c.SecureBits&noSetuidFixup != 0:
	case c.User.Files == 0 && id != 0:
		next.Effective &^= ofFiles
	case c.User.Files != 0 && id == 0:
		next.Effective |= c.Permitted & ofFiles
	}
	return next, err
}

// SetCapabilities is capset.
func (c Credentials) SetCapabilities(effective, permitted, inheritable Set) (*Credentials, error) {
	effective, permitted, inheritable = effective&Every, permitted&Every, inheritable&Every
	mayInherit := c.Inheritable | c.Bounding
	if !c.Can(SetPCap) {
		mayInherit &= c.Inheritable | c.Permitted
	}
	if permitted&^c.Permitted|effective&^permitted|inheritable&^mayInherit != 0 {
		return nil, syscall.EPERM
	}
	c.Effective, c.Permitted, c.Inheritable = effective, permitted, inheritable
	c.Ambient &= permitted & inheritable
	return &c, nil
}

// MaySignal reports whether the process may send a signal to another.
func (c *Credentials) MaySignal(to *Credentials) bool {
	is := func(id uint32) bool { return id == to.User.Real || id == to.User.Saved }
	return c.Can(Kill) || is(c.User.Real) || is(c.User.Effective)
}

// FileCapabilities is the extended attribute in which setcap stores a Grant.
const FileCapabilities = "security.capability"

// A Grant has the capabilities of a program's file.
type Grant struct {
	Permitted, Inheritable Set
	Effective              bool
}

// ParseGrant reads a struct vfs_cap_data of revision 2 or 3.
func ParseGrant(b []byte) (g Grant, ok bool) {
	const second, third = 20, 24 // their sizes
	if !(len(b) == second && b[3] == 2 || len(b) == third && b[3] == 3) {
		return g, false
	}
	set := func(at int) Set {
		return (Set(binary.LittleEndian.Uint32(b[at:])) | Set(binary.LittleEndian.Uint32(b[at+8:]))<<32) & Every
	}
	return Grant{set(4), set(8), b[0]&1 != 0}, true
}

// AfterExec returns the credentials with which a program starts, given the mode, the owner and the capabilities of its
// file.
func (c Credentials) AfterExec(mode fs.FileMode, o Owner, g Grant) *Credentials {
	if g != (Grant{}) {
		c.Ambient = 0
	}
	if mode&fs.ModeSetuid != 0 {
		c.User.Effective, c.Ambient = o.User, 0
	}
	if mode&fs.ModeSetgid != 0 && mode&0o010 != 0 {
		c.Group.Effective, c.Ambient = o.Group, 0
	}
	c.User.Saved, c.User.Files = c.User.Effective, c.User.Effective
	c.Group.Saved, c.Group.Files = c.Group.Effective, c.Group.Effective
	c.Permitted, c.Effective = c.Ambient|g.Permitted&c.Bounding|g.Inheritable&c.Inheritable, c.Ambient
	if g.Effective {
		c.Effective = c.Permitted
	}
	if c.SecureBits &^= KeepCaps; c.SecureBits&noRoot == 0 && c.User.has(0) {
		if c.Permitted |= c.Inheritable | c.Bounding; c.User.Effective == 0 {
			c.Effective = c.Permitted
		}
	}
	return &c
}
