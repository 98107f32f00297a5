package reexec

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	"github.com/terrella-go/terrella/internal/build/toolchain"
)

var result = regexp.MustCompile(`(?m)^Benchmark(\w+)\S*\s+\d+\s+([\d.]+) ns/op`)

// BenchmarkOutside compares what ordinary code without worlds takes when Terrella's toolchain has built
// it with what it takes otherwise. The two binaries take turns; of each, the best time counts. Reported
// are ratios, and that of the plain binary to itself, which is the noise of the machine:
//
//	go test ./internal/build/reexec -run=none -bench=Outside -benchtime=20x
func BenchmarkOutside(b *testing.B) {
	tc, err := toolchain.In(".")
	if err != nil {
		b.Fatal(err)
	}
	dir := b.TempDir()
	build := func(name string, env ...string) string {
		binary := filepath.Join(dir, name)
		cmd := exec.Command("go", "test", "-c", "-o", binary, "./testdata/outside")
		cmd.Env = append(os.Environ(), env...)
		if out, err := cmd.CombinedOutput(); err != nil {
			b.Fatalf("%v\n%s", err, out)
		}
		return binary
	}
	plain := build("plain")
	terrella := build("terrella", "GOTOOLCHAIN="+tc.Name, "PATH="+tc.Path+string(filepath.ListSeparator)+os.Getenv("PATH"))
	var names []string
	best := make(map[string][3]float64)
	for b.Loop() {
		for i, binary := range []string{plain, terrella, plain} {
			out, err := exec.Command(binary, "-test.run=none", "-test.bench=.", "-test.benchtime=20ms", "-test.cpu=1").CombinedOutput()
			if err != nil {
				b.Fatalf("%v\n%s", err, out)
			}
			for _, m := range result.FindAllSubmatch(out, -1) {
				name := string(m[1])
				took, err := strconv.ParseFloat(string(m[2]), 64)
				if err != nil {
					b.Fatal(err)
				}
				times, ok := best[name]
				if !ok {
					names = append(names, name)
				}
				if times[i] == 0 || took < times[i] {
					times[i] = took
				}
				best[name] = times
			}
		}
	}
	for _, name := range names {
		times := best[name]
		b.ReportMetric(times[1]/min(times[0], times[2]), name)
		b.ReportMetric(max(times[0], times[2])/min(times[0], times[2]), name+"-noise")
	}
}
