//go:build linux

package native

import (
	"fmt"
	"path"
	"syscall"
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine/hostfs"
	"github.com/terrella-go/terrella/internal/world/machine/native/image"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// images has those of installed files, for all worlds of this process. To read one takes up to 100 ms.
var images struct {
	mu    turn.Lock
	known map[version]*image.Image
}

// A version tells the contents of an installed file apart.
type version struct {
	path          string
	size, changed int64
}

// imageOf reads an open file as a program.
func imageOf(o *vfs.Open) (m *image.Image, err error) {
	if f := o.OnRealMachine(); f != nil {
		quietly(func() { m, err = installedImage(f) })
		return m, err
	}
	f := o.Node()
	if f == nil {
		return nil, image.ErrFormat
	}
	file := make([]byte, f.Size())
	n, err := f.Pread(file, 0)
	if err == nil {
		quietly(func() { m, err = image.Parse(file[:n], stub.Machine) })
	}
	return m, err
}

func installedImage(f *hostfs.File) (m *image.Image, err error) {
	images.mu.Lock()
	defer images.mu.Unlock()
	key := version{f.Real, f.Size, f.ModTime.UnixNano()}
	if m := images.known[key]; m != nil {
		return m, nil
	}
	if err := withContents(f, func(file []byte) { m, err = image.Parse(file, stub.Machine) }); err != nil {
		return nil, err
	}
	if images.known == nil {
		images.known = make(map[version]*image.Image)
	}
	images.known[key] = m
	return m, err
}

// withContents maps an installed file for as long as use takes.
func withContents(f *hostfs.File, use func([]byte)) error {
	if f.Size == 0 {
		use(nil)
		return nil
	}
	return f.Use(func(fd int) error {
		size := uintptr(f.Size)
		at, _, errno := syscall.RawSyscall6(syscall.SYS_MMAP,
			0, size, syscall.PROT_READ, syscall.MAP_PRIVATE, uintptr(fd), 0)
		if errno != 0 {
			return errno
		}
		defer syscall.RawSyscall(syscall.SYS_MUNMAP, at, size, 0)
		use(unsafe.Slice(*(**byte)(unsafe.Pointer(&at)), size))
		return nil
	})
}

// Place implements machine.Thread. It names the file and the offset there, and the function if the file does.
func (t *Thread) Place() string {
	ip := t.thread.IP()
	a := t.space.at(ip)
	if a == nil || a.name == "" {
		return fmt.Sprintf("%#x", ip)
	}
	offset, function := ip-a.start+a.offset, ""
	if a.installed != nil {
		// After an error it has no name.
		_ = withContents(a.installed, func(file []byte) { function = image.Function(file, offset) })
	}
	if function != "" {
		function = " (" + function + ")"
	}
	return fmt.Sprintf("%s+%#x%s", path.Base(a.name), offset, function)
}
