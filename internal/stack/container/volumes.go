package container

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

// keepOnlyVolumes gives the node the disk of a new container: its volumes stay, and all else is as in its image.
func (c *Container) keepOnlyVolumes() {
	d, image := c.node.Disk(), disk.New(disk.Options{})
	if c.Files != nil {
		image = disk.New(disk.Options{Files: c.Files})
	}
	var volumes, lost []string
	for _, dir := range c.Volumes {
		volumes = append(volumes, diskName(dir))
	}
	leadsToVolume := func(dir string) bool {
		return dir == "." || slices.ContainsFunc(volumes, func(v string) bool { return strings.HasPrefix(v, dir+"/") })
	}
	outside := func(from *disk.Disk, each func(name string, isDir bool)) {
		fs.WalkDir(from, ".", func(name string, e fs.DirEntry, err error) error {
			switch {
			case err != nil: // a fault of the disk leaves something
			case slices.Contains(volumes, name) && e.IsDir():
				return fs.SkipDir
			case !slices.Contains(volumes, name) && !leadsToVolume(name):
				each(name, e.IsDir())
			}
			return nil
		})
	}
	hooks.OfDisk(d).Equip(func() {
		var names []string
		outside(d, func(name string, isDir bool) {
			names = append(names, name)
			if _, err := image.Lstat(name); err != nil && !isDir && !isSystemFile(name) {
				lost = append(lost, "/"+name)
			}
		})
		for _, name := range slices.Backward(names) {
			d.Remove(name)
		}
		outside(image, func(name string, _ bool) { copyEntry(d, name, image, name) })
		c.renewBoundFiles(d, image)
	})
	c.node.Machine.ChangeDisk()
	if lost != nil {
		const shown = 3
		if len(lost) > shown+1 {
			lost = append(lost[:shown], source.Count(len(lost)-shown, "more file"))
		}
		c.runtime.World.Logf("node %s gets a new container, which keeps only volumes, and so lacks %s", c.Name, strings.Join(lost, ", "))
	}
}

// renewBoundFiles brings the files that are mounted from the repository up to date with an image. What the programs
// have added to them stays.
func (c *Container) renewBoundFiles(d, image *disk.Disk) {
	if c.formerFiles == nil {
		return
	}
	former := disk.New(disk.Options{Files: c.formerFiles})
	c.formerFiles = nil
	for _, dir := range c.Bound {
		fs.WalkDir(former, diskName(dir), func(name string, e fs.DirEntry, err error) error {
			if err == nil && !e.IsDir() {
				d.Remove(name)
			}
			return nil
		})
		fs.WalkDir(image, diskName(dir), func(name string, _ fs.DirEntry, _ error) error {
			copyEntry(d, name, image, name)
			return nil
		})
	}
}

// isSystemFile reports whether a name is where a node has files of its own, which no program would miss.
func isSystemFile(name string) bool {
	dir := path.Dir(name)
	return path.Base(dir) == "bin" || strings.HasPrefix(name, "etc/") || strings.HasPrefix(name, "tmp/") || name == "var/run"
}

// copyEntry copies a file, a link or an empty directory. A fault of a disk may keep it from that.
func copyEntry(to *disk.Disk, name string, from *disk.Disk, old string) error {
	info, err := from.Lstat(old)
	if err != nil {
		return err
	}
	if info.IsDir() {
		return to.MkdirAll(name, info.Mode().Perm())
	}
	to.Remove(name)
	if target, err := from.Readlink(old); err == nil {
		return to.Symlink(target, name)
	} else if !info.Mode().IsRegular() {
		return nil // a socket means nothing without its server
	}
	data, err := disk.ReadFile(from, old)
	if err != nil {
		return err
	}
	return disk.WriteFile(to, name, data, info.Mode().Perm())
}

// inherit fills the volumes of a new node with what jobs have left in them.
func (c *Container) inherit(volumes []control.Inherited) {
	for _, v := range volumes {
		if c.Sharing.Covers(v.To) { // it has the files already, which become as durable as a copy would be
			d := c.node.Disk()
			hooks.OfDisk(d).Equip(func() { _ = hooks.OfDisk(d).SyncAll() }) // no fault strikes it
			continue
		}
		from, to, dir := c.runtime.Nodes.Named(v.Node).Disk(), c.node.Disk(), diskName(v.From)
		hooks.OfDisk(to).Equip(func() {
			hooks.OfDisk(from).Equip(func() {
				c.emptyDirectory(to, diskName(v.To))
				err := fs.WalkDir(from, dir, func(name string, _ fs.DirEntry, err error) error {
					if err != nil {
						return err
					}
					copied := path.Join(diskName(v.To), strings.TrimPrefix(name, dir))
					if c.Sharing.Covers("/" + copied) {
						return nil
					}
					if err = copyEntry(to, copied, from, name); err == nil && c.Image != nil {
						c.passOn(to, copied, from, name)
					}
					return err
				})
				if err != nil {
					c.runtime.World.Logf("node %s does not get all that %s has left in %s: %v", c.Name, v.Node, v.From, err)
				}
			})
		})
	}
}

// passOn gives a copy on the node's disk the mode and the owner of the file that a job has left. If the job's files
// have no owners, the copy goes to the container's user.
func (c *Container) passOn(to *disk.Disk, name string, from *disk.Disk, old string) {
	info, err := from.Lstat(old)
	if err != nil {
		return
	}
	owner, ok := hooks.OwnerOf(info)
	if user := c.Image.User; !ok {
		owner = users.Owner{User: user.User.Real, Group: user.Group.Real}
	}
	if hooks.OfDisk(to).Chown(name, owner) == nil && info.Mode()&fs.ModeSymlink == 0 {
		to.Chmod(name, info.Mode())
	}
}

// diskName returns the name that a disk has for an absolute path.
func diskName(name string) string { return cmp.Or(path.Clean("/" + name)[1:], ".") }

// emptyDirectory removes what it can, except in shared volumes. A fault of the disk may leave something.
func (c *Container) emptyDirectory(d *disk.Disk, dir string) {
	if c.Sharing.Covers(path.Join("/", dir)) {
		return
	}
	entries, _ := d.ReadDir(dir)
	for _, e := range entries {
		if e.IsDir() {
			c.emptyDirectory(d, path.Join(dir, e.Name()))
		}
		d.Remove(path.Join(dir, e.Name()))
	}
}
