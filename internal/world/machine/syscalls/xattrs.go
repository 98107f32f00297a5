//go:build linux

package syscalls

import (
	"io/fs"
	"slices"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// Real programs have extended attributes, as on an ext4 that is mounted without access control lists. See xattr(7).

type attributeHandler func(p *Task, at process.Place, c *Call) (uintptr, error)

func init() {
	// Each call is followed by one that follows no link, and by one that takes a descriptor.
	for first, f := range map[uintptr]attributeHandler{
		syscall.SYS_SETXATTR: setAttribute, syscall.SYS_GETXATTR: getAttribute,
		syscall.SYS_LISTXATTR: listAttributes, syscall.SYS_REMOVEXATTR: removeAttribute,
	} {
		h := func(p *Task, c *Call) (_ uintptr, err error) {
			if p.Program == nil {
				return refused(syscall.ENOTSUP)(p, c)
			}
			var at process.Place
			if c.Trap == first+2 {
				at.Open, err = p.Files.Get(c.int(0))
			} else {
				at, err = p.Existing(process.AtWorkingDir, c.text(0), process.AtNoFollow*int(c.Trap-first))
			}
			if err != nil {
				return 0, err
			}
			return f(p, at, c)
		}
		table[first], table[first+1], table[first+2] = h, h, h
	}
}

// attributesAt returns the attributes of a file. Those that are on no disk have none.
func (p *Task) attributesAt(at process.Place) (all []hooks.Attribute, err error) {
	if at.Open != nil && at.Open.Node() == nil || vfs.Virtual(at.Name) {
		return nil, nil
	}
	err = p.change(at, func(f *vfs.DiskFile) error {
		all = hooks.AttributesOf(f.Info())
		return nil
	})
	return all, err
}

// mayUseAttribute tells whether the caller may read an attribute, or write it.
func (p *Task) mayUseAttribute(at process.Place, name string, way fs.FileMode) error {
	const longest = 255
	space, _, _ := strings.Cut(name, ".")
	switch {
	case name == "" || len(name) > longest:
		return syscall.ERANGE
	case space == name || space != "user" && space != "security" && space != "trusted":
		return syscall.ENOTSUP
	}
	var s syscall.Stat_t
	if err := p.statPlace(at, &s); err != nil {
		return err
	}
	switch kind := s.Mode & syscall.S_IFMT; {
	case space == "user" && (kind == syscall.S_IFREG || kind == syscall.S_IFDIR):
		if !p.FS.Permits(way, &s) {
			return syscall.EACCES
		}
	case way == users.Write && (name != users.FileCapabilities || !p.Is().Can(users.SetFCap)):
		return syscall.EPERM
	}
	return nil
}

func called(name string) func(hooks.Attribute) bool {
	return func(a hooks.Attribute) bool { return a.Name == name }
}

// putText stores a text where argument i points to, if the next argument says that it has room. With 0 there, the
// caller asks only for the size.
func (c *Call) putText(i int, text string) (uintptr, error) {
	switch room := c.Args[i+1]; {
	case room == 0:
		return uintptr(len(text)), nil
	case room < uintptr(len(text)):
		return 0, syscall.ERANGE
	}
	return c.put(i, []byte(text)), nil
}

func getAttribute(p *Task, at process.Place, c *Call) (uintptr, error) {
	name := c.text(1)
	if err := p.mayUseAttribute(at, name, users.Read); err != nil {
		return 0, err
	}
	all, err := p.attributesAt(at)
	if err != nil {
		return 0, err
	}
	if i := slices.IndexFunc(all, called(name)); i >= 0 {
		return c.putText(2, string(all[i].Value))
	}
	return 0, syscall.ENODATA
}

func listAttributes(p *Task, at process.Place, c *Call) (uintptr, error) {
	all, err := p.attributesAt(at)
	if err != nil {
		return 0, err
	}
	names := ""
	for _, a := range all {
		names += a.Name + "\x00"
	}
	return c.putText(1, names)
}

func setAttribute(p *Task, at process.Place, c *Call) (uintptr, error) {
	const create, replace, largest = 1, 2, 1 << 16 // XATTR_CREATE, XATTR_REPLACE, XATTR_SIZE_MAX
	// Tools set an access control list of this size in place of chmod, and fall back on that call.
	const plainList = 4 + 3*8
	name, size, flags := c.text(1), c.Args[3], c.int(4)
	switch {
	case flags&^(create|replace) != 0:
		return 0, syscall.EINVAL
	case size > largest:
		return 0, syscall.E2BIG
	case strings.HasPrefix(name, "system.posix_acl_") && size > plainList:
		return 0, p.refuseWith(syscall.ENOTSUP, "an access control list")
	}
	a := hooks.Attribute{Name: name, Value: slices.Clone(c.bytes(2, size))}
	if _, valid := users.ParseGrant(a.Value); name == users.FileCapabilities && !valid {
		return 0, syscall.EINVAL
	}
	return 0, p.editAttributes(at, name, func(all []hooks.Attribute, i int) ([]hooks.Attribute, error) {
		switch {
		case i >= 0 && flags&create != 0:
			return nil, syscall.EEXIST
		case i >= 0:
			all[i] = a
		case flags&replace != 0:
			return nil, syscall.ENODATA
		default:
			all = append(all, a)
		}
		if !fitInBlock(all) {
			return nil, syscall.ENOSPC
		}
		return all, nil
	})
}

// fitInBlock reports whether ext4 has room for the attributes of one file.
func fitInBlock(all []hooks.Attribute) bool {
	const header, entry = 32, 16
	size := header
	for _, a := range all {
		size += entry + len(a.Name) + len(a.Value)
	}
	return size <= vfs.BlockSize
}

func removeAttribute(p *Task, at process.Place, c *Call) (uintptr, error) {
	return 0, p.editAttributes(at, c.text(1), func(all []hooks.Attribute, i int) ([]hooks.Attribute, error) {
		if i < 0 {
			return nil, syscall.ENODATA
		}
		return slices.Delete(all, i, i+1), nil
	})
}

// editAttributes calls edit with the attributes of a file, and the index of the one with a name, or -1.
func (p *Task) editAttributes(at process.Place, name string,
	edit func([]hooks.Attribute, int) ([]hooks.Attribute, error)) error {
	if err := p.mayUseAttribute(at, name, users.Write); err != nil {
		return err
	}
	return p.change(at, func(f *vfs.DiskFile) error {
		err := f.Handle().ChangeAttributes(func(all []hooks.Attribute) ([]hooks.Attribute, error) {
			return edit(all, slices.IndexFunc(all, called(name)))
		})
		if err == nil {
			f.Tell(syscall.IN_ATTRIB)
		}
		return err
	})
}
