package measure

import (
	"testing"
	"time"
)

func FuzzStat(f *testing.F) {
	f.Add("a) b (c")
	f.Fuzz(func(t *testing.T, name string) {
		parseStat(name) // it must not panic
		own, waited := parseStat("7 (" + name + ") S 1 7 7 0 -1 0 0 0 0 0 500 600 30 4 20 0")
		if own != 11*time.Second || waited != 340*time.Millisecond {
			t.Errorf("got %v and %v; want 11s and 340ms", own, waited)
		}
	})
}
