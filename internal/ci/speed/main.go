// Speed prints the speed table of docs/evidence/benchmarks.md. It runs from the root of a clone, and needs
// two idle cores.
//
//	go run ./internal/ci/speed [-only=TEXT] [-out=FILE]
//
// Figures from different days can't be compared, because machines differ too much. To see whether something has
// become slower, measure both commits in one run:
//
//	go run ./internal/ci/speed -against=release [-only=TEXT]
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
)

// A measurement gives one figure for each of its rows.
type measurement struct {
	rows []row
	run  func(tree string) (map[string]float64, error)
	// guarded is the metric that must not grow from one release to the next, or "" if releases are not compared.
	// Each tree is then measured for so many rounds.
	guarded string
	rounds  int
}

// A row shows one metric of a measurement.
type row struct {
	metric, what string
	format       func(float64) string
}

func ratio(x float64) string        { return fmt.Sprintf("%.3g×", x) }
func mebibytes(x float64) string    { return fmt.Sprintf("%.0f MiB", x) }
func seconds(x float64) string      { return fmt.Sprintf("%.1f s", x) }
func milliseconds(x float64) string { return fmt.Sprintf("%.2f s", x/1000) }

var measurements = []measurement{
	{rows: []row{
		{"empty-real", "demo with empty caches, real time", seconds},
		{"empty-cpu", "demo with empty caches, CPU time", seconds},
		{"restored-real", "demo with restored caches, real time", seconds},
		{"restored/empty", "demo with restored caches, CPU time compared with empty caches", ratio},
	}, run: demo, guarded: "empty-cpu", rounds: 1},
	{rows: []row{{"cpu", "the quick tests with empty caches, CPU time", seconds}},
		run: quickTests, guarded: "cpu", rounds: 1},
	{rows: []row{
		{"empty", "the first plain `go test` with empty caches, CPU time", seconds},
		{"new-module", "the first plain `go test` in a new module, CPU time", seconds},
	}, run: firstTest, guarded: "new-module", rounds: 1},
	{rows: []row{{"cpu", "the first `terrella init` of `examples/stack` with empty caches, CPU time", seconds}},
		run: firstInit, guarded: "cpu", rounds: 1},
	{rows: []row{
		{"worlds-ms", "first world after an edit with `terrella env`, real time", milliseconds},
		{"worlds/plain", "first world after an edit with `terrella env`, compared with a test without worlds", ratio},
		{"two-builds-ms", "first world after an edit with plain `go test`, real time", milliseconds},
		{"two-builds/plain", "first world after an edit with plain `go test`, compared with a test without worlds",
			ratio},
	}, run: benchmark(reexec, "Start", 11), guarded: "two-builds/plain", rounds: 1},
	{rows: []row{{"x-loopback", "HTTP request, CPU time compared with real loopback", ratio}},
		run: benchmark("sim", "FirstProgram/default", 200), guarded: "x-loopback", rounds: 5},
	{rows: []row{{"x-loopback", "gRPC call, CPU time compared with real loopback", ratio}},
		run: benchmark("examples/grpc", "Call", 40000), guarded: "x-loopback", rounds: 5},
	{rows: []row{
		{"bcrypt-x-native", "bcrypt in a campaign's world, CPU time compared with ordinary Go", ratio},
		{"scrypt-x-native", "scrypt in a campaign's world, CPU time compared with ordinary Go", ratio},
		{"argon2-x-native", "argon2 in a campaign's world, CPU time compared with ordinary Go", ratio},
		{"pbkdf2-x-native", "pbkdf2 in a campaign's world, CPU time compared with ordinary Go", ratio},
	}, run: benchmark("examples/real/passwords", "Hash", 25)},
	{rows: []row{{"x-real-time", "three etcd servers in a storm, speed compared with real time", ratio}},
		run: benchmark("examples/real/etcd", "Storm", 24)},
	{rows: []row{{"x-real-time", "three NATS servers in a storm, speed compared with real time", ratio}},
		run: benchmark("examples/real/nats", "Storm", 24)},
	{rows: []row{{"x-one-core", "worlds per second on 2 cores, compared with 1 core", ratio}},
		run: benchmark("internal/search/runner", "Cores", 3)},
	{rows: []row{
		{"nodes-x-time", "10 times the nodes, CPU time", ratio},
		{"nodes-x-memory", "10 times the nodes, memory", ratio},
		{"duration-x-time", "10 times the duration, CPU time", ratio},
		{"duration-x-memory", "10 times the duration, memory", ratio},
	}, run: benchmark("sim", "Scale", 4)},
	{rows: []row{{"x-unaimed", "a storm that targets each write, compared with one that targets none", ratio}},
		run: benchmark("sim", "Aiming/writes", 40)},
	{rows: []row{{"x-without", "`workload.Serial` on a stack, CPU time compared with `-sim.snapshots=false`", ratio}},
		run: snapshots},
	{rows: []row{
		{"right-ms", "a world of `workload.Serial` with PostgreSQL, CPU time with its share of the references", milliseconds},
		{"wrong-ms", "a world of `workload.Serial` whose data stays wrong, likewise", milliseconds},
	}, run: serialWorlds, guarded: "right-ms", rounds: 1},
	{rows: []row{
		{"x-few", "`workload.Serial` with 100,000 untouched rows, CPU time compared with ten", ratio},
		{"MiB", "`workload.Serial` with 100,000 untouched rows, peak memory of a process", mebibytes},
	}, run: serialRows, guarded: "x-few", rounds: 1},
	{rows: []row{{"x-edit", "`terrella init --try`, real time compared with one world of an edited test", ratio}},
		run: benchmark("test/conform/stacks", "Answer", 5)},
}

func main() {
	log.SetFlags(0)
	only := flag.String("only", "", "measure only the rows that hold this `text`")
	name := flag.String("out", "", "add the rows to this `file`, and skip those that it has")
	against := flag.String("against", "", `compare with this commit, or with the last one that was a "release"`)
	flag.Parse()
	chosen := slices.DeleteFunc(slices.Clone(measurements), func(m measurement) bool {
		named := slices.ContainsFunc(m.rows, func(r row) bool { return strings.Contains(r.what, *only) })
		return !named || *against != "" && m.guarded == ""
	})
	var err error
	switch {
	case len(chosen) == 0:
		err = fmt.Errorf("none of the rows that can be measured holds %q", *only)
	case *against == "":
		err = measure(chosen, *name)
	case *name != "":
		err = errors.New("-against takes no -out; use -only to go on with the remaining rows")
	default:
		err = compareWith(*against, chosen)
	}
	if err != nil {
		log.Fatal(err)
	}
}

// figuresOf returns at least the figures that the rows need.
func (m measurement) figuresOf(tree string) (map[string]float64, error) {
	figures, err := m.run(tree)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", m.rows[0].what, err)
	}
	for _, r := range m.rows {
		if _, ok := figures[r.metric]; !ok {
			return nil, fmt.Errorf("%s: the benchmark reports no %s", r.what, r.metric)
		}
	}
	return figures, nil
}

func measure(chosen []measurement, name string) error {
	var out io.Writer = os.Stdout
	var done []byte
	if name != "" {
		var err error
		if done, err = os.ReadFile(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if first, _, _ := strings.Cut(string(done), "\n"); strings.Count(first, "|") > 3 {
			return fmt.Errorf("%s has the rows of an earlier version of this table; delete it, or name another file",
				name)
		}
		f, err := os.OpenFile(name, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o666)
		if err != nil {
			return err
		}
		defer f.Close()
		out = io.MultiWriter(os.Stdout, f)
	}
	fmt.Printf("| what | result |\n| --- | --- |\n%s", done)
	for _, m := range chosen {
		if strings.Contains(string(done), m.rows[0].what) {
			continue
		}
		figures, err := m.figuresOf(".")
		if err != nil {
			return err
		}
		rows := "" // written together, since the first one marks the measurement as done
		for _, r := range m.rows {
			rows += fmt.Sprintf("| %s | %s |\n", r.what, r.format(figures[r.metric]))
		}
		if _, err := io.WriteString(out, rows); err != nil {
			return err
		}
	}
	return nil
}

// reexec is a pattern that finds that package in whichever directory an earlier commit has it.
const reexec = "internal/...reexec"

// benchmark returns what runs a benchmark of a directory so many times. Each tree has its own toolchain, which only
// its own command can make.
func benchmark(dir, name string, times int) func(string) (map[string]float64, error) {
	return func(tree string) (map[string]float64, error) {
		args := []string{"test", "./" + dir, "-vet=off", "-run=^$",
			"-bench=^Benchmark" + name + "$", fmt.Sprintf("-benchtime=%dx", times)}
		if dir != reexec { // that compares the toolchains, so it has to find the user's
			args = append([]string{"run", "./cmd/terrella"}, args...)
		}
		cmd := exec.Command("go", args...)
		cmd.Dir = tree
		out, err := cmd.CombinedOutput()
		if err != nil {
			return nil, fmt.Errorf("%w\n%s", err, out)
		}
		return metrics(string(out)), nil
	}
}

// metrics returns the numbers in the output of a benchmark, by the words that follow them.
func metrics(out string) map[string]float64 {
	found, words := make(map[string]float64), strings.Fields(out)
	for i := 1; i < len(words); i++ {
		if x, err := strconv.ParseFloat(words[i-1], 64); err == nil {
			found[words[i]] = x
		}
	}
	return found
}
