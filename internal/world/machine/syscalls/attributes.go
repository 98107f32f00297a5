//go:build linux

package syscalls

import (
	"errors"
	"io/fs"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A nameCall says where a call about an existing file has its arguments.
type nameCall struct {
	at    bool // the first argument is a directory, and the second is the path
	flags int  // the argument that holds AT_ flags; 0 if there is none
	known int  // the flags that it takes besides AT_SYMLINK_NOFOLLOW and AT_EMPTY_PATH
	link  bool // it never follows a symbolic link
}

// then returns a handler that finds the file and calls f. Next is the argument after the path.
func (n nameCall) then(f func(p *Task, at process.Place, c *Call, next int) error) handler {
	return func(p *Task, c *Call) (uintptr, error) {
		dir, i, flags := process.AtWorkingDir, 0, 0
		if n.at {
			dir, i = c.int(0), 1
		}
		if n.flags > 0 {
			flags = c.int(n.flags)
		}
		if flags&^(process.AtNoFollow|process.AtEmptyPath|n.known) != 0 {
			return 0, syscall.EINVAL
		}
		if n.link {
			flags |= process.AtNoFollow
		}
		name := c.text(i)
		at, err := p.Existing(dir, name, flags)
		if err == nil {
			err = f(p, at, c, i+1)
		}
		p.noteSearch(dir, name, err)
		if errors.Is(err, fs.ErrNotExist) {
			p.Machine.Miss(machine.MissingFile, name)
		}
		return 0, err
	}
}

// change calls f with the file at a place. It fails for a file that is not on the disk.
func (p *Task) change(at process.Place, f func(*vfs.DiskFile) error) error {
	if at.Open != nil {
		if file := at.Open.Node(); file != nil {
			return f(file)
		}
	}
	if at.Host != nil {
		return syscall.EROFS
	}
	if at.Open != nil || vfs.Virtual(at.Name) {
		return syscall.EACCES
	}
	file, err := p.FS.OpenPath(at.Name)
	if err != nil {
		return err
	}
	defer file.File.Close()
	return f(file)
}

func truncate(p *Task, c *Call) (uintptr, error) {
	size := int64(c.Args[1])
	if size < 0 {
		return 0, syscall.EINVAL
	}
	return nameCall{}.then(func(p *Task, at process.Place, _ *Call, _ int) error {
		return p.change(at, func(f *vfs.DiskFile) error {
			if kind := f.Info().Mode().Type(); kind != 0 && kind != fs.ModeDir {
				return syscall.EINVAL
			}
			again, err := f.Handle().Reopen(syscall.O_WRONLY)
			if err != nil {
				return err
			}
			defer again.Close()
			return f.Reopened(again, syscall.O_WRONLY).Resize(size)
		})
	})(p, c)
}

func chmod(p *Task, at process.Place, c *Call, next int) error {
	if at.Mode&fs.ModeSymlink != 0 {
		return syscall.EOPNOTSUPP
	}
	return p.change(at, func(f *vfs.DiskFile) error { return f.Chmod(uint32(c.Args[next])) })
}

func chmodFile(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	if f, ok := o.File.(*vfs.DiskFile); ok {
		return 0, f.Chmod(uint32(c.Args[1]))
	}
	return 0, nil
}

// chown gives a file another owner. Where files have none, it accepts what changes nothing.
func chown(p *Task, at process.Place, c *Call, next int) error {
	if p.FS.HasOwners && (at.Open == nil && !vfs.Virtual(at.Name) || at.Open != nil && at.Open.Node() != nil) {
		return p.change(at, func(f *vfs.DiskFile) error { return f.Chown(c.owner(next)) })
	}
	if err := p.statPlace(at, new(syscall.Stat_t)); err != nil {
		return err
	}
	return p.mayOwn(c.owner(next))
}

func chownFile(p *Task, c *Call, o *vfs.Open) (uintptr, error) {
	if f := o.Node(); f != nil && p.FS.HasOwners {
		return 0, f.Chown(c.owner(1))
	}
	return 0, p.mayOwn(c.owner(1))
}

// owner returns the user in argument i, and the group in the next.
func (c *Call) owner(i int) users.Owner { return users.Owner{User: c.id(i), Group: c.id(i + 1)} }

// mayOwn answers chown for a file that has no owner of its own, such as a pipe.
func (p *Task) mayOwn(to users.Owner) error {
	is := p.Is()
	if is.Can(users.Chown) || (to.User == users.Keep || to.User == is.User.Files) &&
		(to.Group == users.Keep || is.InGroup(to.Group)) {
		return nil
	}
	return syscall.EPERM
}

func access(p *Task, at process.Place, c *Call, next int) error {
	want := uint32(c.Args[next])
	if want&^7 != 0 {
		return syscall.EINVAL
	}
	var s syscall.Stat_t
	if err := p.statPlace(at, &s); err != nil {
		return err
	}
	if want&users.Write != 0 && (at.Open.Installed() != nil || at.Frozen || p.Machine.ReadOnly(at.Name)) {
		return syscall.EROFS
	}
	if !p.FS.Permits(fs.FileMode(want), &s) {
		return syscall.EACCES
	}
	return nil
}

// setTimes answers utimensat.
func setTimes(p *Task, c *Call) (uintptr, error) {
	const now, omit = 1<<30 - 1, 1<<30 - 2 // UTIME_NOW, UTIME_OMIT
	times := [2]time.Time{time.Now(), time.Now()}
	if given := optional[[2]syscall.Timespec](c, 2); given != nil {
		for i, t := range given {
			switch {
			case t.Nsec == now:
			case t.Nsec == omit:
				times[i] = time.Time{}
			case t.Nsec < 0 || t.Nsec >= 1e9:
				return 0, syscall.EINVAL
			default:
				times[i] = time.Unix(t.Unix())
			}
		}
	}
	if times == [2]time.Time{} {
		return 0, nil
	}
	return p.changeTimes(c, nameCall{at: true, flags: 3}, times)
}

// changeTimes sets the times of access and of change. Without a path, it sets those of the directory's descriptor.
func (p *Task) changeTimes(c *Call, file nameCall, times [2]time.Time) (uintptr, error) {
	apply := func(f *vfs.DiskFile) error {
		err := f.Handle().Chtimes(times[0], times[1])
		if err == nil {
			f.Tell(syscall.IN_ATTRIB)
		}
		return err
	}
	if file.at && c.Args[1] == 0 {
		f, err := p.Files.OnDisk(c.int(0), syscall.EINVAL)
		if err != nil {
			return 0, err
		}
		return 0, apply(f)
	}
	return file.then(func(p *Task, at process.Place, _ *Call, _ int) error {
		return p.change(at, apply)
	})(p, c)
}
