package memfile

import (
	"errors"
	"io"
	"syscall"
)

// The functions of this file are called while no world runs.

// Save is called when the process becomes a snapshot. It reads the files that can change at any time. Other files
// are read only by a branch that changes them.
func Save() (err error) {
	for _, f := range open.files {
		if f.stores && !f.closed {
			if f.saved, err = read(f.FD); err != nil {
				Discard()
				return err
			}
		}
	}
	return nil
}

// Discard frees what Save has read.
func Discard() {
	for _, f := range open.files {
		f.saved.free()
		f.saved = nil
	}
}

// Inherit is called in a new branch.
func Inherit() {
	for _, f := range open.files {
		f.inherited = true
		f.original = f.saved
		f.saved = nil
		f.damage = nil
	}
}

// Disown is called in a copy of a process whose files it has nothing to do with.
func Disown() { open.files = nil }

// Restore is called at the end of a branch, when its real processes are gone. After an error, no earlier snapshot
// can be used any more.
func Restore() error {
	for _, f := range open.files {
		if f.damage != nil {
			return f.damage
		}
		if f.original != nil {
			if err := f.original.writeTo(f.FD); err != nil {
				return err
			}
		}
	}
	return nil
}

func (f *File) beforeChange() {
	if f.inherited && f.original == nil && f.damage == nil {
		f.original, f.damage = read(f.FD)
	}
}

// contents are what a file has held at some time.
type contents struct {
	size    int64
	extents []extent // in order, without the holes
	data    []byte   // of all extents; it is not in the heap, whose size a world may limit
}

type extent struct{ from, to int64 }

// chunkSize is far below what one system call can transfer.
const chunkSize = 64 << 20

func read(fd int) (*contents, error) {
	var stat syscall.Stat_t
	if err := syscall.Fstat(fd, &stat); err != nil {
		return nil, err
	}
	c := &contents{size: stat.Size}
	total, err := c.findExtents(fd)
	if err != nil || total == 0 {
		return c, err
	}
	const flags = syscall.MAP_PRIVATE | syscall.MAP_ANON | syscall.MAP_POPULATE
	if c.data, err = syscall.Mmap(-1, 0, int(total), syscall.PROT_READ|syscall.PROT_WRITE, flags); err != nil {
		return nil, err
	}
	for offset, chunk := range c.chunks {
		if err := transfer(syscall.Pread, fd, chunk, offset); err != nil {
			c.free()
			return nil, err
		}
	}
	return c, nil
}

// findExtents returns their total size.
func (c *contents) findExtents(fd int) (total int64, _ error) {
	const _SEEK_DATA, _SEEK_HOLE = 3, 4
	for at := int64(0); at < c.size; {
		from, err := syscall.Seek(fd, at, _SEEK_DATA)
		if err == syscall.ENXIO {
			break
		}
		if err == nil {
			at, err = syscall.Seek(fd, from, _SEEK_HOLE)
		}
		if err != nil {
			return 0, err
		}
		c.extents = append(c.extents, extent{from, at})
		total += at - from
	}
	return total, nil
}

// chunks yields the data in pieces, each with its offset in the file.
func (c *contents) chunks(yield func(int64, []byte) bool) {
	rest := c.data
	for _, e := range c.extents {
		for at := e.from; at < e.to; at += chunkSize {
			size := min(chunkSize, e.to-at)
			if !yield(at, rest[:size]) {
				return
			}
			rest = rest[size:]
		}
	}
}

func (c *contents) writeTo(fd int) error {
	if err := syscall.Ftruncate(fd, c.size); err != nil {
		return err
	}
	end := int64(0)
	for offset, chunk := range c.chunks {
		if err := errors.Join(punchHole(fd, end, offset), transfer(syscall.Pwrite, fd, chunk, offset)); err != nil {
			return err
		}
		end = offset + int64(len(chunk))
	}
	return punchHole(fd, end, c.size+int64(syscall.Getpagesize())) // a mapping reaches to the end of the last page
}

// transfer reads or writes all of b.
func transfer(call func(int, []byte, int64) (int, error), fd int, b []byte, offset int64) error {
	n, err := call(fd, b, offset)
	if err == nil && n < len(b) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// free may be called for nil.
func (c *contents) free() {
	if c != nil && c.data != nil {
		syscall.Munmap(c.data)
	}
}
