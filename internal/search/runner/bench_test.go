package runner_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/build/toolchain"
)

// examples is the folder of the programs that are measured.
const examples = "../../../examples"

// build builds the tests of an example, and returns what runs them with one world at a time, or with more.
func build(b *testing.B, name string) func(worlds string, env []string, args ...string) time.Duration {
	b.Helper()
	dir := filepath.Join(examples, name)
	tc, err := toolchain.In(dir)
	if err != nil {
		b.Fatal(err)
	}
	binary := filepath.Join(b.TempDir(), name+".test")
	if out, err := tc.Go(dir, "test", "-c", "-o", binary, ".").CombinedOutput(); err != nil {
		b.Fatalf("%v\n%s", err, out)
	}
	return func(worlds string, env []string, args ...string) time.Duration {
		cmd := exec.Command(binary, append(args, "-sim.parallel="+worlds, "-sim.dir=none")...)
		cmd.Dir = dir
		cmd.Env = append(os.Environ(), env...)
		began := time.Now()
		out, err := cmd.CombinedOutput()
		if fails := len(env) > 0; fails != (err != nil) {
			b.Fatalf("it is to fail: %t. It ended with %v\n%s", fails, err, out)
		}
		return time.Since(began)
	}
}

// ratio runs two things in turn, and returns how many times as long the first takes: by the medians.
func ratio(b *testing.B, first, second func() time.Duration) float64 {
	b.Helper()
	var times [2][]time.Duration
	for range max(b.N, 5) {
		times[0], times[1] = append(times[0], first()), append(times[1], second())
	}
	slices.Sort(times[0])
	slices.Sort(times[1])
	n := len(times[0]) / 2
	return float64(times[0][n]) / float64(times[1][n])
}

// BenchmarkShrink runs worlds of the examples that are known to fail: whole runs of the test, which
// minimize the failure, with one world at a time and with two. It reports how many times as long
// the first take. It needs two idle cores.
//
//	go test -run xxx -bench Shrink -benchtime 5x ./internal/search/runner
func BenchmarkShrink(b *testing.B) {
	for _, f := range []struct{ program, test, bug, seed string }{
		{"register", "TestRegister", "REGISTER_BUG=1", "0x244c04ed76ee2462"},
		{"twophase", "TestTwoPhase", "TWOPHASE_BUG=1", "0x479af3985c0bf42b"},
		{"queue", "TestQueue", "QUEUE_BUG=1", "0x1a4178c0021f6d"},
		{"deposed", "TestDeposed", "DEPOSED_BUG=1", "0xf9ad4388a833505d"},
		{"hashiraft", "TestHashiRaft", "HASHIRAFT_FORGET_VOTES=1", "0x955464b9cafd826c"},
	} {
		b.Run(f.program, func(b *testing.B) {
			run := build(b, f.program)
			shrink := func(worlds string) func() time.Duration {
				return func() time.Duration {
					return run(worlds, []string{f.bug}, "-test.run=^"+f.test+"$", "-sim.seed="+f.seed)
				}
			}
			b.ReportMetric(ratio(b, shrink("1"), shrink("2")), "x-one-at-a-time")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// BenchmarkParallel runs worlds of an example that pass, one at a time and two. It reports how many
// times as long the first take. It needs two idle cores.
func BenchmarkParallel(b *testing.B) {
	run := build(b, "register")
	worlds := func(n string) func() time.Duration {
		return func() time.Duration { return run(n, nil, "-test.run=^TestRegister$", "-sim.runs=500") }
	}
	b.ReportMetric(ratio(b, worlds("1"), worlds("2")), "x-one-at-a-time")
	b.ReportMetric(0, "ns/op")
}

// BenchmarkCores runs worlds of an example as on a machine with one core, and as on one with two. It reports how
// many times as long the first take. It needs two idle cores.
func BenchmarkCores(b *testing.B) {
	run := build(b, "register")
	worlds := func(n string) func() time.Duration {
		return func() time.Duration {
			b.Setenv("GOMAXPROCS", n)
			return run(n, nil, "-test.run=^TestRegister$", "-sim.runs=500")
		}
	}
	b.ReportMetric(ratio(b, worlds("1"), worlds("2")), "x-one-core")
	b.ReportMetric(0, "ns/op")
}
