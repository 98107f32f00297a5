//go:build unix

package services

import (
	"os"
	"syscall"
)

// flock locks an open file, until it is closed or the process ends.
func flock(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) }
