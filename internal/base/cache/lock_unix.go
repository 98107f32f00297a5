//go:build unix && !solaris && !aix

package cache

import (
	"errors"
	"os"
	"syscall"
)

// share opens a mark with a shared lock. It waits while the entry is being removed.
func share(mark string) (*os.File, error) {
	for {
		f, err := lock(mark, syscall.LOCK_SH)
		if !errors.Is(err, errGone) && !errors.Is(err, syscall.EINTR) {
			return f, err
		}
	}
}

// whileUnused calls remove unless a process holds the mark. Then it removes the mark.
func whileUnused(mark string, remove func() bool) bool {
	f, err := lock(mark, syscall.LOCK_EX|syscall.LOCK_NB)
	if err != nil {
		return false
	}
	defer f.Close()
	return remove() && os.Remove(mark) == nil
}

var errGone = errors.New("the mark was removed while its lock was waited for")

func lock(mark string, how int) (*os.File, error) {
	f, err := os.OpenFile(mark, os.O_RDWR|os.O_CREATE|syscall.O_NOFOLLOW, 0o644)
	if err != nil {
		return nil, err
	}
	if err = syscall.Flock(int(f.Fd()), how); err == nil && !isAt(f, mark) {
		err = errGone
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}
