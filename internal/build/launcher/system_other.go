//go:build !unix

package launcher

import (
	"io/fs"
	"syscall"
)

func ownSession() *syscall.SysProcAttr { return nil }

func isOurs(fs.FileInfo) bool { return true }
