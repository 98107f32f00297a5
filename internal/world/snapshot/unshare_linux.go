//go:build amd64 || arm64

package snapshot

import (
	"cmp"
	"errors"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/memfile"
)

// This file deals with what a child of fork has in common with its parent: open files and shared mappings.

// ownProc still works if the first thread of the process has ended, which /proc/self does not.
const ownProc = "/proc/thread-self/"

// A descriptor is an open one of this process.
type descriptor struct {
	fd   int
	kind uint32 // the bits S_IFMT of its mode, or 0 for an anonymous inode such as epoll's
	name string // a path, or a text such as "pipe:[1234]"
	size int64
}

func (d descriptor) path() string { return ownProc + "fd/" + strconv.Itoa(d.fd) }

func (d descriptor) isStream() bool { return d.kind == syscall.S_IFIFO || d.kind == syscall.S_IFSOCK }

// descriptors returns all of this process but some.
func descriptors(except ...int) (list []descriptor, _ error) {
	entries, err := os.ReadDir(ownProc + "fd")
	for _, entry := range entries {
		var stat syscall.Stat_t
		fd, _ := strconv.Atoi(entry.Name())
		if slices.Contains(except, fd) || syscall.Fstat(fd, &stat) != nil { // one was for reading the directory
			continue
		}
		d := descriptor{fd: fd, kind: stat.Mode & syscall.S_IFMT, size: stat.Size}
		d.name, _ = os.Readlink(d.path())
		if strings.HasPrefix(d.name, "anon_inode:") {
			d.kind = 0 // some kernels call it a regular file
		}
		list = append(list, d)
	}
	return list, err
}

// unshareDescriptors cuts the base off from what the test has open. It can still read the files, at offsets of its
// own, and what it writes goes to decoys. Pipes and sockets must not stay open, since somebody may wait for the test
// to close them.
func unshareDescriptors(socket int) error {
	list, err := descriptors(socket)
	for _, d := range list {
		switch {
		case d.needsDecoy():
			err = cmp.Or(err, d.replaceByDecoy())
		case d.kind != 0:
			err = cmp.Or(err, d.reopen())
		}
	}
	return err
}

func (d descriptor) reopen() error {
	const flags = syscall.O_RDONLY | syscall.O_CLOEXEC
	own, err := -1, errors.ErrUnsupported
	if d.kind == syscall.S_IFREG || d.kind == syscall.S_IFDIR {
		own, err = syscall.Open(d.path(), flags, 0)
	}
	if err != nil {
		if own, err = syscall.Open(os.DevNull, flags, 0); err != nil {
			return err
		}
	}
	defer syscall.Close(own)
	return d.replaceBy(own)
}

// replaceBy has the descriptor refer to another file, at the same offset.
func (d descriptor) replaceBy(own int) error {
	if offset, err := syscall.Seek(d.fd, 0, io.SeekCurrent); err == nil {
		syscall.Seek(own, offset, io.SeekStart)
	}
	return syscall.Dup3(own, d.fd, syscall.O_CLOEXEC)
}

// captureOutput sends standard output and standard error to a file, from which each branch takes its part away again.
func captureOutput() (*memfile.File, error) {
	f, err := memfile.New()
	if err != nil {
		return nil, err
	}
	f.AllowStores()
	appender, err := syscall.Open(descriptor{fd: f.FD}.path(), syscall.O_WRONLY|syscall.O_APPEND, 0)
	if err != nil {
		return nil, err
	}
	defer syscall.Close(appender)
	return f, errors.Join(syscall.Dup3(appender, syscall.Stdout, 0), syscall.Dup3(appender, syscall.Stderr, 0))
}

// Output returns what this branch and its snapshots have printed.
func Output() string {
	text, _ := os.ReadFile(descriptor{fd: self.output.FD}.path())
	return string(text)
}

// offsets has the positions in open files, by descriptor.
type offsets map[int]int64

// readOffsets fails if the process has a pipe or a socket, apart from the given descriptors.
func readOffsets(own ...int) (offsets, error) {
	list, err := descriptors(own...)
	all := make(offsets)
	for _, d := range list {
		if d.isStream() {
			return nil, errors.New("the world has a pipe or a socket of the real machine")
		}
		if offset, err := syscall.Seek(d.fd, 0, io.SeekCurrent); err == nil && d.kind != 0 {
			all[d.fd] = offset
		}
	}
	return all, err
}

func (all offsets) restore() {
	for fd, offset := range all {
		syscall.Seek(fd, offset, io.SeekStart)
	}
}

// checkMappings fails if the process can write to a shared mapping that the simulator has not made.
func checkMappings() error {
	text, err := os.ReadFile(ownProc + "maps")
	for line := range strings.Lines(string(text)) {
		_, rest, _ := strings.Cut(line, " ")
		permissions, _, _ := strings.Cut(rest, " ")
		writesShared := strings.Contains(permissions, "w") && strings.Contains(permissions, "s")
		if writesShared && !strings.Contains(rest, "/memfd:"+memfile.Name) {
			return errors.New("the test's process has mapped memory that its copies would share")
		}
	}
	return err
}
