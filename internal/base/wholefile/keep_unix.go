//go:build unix

package wholefile

import (
	"io/fs"
	"os"
	"syscall"
)

// keep gives a file the permissions and, as far as this user may do that, the owner of the one that
// it replaces.
func keep(f *os.File, before fs.FileInfo) {
	if s, ok := before.Sys().(*syscall.Stat_t); ok {
		_ = f.Chown(int(s.Uid), int(s.Gid))
	}
	_ = f.Chmod(before.Mode().Perm())
}
