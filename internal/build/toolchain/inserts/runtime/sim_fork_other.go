//go:build ignore && !linux

package runtime

func simFork(alone bool, fork func() int) (pid int, ok bool) { return 0, false }

func simOthersWoke() bool { return false }
