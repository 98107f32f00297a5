// Package wholefile writes files as a whole or not at all.
package wholefile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// Write writes a file as a whole or not at all: whoever reads it, also after a crash, sees what was
// there before or all of data. Its folder is made if need be. Of several that write at a time the
// last one wins. Errors are those of package os to errors.Is.
//
// A link stays one, and leads to the new contents. A device or pipe is written to.
func Write(name string, data []byte) error {
	return WriteBy(name, func(to io.Writer) error {
		_, err := to.Write(data)
		return err
	})
}

// WriteBy is Write for contents that a function writes.
func WriteBy(name string, write func(io.Writer) error) error {
	if info, err := os.Stat(name); err == nil && !info.IsDir() {
		for _, std := range []*os.File{os.Stdout, os.Stderr} {
			if own, err := std.Stat(); err == nil && os.SameFile(own, info) {
				return write(std) // to open it by its name would begin at its start
			}
		}
		if !info.Mode().IsRegular() {
			f, err := os.OpenFile(name, os.O_WRONLY, 0)
			if err != nil {
				return err
			}
			return errors.Join(write(f), f.Close())
		}
	}
	return replace(name, write, nil)
}

// replace writes a regular file. See writeIn for check.
func replace(name string, write func(io.Writer) error, check func() error) error {
	name, err := follow(name)
	if err != nil {
		return err
	}
	dir := filepath.Dir(name)
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	return writeIn(root, filepath.Base(name), write, check)
}

// follow returns the name that links lead to. There need not be a file of that name.
func follow(name string) (string, error) {
	const most = 40 // links in a row, as on Linux
	for range most {
		to, err := os.Readlink(name)
		if err != nil {
			return name, nil // it is no link
		}
		if !filepath.IsAbs(to) {
			to = filepath.Join(filepath.Dir(name), to)
		}
		name = to
	}
	return "", &fs.PathError{Op: "open", Path: name, Err: errors.New("too many links")}
}

// WriteIn is WriteBy for a name in a folder that others may have filled: no link leads out of it, and
// one in the file's place is replaced. Folders on the way are made.
func WriteIn(root *os.Root, name string, write func(io.Writer) error) error {
	return writeIn(root, name, write, nil)
}

// writeIn calls check, unless that is nil, just before the new file gets its name. An error leaves the old file.
func writeIn(root *os.Root, name string, write func(io.Writer) error, check func() error) error {
	dir := filepath.Dir(name)
	if err := root.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	before, err := root.Lstat(name)
	if err == nil && before.IsDir() {
		return &fs.PathError{Op: "write", Path: filepath.Join(root.Name(), name), Err: errors.New("it is a directory")}
	}
	f, give, err := begin(root, dir)
	if err != nil {
		return err
	}
	err = write(f)
	if err == nil && before != nil && before.Mode().IsRegular() {
		keep(f, before)
	}
	err = errors.Join(err, f.Sync())
	if err == nil && check != nil {
		err = check()
	}
	if err == nil {
		err = give(name)
	}
	return errors.Join(err, f.Close(), give(""))
}

// named begins a file that has a name of its own until it is whole. Give gives it its final name, or
// removes it if that is empty.
func named(root *os.Root, dir string) (f *os.File, give func(name string) error, err error) {
	temp := ""
	for n := 0; ; n++ {
		temp = filepath.Join(dir, fmt.Sprintf(".writing-%d-%d", os.Getpid(), n))
		f, err = root.OpenFile(temp, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o666)
		if !errors.Is(err, fs.ErrExist) {
			break
		}
	}
	return f, func(name string) error {
		if name != "" {
			return root.Rename(temp, name)
		}
		_ = root.Remove(temp) // fails once it has its name
		return nil
	}, err
}
