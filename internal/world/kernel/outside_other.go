//go:build !linux

package kernel

// Outside calls f with the real machine. On this system f can't run a world of its own.
func Outside(f func()) { Unmarked(0, func() { OnRealMachine(f) }) }
