package image

import (
	"cmp"
	"io/fs"
	"path"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

// MaxFile is the size of the largest file of a service.
const MaxFile = 1 << 30

// Disk returns the files of a service, as its disks have them.
func Disk(files []stack.File) (*hooks.Image, error) {
	return hooks.Images.New(func(to any) error {
		d := to.(*disk.Disk)
		for _, f := range files {
			if err := Put(d, f); err != nil {
				return err
			}
		}
		return nil
	})
}

// Put writes a file of a service to a disk.
func Put(d *disk.Disk, f stack.File) (err error) {
	name := cmp.Or(path.Clean(f.Path)[1:], ".")
	if f.Mode.IsDir() {
		return d.MkdirAll(name, 0o755)
	}
	data := f.Data
	if f.Source != "" {
		data, err = outside.ReadFile(f.Source, MaxFile)
	}
	if err = cmp.Or(err, d.MkdirAll(path.Dir(name), 0o755)); err != nil {
		return err
	}
	d.Remove(name) // an earlier file may have the name
	if f.Mode&fs.ModeSymlink != 0 {
		return d.Symlink(string(data), name)
	}
	return disk.WriteFile(d, name, data, f.Mode.Perm()|0o600)
}
