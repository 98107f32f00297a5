//go:build !(linux || darwin || dragonfly || freebsd || netbsd || openbsd)

package processes

func session(int) (int, bool) { return 0, false }
