//go:build !unix

package orphans

import "syscall"

func ownSession() *syscall.SysProcAttr { return nil }
