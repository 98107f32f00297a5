//go:build darwin || dragonfly || freebsd || netbsd || openbsd

package processes

import "syscall"

func session(id int) (int, bool) {
	session, err := syscall.Getsid(id)
	return session, err == nil
}
