//go:build linux

package machine

import (
	"io/fs"
	"syscall"
	"time"
)

// A nameCall says where a call about an existing file has its arguments.
type nameCall struct {
	at    bool // the first argument is a directory, and the second is the path
	flags int  // the argument that holds AT_ flags; 0 if there is none
	known int  // the flags that it takes besides AT_SYMLINK_NOFOLLOW and AT_EMPTY_PATH
	link  bool // it never follows a symbolic link
}

// then returns a handler that finds the file and calls f. Next is the argument after the path.
func (n nameCall) then(f func(p *Process, at place, c *call, next int) error) handler {
	return func(p *Process, c *call) (uintptr, error) {
		dir, i, flags := atWorkingDir, 0, 0
		if n.at {
			dir, i = c.int(0), 1
		}
		if n.flags > 0 {
			flags = c.int(n.flags)
		}
		if flags&^(atNoFollow|atEmptyPath|n.known) != 0 {
			return 0, syscall.EINVAL
		}
		if n.link {
			flags |= atNoFollow
		}
		at, err := p.existing(dir, c.text(i), flags)
		if err != nil {
			return 0, err
		}
		return 0, f(p, at, c, i+1)
	}
}

// change calls f with the file at a place. It fails for a file that is not on the disk.
func (p *Process) change(at place, f func(*diskFile) error) error {
	if at.open != nil {
		if file := at.open.node(); file != nil {
			return f(file)
		}
	}
	if at.open != nil || virtual(at.Name) {
		return syscall.EACCES
	}
	file, err := p.openPath(at.Name)
	if err != nil {
		return err
	}
	defer file.File.Close()
	return f(file)
}

func truncate(p *Process, c *call) (uintptr, error) {
	size := int64(c.args[1])
	if size < 0 {
		return 0, syscall.EINVAL
	}
	return nameCall{}.then(func(p *Process, at place, _ *call, _ int) error {
		return p.change(at, func(f *diskFile) error {
			if kind := f.info().Mode().Type(); kind != 0 && kind != fs.ModeDir {
				return syscall.EINVAL
			}
			again, err := f.handle().Reopen(syscall.O_WRONLY)
			if err != nil {
				return err
			}
			defer again.Close()
			return f.reopened(again, syscall.O_WRONLY).resize(size)
		})
	})(p, c)
}

func chmod(p *Process, at place, c *call, next int) error {
	if at.Mode&fs.ModeSymlink != 0 {
		return syscall.EOPNOTSUPP
	}
	return p.change(at, func(f *diskFile) error { return f.chmod(uint32(c.args[next])) })
}

func chmodFile(p *Process, c *call, o *open) (uintptr, error) {
	if f, ok := o.file.(*diskFile); ok {
		return 0, f.chmod(uint32(c.args[1]))
	}
	return 0, nil
}

func (f *diskFile) chmod(mode uint32) error {
	err := f.handle().Chmod(fileModeOf(mode))
	if err == nil {
		f.tell(syscall.IN_ATTRIB)
	}
	return err
}

// chown accepts what changes nothing, and the user that all programs have.
func chown(p *Process, at place, c *call, next int) error {
	if err := p.statPlace(at, new(syscall.Stat_t)); err != nil {
		return err
	}
	return mayOwn(c, next)
}

func chownFile(p *Process, c *call, _ *open) (uintptr, error) { return 0, mayOwn(c, 1) }

func mayOwn(c *call, i int) error {
	for _, id := range []int{c.int(i), c.int(i + 1)} {
		if id != -1 && id != userID {
			return syscall.EPERM
		}
	}
	return nil
}

func access(p *Process, at place, c *call, next int) error {
	want := uint32(c.args[next])
	if want&^7 != 0 {
		return syscall.EINVAL
	}
	var s syscall.Stat_t
	if err := p.statPlace(at, &s); err != nil {
		return err
	}
	if s.Mode>>6&want != want {
		return syscall.EACCES
	}
	return nil
}

// setTimes answers utimensat.
func setTimes(p *Process, c *call) (uintptr, error) {
	const now, omit = 1<<30 - 1, 1<<30 - 2 // UTIME_NOW, UTIME_OMIT
	times := [2]time.Time{time.Now(), time.Now()}
	if given := as[[2]syscall.Timespec](c, 2); given != nil {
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
	apply := func(f *diskFile) error {
		err := f.handle().Chtimes(times[0], times[1])
		if err == nil {
			f.tell(syscall.IN_ATTRIB)
		}
		return err
	}
	if c.args[1] == 0 {
		f, err := p.onDisk(c.int(0), syscall.EINVAL)
		if err != nil {
			return 0, err
		}
		return 0, apply(f)
	}
	return nameCall{at: true, flags: 3}.then(func(p *Process, at place, _ *call, _ int) error {
		return p.change(at, apply)
	})(p, c)
}
