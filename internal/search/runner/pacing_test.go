package runner

import (
	"runtime/debug"
	"testing"
)

func TestCollectorRunsLessOftenForHeapsOfServers(t *testing.T) {
	const mb = 1 << 20
	for _, c := range []struct {
		live, ballast uint64
		want          int
	}{
		{0, 64 * mb, 100}, {70 * mb, 64 * mb, 100}, {128 * mb, 64 * mb, 300}, {256 * mb, 64 * mb, 200},
		{100 * mb, 0, 300}, {4096 * mb, 64 * mb, 100},
	} {
		if got := gcPercent(c.live, c.ballast); got != c.want {
			t.Errorf("GOGC is %d with %d MB, of which %d are ballast; want %d", got, c.live/mb, c.ballast/mb, c.want)
		}
	}
}

func TestPacingLeavesTheCollectorAsItWas(t *testing.T) {
	t.Setenv("GOGC", "")
	for _, own := range []int{100, 7} {
		defer debug.SetGCPercent(debug.SetGCPercent(own))
		paceCollector()()
		if got := debug.SetGCPercent(own); got != own {
			t.Errorf("GOGC is %d; want %d, as before", got, own)
		}
	}
}
