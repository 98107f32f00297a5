package passwords

import (
	"context"
	"flag"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/measure"
	"github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/sim"
)

// BenchmarkHash compares the CPU time of each hash on a node with that in a program that the ordinary toolchain has
// built. The two take turns, and the median of the ratios counts. The worlds note their branches, as those of a
// campaign do, unless -sim.cover=none is given.
func BenchmarkHash(b *testing.B) {
	if cover := flag.Lookup("sim.cover").Value; cover.String() == "" {
		if err := cover.Set(filepath.Join(b.TempDir(), "cover.txt")); err != nil {
			b.Fatal(err)
		}
		defer cover.Set("")
	}
	program, ratios := buildOutside(b), make(map[string][]float64)
	for b.Loop() {
		for _, name := range slices.Sorted(maps.Keys(Hashes)) {
			ratios[name] = append(ratios[name], inWorld(b, name).Seconds()/outside(b, program, name).Seconds())
		}
	}
	b.ReportMetric(0, "ns/op")
	for name, all := range ratios {
		slices.Sort(all)
		b.ReportMetric(all[len(all)/2], name+"-x-native")
	}
}

// inWorld returns the CPU time of a hash in the last world of a test.
func inWorld(b *testing.B, name string) (took time.Duration) {
	measure.Worlds(b, sim.Config{Runs: 1}, func(w *sim.World) {
		done, began := make(chan struct{}), measure.CPU()
		w.Node("api", func(context.Context, *sim.Node) error {
			defer close(done)
			_, err := Hashes[name]()
			return err
		})
		<-done
		took = measure.CPU() - began
	})
	return took
}

// buildOutside builds the program with the toolchain from which the patched one was made.
func buildOutside(b *testing.B) (program string) {
	ordinary, err := toolchain.Find(".")
	if err != nil {
		b.Fatal(err)
	}
	program = filepath.Join(b.TempDir(), "outside")
	cmd := exec.Command(filepath.Join(ordinary.Root, "bin", "go"), "build", "-o", program, "./outside")
	cmd.Env = append(cmd.Environ(), "GOROOT="+ordinary.Root, "GOTOOLCHAIN=local")
	if out, err := cmd.CombinedOutput(); err != nil {
		b.Fatalf("building ./outside: %v\n%s", err, out)
	}
	return program
}

// outside returns the CPU time of a hash in that program. It uses one core, so that no spinning thread is counted.
func outside(b *testing.B, program, name string) time.Duration {
	cmd := exec.Command(program, name)
	cmd.Env = append(cmd.Environ(), "GOMAXPROCS=1")
	out, err := cmd.CombinedOutput()
	if err != nil {
		b.Fatalf("hashing with %s outside a world: %v\n%s", name, err, out)
	}
	took, err := time.ParseDuration(string(out))
	if err != nil {
		b.Fatal(err)
	}
	return took
}
