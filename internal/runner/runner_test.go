package runner

import (
	"runtime"
	"slices"
	"testing"
)

func TestFreshWorldsUseAllCores(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(3))
	for _, c := range []struct {
		config Config
		owned  bool
		want   int
	}{
		{Config{Fresh: true}, false, 3},
		{Config{Fresh: true, Parallel: 1}, false, 1},
		{Config{Fresh: true}, true, 1}, // a worker starts no others
		{Config{}, false, 1},
	} {
		if got := max(1, (&Runner{config: c.config, owned: c.owned}).atATime()); got != c.want {
			t.Errorf("%+v: %d worlds at a time", c, got)
		}
	}
}

func TestCostlyWorldsUseAllCores(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(10))
	for worlds, want := range map[int]int{1: 1, 12: 4, 100: 10} {
		if got := max(1, (&Runner{spread: true, seeds: make([]uint64, worlds)}).atATime()); got != want {
			t.Errorf("%d worlds: %d at a time; want %d", worlds, got, want)
		}
	}
}

func TestProgressIsToldOnceForEachChange(t *testing.T) {
	r := &Runner{t: t}
	var told []string
	for _, stage := range []string{"guessing", "guessing", "guessing", "confirming", "confirming"} {
		r.doing(stage)
		if text := r.news.fresh(); text != "" {
			told = append(told, text)
		}
	}
	if !slices.Equal(told, []string{"guessing", "confirming"}) {
		t.Errorf("told %q", told)
	}
}
