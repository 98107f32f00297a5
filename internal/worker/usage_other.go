//go:build !linux

package worker

// resident returns 0: the memory of another process is not known here. GOMEMLIMIT alone bounds it.
func resident(int) uint64 { return 0 }
