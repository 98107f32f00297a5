package disk

import (
	"io/fs"
	"slices"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// Real programs can give files extended attributes, and make the nodes of devices. A crash treats an attribute as it
// treats the permission bits.

func (in diskInside) MakeDevice(name string, mode fs.FileMode, number uint64) error {
	d := in.d
	return d.onName(OpOpen, name, func(clean string) error {
		p, err := d.st.find(clean)
		if err != nil {
			return err
		} else if p.node != nil {
			return syscall.EEXIST
		}
		n, err := d.create(p, clean, mode)
		if err == nil {
			d.st.own(n.number).device = number
		}
		return err
	})
}

// ChangeAttributes replaces the extended attributes by what edit makes of a copy of them. Edit must not use the disk.
func (f *file) ChangeAttributes(edit func([]hooks.Attribute) ([]hooks.Attribute, error)) error {
	return f.describeAnew(func(n *inode) error {
		if f.st.frozen(n) {
			return syscall.EROFS
		}
		attributes, err := edit(slices.Clone(n.attributes))
		if err == nil {
			f.d.setMode(n, f.path, n.mode).attributes = attributes
		}
		return err
	})
}

// Attributes returns the extended attributes, which the caller must not change.
func (i *fileInfo) Attributes() []hooks.Attribute { return i.attributes }

// Device returns the number of the device that the file stands for.
func (i *fileInfo) Device() uint64 { return i.device }
