package image

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A root is the file system of a container: an image with its mounts.
type root struct {
	files     *hooks.Image
	name      string // tells it from others
	user      *users.Credentials
	home, dir string // of that user, and the working directory
}

// mount lays the mounts of a container over an image.
func mount(m *images.Image, o *stack.Overrides) (r root, err error) {
	list := make([]hooks.RootFile, len(m.Files))
	for i, f := range m.Files {
		list[i] = hooks.RootFile{
			Name: f.Name, Mode: f.Mode, Owner: users.Owner{User: f.UID, Group: f.GID}, ModTime: f.ModTime,
			Size: f.Size, Target: f.Target, Inode: uint64(f.Contents),
		}
		if f.Mode.IsRegular() {
			list[i].Origin = m.Path(f)
		}
	}
	if r.files, err = hooks.Images.NewRoot(list); err != nil {
		return r, err
	}
	files, sum := slices.Clone(o.Files), sha256.New()
	for i := range files {
		f := &files[i]
		if f.Source != "" {
			if f.Data, err = outside.ReadFile(f.Source, MaxFile); err != nil {
				return r, err
			}
			if info, err := os.Stat(f.Source); err == nil { // servers refuse a key that others can read
				f.Mode &^= 0o077 &^ info.Mode()
			}
		}
		fmt.Fprintf(sum, "%q %v %x\n", f.Path, f.Mode, sha256.Sum256(f.Data))
	}
	r.dir = path.Join("/", cmp.Or(o.Dir, m.Config.WorkingDir))
	r.name = fmt.Sprintf("%s %q %#v %x", m.ID, m.Path(images.File{}), o.Mounts, sum.Sum(nil))
	r.files, err = hooks.Images.Extend(r.files, func(to any) error {
		d := to.(*disk.Disk)
		passwd, _ := disk.ReadFile(d, "etc/passwd") // an image needs neither
		groups, _ := disk.ReadFile(d, "etc/group")
		r.user, r.home, err = users.Lookup(cmp.Or(o.User, m.Config.User), o.Groups, string(passwd), string(groups))
		if err != nil {
			return err
		}
		mounts := mounter{d, users.Owner{User: r.user.User.Real, Group: r.user.Group.Real}, nil}
		for _, dir := range m.Config.Volumes {
			mounts.list = append(mounts.list, stack.Mount{Path: path.Join("/", dir)})
		}
		mounts.list = append(mounts.list, o.Mounts...)
		slices.SortStableFunc(mounts.list, func(a, b stack.Mount) int { return len(a.Path) - len(b.Path) })
		return mounts.all(files, slices.Concat([]string{"/dev", "/proc", "/sys", r.dir}, m.Config.Volumes))
	})
	return r, err
}

// A mounter changes the disk of an image. What comes from the host belongs to the container's user, as it does with
// Docker Desktop.
type mounter struct {
	disk  *disk.Disk
	owner users.Owner
	list  []stack.Mount // an outer one comes before those in it
}

// all mounts some files, and makes those of some directories that are missing.
func (m mounter) all(files []stack.File, dirs []string) error {
	for _, mount := range m.list {
		at, err := hooks.OfDisk(m.disk).Locate(mount.Path, true, nil)
		if mount.Hides && err == nil && at.Exists && at.Name != "." {
			if err := m.disk.RemoveAll(at.Name); err != nil {
				return err
			}
		}
	}
	for _, f := range files {
		if err := m.put(f); err != nil {
			return fmt.Errorf("cannot mount %s: %w", f.Path, err)
		}
	}
	for _, dir := range dirs {
		if _, err := m.makeDir(dir); err != nil {
			return fmt.Errorf("cannot make the directory %s: %w", dir, err)
		}
	}
	for _, mount := range m.list {
		if err := hooks.OfDisk(m.disk).MarkMount(mount.Path, mount.ReadOnly); err != nil {
			return fmt.Errorf("cannot mount %s: %w", mount.Path, err)
		}
	}
	return nil
}

func (m mounter) put(f stack.File) error {
	name, err := m.place(f.Path, f.Mode&fs.ModeSymlink == 0)
	switch {
	case err != nil:
	case f.Mode.IsDir():
		_, err = m.makeDir(name)
	case f.Mode&fs.ModeSymlink != 0:
		err = m.disk.Symlink(string(f.Data), name)
	default:
		err = disk.WriteFile(m.disk, name, f.Data, f.Mode.Perm())
	}
	var in stack.Mount
	for _, mount := range m.list {
		if strings.HasPrefix(f.Path+"/", mount.Path+"/") {
			in = mount
		}
	}
	switch {
	case err != nil || !in.Hides:
		return err
	case in.Tmpfs && in.Path == f.Path:
		return m.disk.Chmod(name, fs.ModePerm|fs.ModeSticky)
	}
	return hooks.OfDisk(m.disk).Chown(name, m.owner)
}

// place returns the name that a path has on the disk, once the image's symbolic links are followed. It makes the
// directories on the way.
func (m mounter) place(name string, follow bool) (string, error) {
	at, err := hooks.OfDisk(m.disk).Locate(name, follow, nil)
	if err == syscall.ENOENT {
		if _, err = m.makeDir(path.Dir(path.Join("/", name))); err == nil {
			at, err = hooks.OfDisk(m.disk).Locate(name, follow, nil)
		}
	}
	return at.Name, err
}

// makeDir makes a directory unless it exists, and returns its name on the disk.
func (m mounter) makeDir(name string) (string, error) {
	name, err := m.place(name, true)
	if err != nil {
		return "", err
	}
	return name, m.disk.MkdirAll(name, 0o755)
}
