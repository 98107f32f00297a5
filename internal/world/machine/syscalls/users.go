//go:build linux

package syscalls

import (
	"encoding/binary"
	"syscall"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// ambient is PR_CAP_AMBIENT, an option of prctl that package syscall lacks.
const ambient = 47

// become gives the process other credentials, unless there is an error.
func (p *Task) become(c *users.Credentials, err error) (uintptr, error) {
	if err == nil {
		p.Credentials = c
	}
	return 0, err
}

// An idKind is the user or the group. Its methods are the handlers of the calls about those ids.
type idKind bool

const ofUser, ofGroup idKind = true, false

func (k idKind) ids(p *Task) users.IDs {
	if k == ofUser {
		return p.Is().User
	}
	return p.Is().Group
}

func (k idKind) set(p *Task, change users.Change) (uintptr, error) {
	if k == ofUser {
		return p.become(p.Is().SetUser(change))
	}
	return p.become(p.Is().SetGroup(change))
}

func (k idKind) real(p *Task, _ *Call) (uintptr, error)      { return uintptr(k.ids(p).Real), nil }
func (k idKind) effective(p *Task, _ *Call) (uintptr, error) { return uintptr(k.ids(p).Effective), nil }

// three answers getresuid and getresgid.
func (k idKind) three(p *Task, c *Call) (uintptr, error) {
	ids := k.ids(p)
	for i, id := range [...]uint32{ids.Real, ids.Effective, ids.Saved} {
		store(c, i, id)
	}
	return 0, nil
}

func (k idKind) setOne(p *Task, c *Call) (uintptr, error) {
	if c.id(0) == users.Keep {
		return 0, syscall.EINVAL
	}
	return k.set(p, users.One(c.id(0)))
}

func (k idKind) setTwo(p *Task, c *Call) (uintptr, error) {
	return k.set(p, users.Two(c.id(0), c.id(1)))
}

func (k idKind) setThree(p *Task, c *Call) (uintptr, error) {
	return k.set(p, users.Three(c.id(0), c.id(1), c.id(2)))
}

// setForFiles answers setfsuid and setfsgid, which return the old id and never an error.
func (k idKind) setForFiles(p *Task, c *Call) (uintptr, error) {
	old := k.ids(p).Files
	if k == ofUser {
		_, _ = p.become(p.Is().SetUserForFiles(c.id(0)))
	} else {
		_, _ = k.set(p, users.ForFiles(c.id(0)))
	}
	return uintptr(old), nil
}

// asRealUser returns a handler that uses files with the real ids of its caller, as access does. That holds unless
// argument flags, if it is not 0, has AT_EACCESS.
func asRealUser(flags int, h handler) handler {
	return func(p *Task, c *Call) (r uintptr, err error) {
		if !p.FS.HasOwners || flags > 0 && c.int(flags)&process.AtEffective != 0 {
			return h(p, c)
		}
		is, real := p.Is(), p.Is().AsReal()
		if real.User == is.User && real.Group == is.Group && real.Effective == is.Effective {
			return h(p, c)
		}
		kernel.AsThread(otherUser{kernel.Thread().(vfs.Caller), real}, func() { r, err = h(p, c) })
		return r, err
	}
}

// An otherUser is a thread with other credentials than its process has.
type otherUser struct {
	vfs.Caller
	is *users.Credentials
}

func (u otherUser) Is() *users.Credentials { return u.is }

func (c *Call) id(i int) uint32 { return uint32(c.Args[i]) }

func groups(p *Task, c *Call) (uintptr, error) {
	list := p.Is().Groups
	switch room := c.int(0); {
	case room < 0 || room > 0 && room < len(list):
		return 0, syscall.EINVAL
	case room > 0 && len(list) > 0:
		b, _ := binary.Append(nil, binary.NativeEndian, list) // numbers can always be written
		c.put(1, b)
	}
	return uintptr(len(list)), nil
}

func setGroups(p *Task, c *Call) (uintptr, error) {
	const most = 65536
	switch {
	case !p.Is().Can(users.SetGID):
		return 0, syscall.EPERM
	case c.id(0) > most:
		return 0, syscall.EINVAL
	}
	list := make([]uint32, c.id(0))
	if len(list) > 0 {
		_, _ = binary.Decode(c.bytes(1, 4*uintptr(len(list))), binary.NativeEndian, list) // it has that size
	}
	return p.become(p.Is().SetGroups(list))
}

// The versions of the structures of capget and capset. The first has room for only 32 capabilities.
const firstVersion, secondVersion, thirdVersion = 0x19980330, 0x20071026, 0x20080522

// A halfOfSets has 32 bits each of the effective, the permitted and the inheritable capabilities.
type halfOfSets [3]uint32

// capabilities answers capget.
func capabilities(p *Task, c *Call) (uintptr, error) {
	var sets [2]halfOfSets
	for i, s := range [...]users.Set{p.Is().Effective, p.Is().Permitted, p.Is().Inheritable} {
		sets[0][i], sets[1][i] = uint32(s), uint32(s>>32)
	}
	switch load[uint32](c, 0) {
	case firstVersion:
		storeOptional(c, 1, &sets[0])
	case secondVersion, thirdVersion:
		storeOptional(c, 1, &sets)
	default:
		if store(c, 0, uint32(thirdVersion)); c.Args[1] != 0 {
			return 0, syscall.EINVAL
		}
	}
	return 0, nil
}

// setCapabilities answers capset.
func setCapabilities(p *Task, c *Call) (uintptr, error) {
	var sets [2]halfOfSets
	switch load[uint32](c, 0) {
	case firstVersion:
		sets[0] = load[halfOfSets](c, 1)
	case secondVersion, thirdVersion:
		sets = load[[2]halfOfSets](c, 1)
	default:
		store(c, 0, uint32(thirdVersion))
		return 0, syscall.EINVAL
	}
	whole := func(i int) users.Set { return users.Set(sets[0][i]) | users.Set(sets[1][i])<<32 }
	return p.become(p.Is().SetCapabilities(whole(0), whole(1), whole(2)))
}

// secureBits answers the options of prctl that get and set those, or the one that keeps capabilities.
func secureBits(p *Task, c *Call) (uintptr, error) {
	is := *p.Is()
	switch c.int(0) {
	case syscall.PR_GET_SECUREBITS:
		return uintptr(is.SecureBits), nil
	case syscall.PR_GET_KEEPCAPS:
		return uintptr(vfs.Bit(is.SecureBits&users.KeepCaps != 0)), nil
	case syscall.PR_SET_KEEPCAPS:
		if c.Args[1] > 1 {
			return 0, syscall.EINVAL
		}
		is.SecureBits = is.SecureBits&^users.KeepCaps | c.id(1)*users.KeepCaps
	case syscall.PR_SET_SECUREBITS:
		if is.SecureBits = c.id(1); !is.Can(users.SetPCap) {
			return 0, syscall.EPERM
		}
	}
	return p.become(&is, nil)
}

// boundingSet answers PR_CAPBSET_READ and PR_CAPBSET_DROP.
func boundingSet(p *Task, c *Call) (uintptr, error) {
	is, one := *p.Is(), users.Set(1)<<c.Args[1]
	switch {
	case c.Args[1] > users.Last:
		return 0, syscall.EINVAL
	case c.int(0) == syscall.PR_CAPBSET_READ:
		return uintptr(vfs.Bit(is.Bounding&one != 0)), nil
	case !is.Can(users.SetPCap):
		return 0, syscall.EPERM
	}
	is.Bounding &^= one
	return p.become(&is, nil)
}

// ambientSet answers PR_CAP_AMBIENT.
func ambientSet(p *Task, c *Call) (uintptr, error) {
	const isSet, raise, lower, clearAll = 1, 2, 3, 4
	is, one := *p.Is(), users.Set(1)<<c.Args[2]
	switch what := c.int(1); {
	case what < isSet || what > clearAll || c.Args[2] > users.Last:
		return 0, syscall.EINVAL
	case what == isSet:
		return uintptr(vfs.Bit(is.Ambient&one != 0)), nil
	case what == raise && is.Permitted&is.Inheritable&one == 0:
		return 0, syscall.EPERM
	case what == raise:
		is.Ambient |= one
	case what == lower:
		is.Ambient &^= one
	default:
		is.Ambient = 0
	}
	return p.become(&is, nil)
}
