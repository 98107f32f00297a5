package reexec

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

var stackDir = flag.String("stack", "../../../examples/stack",
	"the `module` of the benchmarks, with compose.yaml, cmd and e2e")

// BenchmarkEditOfATest measures the CPU time from an edit of a stack's test until its first world has the stack up. It
// compares that with go test -c for a test that imports all that the programs do, with Terrella's packages and without:
//
//	go test ./internal/build/reexec -run=none -bench=EditOfATest -benchtime=5x
func BenchmarkEditOfATest(b *testing.B) {
	root, _ := filepath.Abs("../../..")
	dir, terrella := b.TempDir(), filepath.Join(b.TempDir(), "terrella")
	if err := os.CopyFS(dir, os.DirFS(*stackDir)); err != nil {
		b.Fatal(err)
	}
	run := func(command ...string) (out string, cpu time.Duration) {
		cmd := exec.Command(command[0], command[1:]...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOFLAGS=-mod=mod", "GOWORK=off")
		text, err := cmd.Output()
		if err != nil {
			b.Fatalf("%v: %v\n%s", command, err, text)
		}
		return string(text), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	run("go", "build", "-C", root, "-o", terrella, "./cmd/terrella")
	run("go", "mod", "edit", "-require="+module+"@v0.0.0", "-replace="+module+"="+root)
	imports, _ := run("go", "list", "-f", `{{range .Imports}}import _ "{{.}}";{{end}}`, "./cmd/...")
	own := fmt.Sprintf("import (%q; %q)\n", module+"/sim", module+"/sim/compose")
	const world = `sim.Config{Runs: 1}.Test(t, func(w *sim.World) { compose.Up(w, ".."); w.T().SkipNow() })`
	compile := []string{"go", "test", "-c", "-o=" + terrella + ".test"}
	ways := []struct {
		name, imports, body string
		command             []string
		took                []time.Duration
	}{
		{name: "same", imports: imports + own, body: world, command: compile},
		{name: "bare", imports: imports, command: compile},
		{name: "terrella", imports: own, body: world, command: []string{terrella, "test"}},
		{name: "gotest", imports: own, body: world, command: []string{"go", "test"}},
	}
	edit := func() {
		for i, w := range ways {
			text := fmt.Sprintf(
				"package edited\nimport \"testing\"\n%s\nfunc TestEdit(t *testing.T) { t.Log(%d); %s }\n",
				strings.TrimSpace(w.imports), time.Now().UnixNano(), w.body)
			os.Mkdir(filepath.Join(dir, w.name), 0o777)
			if err := os.WriteFile(filepath.Join(dir, w.name, "edit_test.go"), []byte(text), 0o666); err != nil {
				b.Fatal(err)
			}
			_, cpu := run(append(slices.Clip(w.command), "./"+w.name)...)
			ways[i].took = append(w.took, cpu)
		}
	}
	edit() // what is built only once
	for b.Loop() {
		edit()
	}
	median := func(i int) float64 {
		took := slices.Sorted(slices.Values(ways[i].took[1:]))
		return took[len(took)/2].Seconds()
	}
	b.ReportMetric(median(0), "same-cpu-s")
	b.ReportMetric(median(2)/median(0), "terrella/same")
	b.ReportMetric(median(3)/median(0), "gotest/same")
	b.ReportMetric(median(2)/median(1), "terrella/bare")
}
