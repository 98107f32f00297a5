//go:build unix

package orphans

import "syscall"

// ownSession keeps a guard from the signals for the terminal and for the program's process group.
func ownSession() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }
