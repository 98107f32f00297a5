package main

import (
	"flag"
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/toolchain"
)

var (
	stack  = flag.String("stack", "examples/stack/e2e", "measure the sweep of the tests in this `directory`")
	serial = flag.String("serial", "examples/stack/data", "compare it with the workload.Serial in this `directory`")
)

// A testRun is the directory of a package, followed by flags of go test.
type testRun []string

// cpuTimes returns what each of some runs costs.
func cpuTimes(runs ...testRun) (cpu []time.Duration, _ error) {
	common := []string{"test", "-vet=off", "-count=1", "-timeout=0", ".", "-sim.dir=none", "-sim.parallel=1"}
	for _, run := range runs {
		dir, flags := run[0], run[1:]
		tc, err := toolchain.In(dir)
		if err != nil {
			return nil, err
		}
		cmd := tc.Go(dir, slices.Concat(common, flags)...)
		if out, err := cmd.CombinedOutput(); err != nil {
			return nil, fmt.Errorf("%w\n%s", err, out)
		}
		cpu = append(cpu, cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime())
	}
	return cpu, nil
}

func completeSweep() testRun { return testRun{*stack, "-sim.runs=1", "-sim.sweep"} }

// sweep compares a complete sweep of a stack with its storms. It takes off what a run of one world
// costs, which is mostly that of starting the test. The first run only fills the caches.
func sweep(string) (map[string]float64, error) {
	oneWorld := testRun{*stack, "-sim.runs=1"}
	cpu, err := cpuTimes(oneWorld, oneWorld, testRun{*stack, "-sim.runs=101"}, completeSweep())
	if err != nil {
		return nil, err
	}
	return map[string]float64{"x-storms": float64(cpu[3]-cpu[1]) / float64(cpu[2]-cpu[1])}, nil
}

// withoutACheck compares workload.Serial with a complete sweep of a test that has its own check. The first
// run only fills the caches.
func withoutACheck(string) (map[string]float64, error) {
	cpu, err := cpuTimes(testRun{*serial, "-short"}, testRun{*serial}, completeSweep())
	if err != nil {
		return nil, err
	}
	return map[string]float64{"x-sweep": float64(cpu[1]) / float64(cpu[2])}, nil
}

// snapshots compares the sweep of workload.Serial with and without snapshots. The first run only fills the caches.
func snapshots(string) (map[string]float64, error) {
	cpu, err := cpuTimes(testRun{*serial, "-short"}, testRun{*serial}, testRun{*serial, "-sim.snapshots=false"})
	if err != nil {
		return nil, err
	}
	return map[string]float64{"x-without": float64(cpu[1]) / float64(cpu[2])}, nil
}
