package sim_test

import (
	"path/filepath"
	"strings"
	"testing"
)

var counterSeeds = []string{"-sim.seed=1", "-sim.seed=2", "-sim.seed=3"}

// minimizedCounter runs one world of a planted test, and returns its failure file and its output.
func minimizedCounter(t *testing.T, test, seed string, env ...string) (name, out string) {
	t.Helper()
	dir := t.TempDir()
	out, _ = replayPlanted(t, env, "-test.run=^"+test+"$", seed, "-sim.dir="+dir, "-sim.shrinktime=1s")
	files, _ := filepath.Glob(filepath.Join(dir, test, "*.json"))
	if len(files) != 1 {
		t.Fatalf("%s has saved %v; want one file. The output:\n%s", seed, files, out)
	}
	return files[0], out
}

func wantStallAndTwoOperations(t *testing.T, name, out string) {
	t.Helper()
	p := readFile(t, name).Plan
	if left := *p.Faults; len(left) != 1 || !strings.HasPrefix(left[0], "stall client") || len(*p.Operations) != 2 {
		t.Errorf("%q and %d operations are left; want one stall and two:\n%s", left, len(*p.Operations), out)
	}
}

func TestPartitionIsNarrowedToOneCall(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it minimizes its failures")
	}
	for _, seed := range counterSeeds {
		name, out := minimizedCounter(t, "TestCounterPartition", seed)
		wantStallAndTwoOperations(t, name, out)

		accept := "COUNTER_ACCEPT=" + name
		if out, code := replayPlanted(t, []string{accept}, "-test.run=^TestCounterPartition$", seed); code != 0 {
			t.Errorf("the file does not cover the world of %s, in which it was found:\n%s", seed, out)
		}
		const otherFault = "COUNTER_FAULT=isolate client1 at 2.1s for 2s"
		_, out = minimizedCounter(t, "TestCounterPartition", seed, accept, otherFault)
		wantAll(t, out, "this symptom but another cause")
	}
}

func TestNoFaultIsAddedWithoutAStorm(t *testing.T) {
	name, out := minimizedCounter(t, "TestCounterPartition", counterSeeds[0], "COUNTER_NO_STORM=1")
	if left := *readFile(t, name).Plan.Faults; len(left) != 1 || !strings.HasPrefix(left[0], "partition") {
		t.Errorf("%q are left; want the test's own partition:\n%s", left, out)
	}
}

func TestStallReplacesOperationsThatProvideTheTiming(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it minimizes its failures")
	}
	for _, seed := range counterSeeds {
		name, out := minimizedCounter(t, "TestCounterRace", seed)
		wantStallAndTwoOperations(t, name, out)
		wantAll(t, out, "The failure needs no fault")
		if cause := readFile(t, name).Cause; cause != nil {
			t.Errorf("%s: the file blames %v for a failure that needs no fault", seed, cause)
		}
	}
}
