package main

import (
	"fmt"
	"time"

	"github.com/terrella-go/terrella/internal/build/toolchain"
)

// snapshots compares the sweep of workload.Serial on examples/stack with and without snapshots.
func snapshots(string) (map[string]float64, error) {
	const dir = "examples/stack/data"
	tc, err := toolchain.In(dir)
	if err != nil {
		return nil, err
	}
	var cpu []time.Duration
	for _, flag := range []string{"-short", "-sim.snapshots", "-sim.snapshots=false"} { // the first only fills the caches
		cmd := tc.Go(dir, "test", "-vet=off", "-count=1", "-timeout=0", ".", "-sim.dir=none", "-sim.parallel=1", flag)
		if out, err := cmd.CombinedOutput(); err != nil {
			return nil, fmt.Errorf("%w\n%s", err, out)
		}
		cpu = append(cpu, cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime())
	}
	return map[string]float64{"x-without": float64(cpu[1]) / float64(cpu[2])}, nil
}
