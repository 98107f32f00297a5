package kernel_test

import "testing"

// seeds returns how many seeds a slow test tries: a fifth of them under go test -short.
func seeds(all uint64) uint64 {
	if testing.Short() {
		return all / 5
	}
	return all
}
