//go:build linux

package vfs

import (
	"errors"
	"io/fs"
	"syscall"
)

// Errno returns the number of an error that disks, sockets or this package return.
func Errno(err error) syscall.Errno {
	if errno, ok := err.(syscall.Errno); ok {
		return errno
	}
	var errno syscall.Errno
	switch {
	case errors.As(err, &errno):
		return errno
	case errors.Is(err, fs.ErrClosed):
		return syscall.EBADF
	}
	return syscall.EIO
}
