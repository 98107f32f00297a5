//go:build unix

package cache

import (
	"io/fs"
	"os"
	"syscall"
)

// Private reports whether only this user and root can write to a file or folder. A group with the
// number of its owner is that user's own, as many distributions have it. Root may use folders of
// other users: containers often run so.
func Private(info fs.FileInfo) bool {
	s, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return false
	}
	me := uint32(os.Geteuid())
	others := fs.FileMode(0o002)
	if s.Gid != s.Uid {
		others = 0o022
	}
	return (me == 0 || s.Uid == me || s.Uid == 0) && info.Mode().Perm()&others == 0
}
