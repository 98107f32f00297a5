package wholefile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"unsafe"
)

// What package syscall lacks.
const (
	unnamed   = 0x400000 | syscall.O_DIRECTORY // O_TMPFILE
	atFollow  = 0x400                          // AT_SYMLINK_FOLLOW
	atCurrent = ^uintptr(99)                   // AT_FDCWD
)

// begin begins a file without a name, of which nothing is left if the process is killed. Where the
// file system has no such files it begins one with a name.
func begin(root *os.Root, dir string) (*os.File, func(name string) error, error) {
	f, err := root.OpenFile(dir, os.O_RDWR|unnamed, 0o666)
	if err != nil {
		return named(root, dir)
	}
	self := "/proc/self/fd/" + strconv.Itoa(int(f.Fd()))
	if _, err := os.Lstat(self); err != nil {
		f.Close()
		return named(root, dir)
	}
	return f, func(name string) error {
		if name == "" {
			return nil
		}
		err := link(self, root, name)
		for n := 0; errors.Is(err, fs.ErrExist); n++ {
			// Only a file with a name can take the place of another.
			temp := filepath.Join(dir, fmt.Sprintf(".written-%d-%d", os.Getpid(), n))
			if err = link(self, root, temp); err == nil {
				if err = root.Rename(temp, name); err != nil {
					_ = root.Remove(temp)
				}
				return err
			}
		}
		return err
	}, nil
}

// link gives a file that is open a name.
func link(self string, root *os.Root, name string) error {
	dir, err := root.Open(filepath.Dir(name))
	if err != nil {
		return err
	}
	defer dir.Close()
	from, err := syscall.BytePtrFromString(self)
	if err != nil {
		return err
	}
	to, err := syscall.BytePtrFromString(filepath.Base(name))
	if err != nil {
		return err
	}
	_, _, failed := syscall.Syscall6(syscall.SYS_LINKAT, atCurrent, uintptr(unsafe.Pointer(from)),
		dir.Fd(), uintptr(unsafe.Pointer(to)), atFollow, 0)
	if failed != 0 {
		return &os.LinkError{Op: "link", Old: self, New: name, Err: failed}
	}
	return nil
}
