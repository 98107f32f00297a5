//go:build !unix || solaris || aix

package cache

import (
	"errors"
	"io/fs"
	"os"
)

// share opens a mark. Windows removes no file that is open, so that serves as a lock.
func share(mark string) (*os.File, error) { return os.OpenFile(mark, os.O_RDWR|os.O_CREATE, 0o644) }

// whileUnused removes the mark and calls remove, unless a process has the mark open.
func whileUnused(mark string, remove func() bool) bool {
	err := os.Remove(mark)
	return (err == nil || errors.Is(err, fs.ErrNotExist)) && remove()
}
