package reexec

import (
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/build/launcher"
)

// BenchmarkContainer compares go test in the container with the same command outside, for two worlds of a stack and for
// a run without tests. It measures real time, since the engine's processes are not our children. It needs Linux, and
// terrella container setup:
//
//	go test ./internal/build/reexec -run=none -bench=Container -benchtime=3x -timeout=1h
func BenchmarkContainer(b *testing.B) {
	var took [4][]time.Duration
	round := func() {
		for i := range took {
			which := []string{"-run=^$", "-sim.runs=2"}[i/2]
			cmd := exec.Command("go", "test", "-count=1", "./e2e", which, "-sim.dir=none")
			cmd.Dir = *stackDir
			cmd.Env = append(cmd.Environ(), launcher.Variable+"="+[]string{"off", "on"}[i%2])
			began := time.Now()
			if out, err := cmd.CombinedOutput(); err != nil {
				b.Fatalf("%v: %v\n%s", cmd, err, out)
			}
			took[i] = append(took[i], time.Since(began))
		}
	}
	round() // what is built only once
	for b.Loop() {
		round()
	}
	median := func(i int) float64 {
		all := slices.Sorted(slices.Values(took[i][1:]))
		return all[len(all)/2].Seconds()
	}
	b.ReportMetric(median(1)-median(0), "added-s")
	b.ReportMetric(median(3)/median(2), "inside/outside")
}
