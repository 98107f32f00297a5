//go:build linux

package hostfs

import (
	"hash/fnv"
	"io/fs"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/base/inputs"
)

// A File is a regular file, a directory or a symbolic link of the real machine.
type File struct {
	Name    string      // in the view
	Real    string      // its absolute path on the real machine
	Mode    fs.FileMode // only its owner may write: copies get this mode
	Size    int64
	ModTime time.Time // programs compare it with that of their caches
	Target  string    // of a link
}

// stat describes a file of the real machine. It returns nil for none, and for devices, sockets and pipes.
func stat(name, real string) *File {
	inputs.NoteFile(real)
	var s syscall.Stat_t
	if syscall.Lstat(real, &s) != nil {
		return nil
	}
	f := &File{Name: name, Real: real, Mode: fs.FileMode(s.Mode & 0o755)}
	switch s.Mode & syscall.S_IFMT {
	case syscall.S_IFREG:
		f.Size, f.ModTime = s.Size, time.Unix(s.Mtim.Unix())
	case syscall.S_IFDIR: // its size and time tell of the real machine's past
		f.Mode |= fs.ModeDir
	case syscall.S_IFLNK:
		b := make([]byte, syscall.PathMax)
		n, err := syscall.Readlink(real, b)
		if err != nil || n == 0 {
			return nil
		}
		f.Mode, f.Size, f.Target = fs.ModeSymlink|0o777, int64(n), string(b[:n])
	default:
		return nil
	}
	return f
}

// Inode returns a number for the file that is the same on every machine.
func (f *File) Inode() uint64 {
	h := fnv.New64a()
	h.Write([]byte(f.Name))
	return h.Sum64()>>16 | 1<<48
}

// Use calls do with a real descriptor that can read the file. No descriptor stays open between two calls,
// so a crash of the node has none to close.
func (f *File) Use(do func(fd int) error) (err error) {
	quietly(func() {
		var fd int
		if fd, err = syscall.Open(f.Real, syscall.O_RDONLY|syscall.O_CLOEXEC|syscall.O_NONBLOCK, 0); err == nil {
			defer syscall.Close(fd)
			err = do(fd)
		}
	})
	return err
}

// Pread reads at an offset.
func (f *File) Pread(b []byte, off int64) (n int, err error) {
	err = f.Use(func(fd int) (err error) {
		n, err = syscall.Pread(fd, b, off)
		return err
	})
	return max(n, 0), err
}
