// Speed prints the speed table of docs/evidence/benchmarks.md. It runs from the root of a clone, and needs
// two idle cores.
//
//	go run ./internal/ci/speed [-only=TEXT] [-out=FILE]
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

	"github.com/terrella-go/terrella/internal/toolchain"
)

// A measurement gives one figure for each of its rows.
type measurement struct {
	rows []row
	run  func() (map[string]float64, error)
}

// A row shows one metric of a measurement.
type row struct {
	metric, what string
	format       func(float64) string
}

func ratio(x float64) string        { return fmt.Sprintf("%.3g×", x) }
func seconds(x float64) string      { return fmt.Sprintf("%.1f s", x) }
func milliseconds(x float64) string { return fmt.Sprintf("%.2f s", x/1000) }

var measurements = []measurement{
	{[]row{
		{"empty-real", "demo with empty caches, real time", seconds},
		{"empty-cpu", "demo with empty caches, CPU time", seconds},
		{"restored-real", "demo with restored caches, real time", seconds},
		{"restored/empty", "demo with restored caches, CPU time compared with empty caches", ratio},
	}, demo},
	{[]row{
		{"worlds-ms", "first world after an edit with `terrella env`, real time", milliseconds},
		{"worlds/plain", "first world after an edit with `terrella env`, compared with a test without worlds", ratio},
		{"two-builds-ms", "first world after an edit with plain `go test`, real time", milliseconds},
		{"two-builds/plain", "first world after an edit with plain `go test`, compared with a test without worlds",
			ratio},
	}, benchmark("internal/reexec", "Start", 11)},
	{[]row{{"x-loopback", "HTTP request, CPU time compared with real loopback", ratio}},
		benchmark("sim", "FirstProgram/default", 200)},
	{[]row{{"x-loopback", "gRPC call, CPU time compared with real loopback", ratio}},
		benchmark("examples/grpc", "Call", 40000)},
	{[]row{
		{"bcrypt-x-native", "bcrypt in a campaign's world, CPU time compared with ordinary Go", ratio},
		{"scrypt-x-native", "scrypt in a campaign's world, CPU time compared with ordinary Go", ratio},
		{"argon2-x-native", "argon2 in a campaign's world, CPU time compared with ordinary Go", ratio},
		{"pbkdf2-x-native", "pbkdf2 in a campaign's world, CPU time compared with ordinary Go", ratio},
	}, benchmark("examples/real/passwords", "Hash", 25)},
	{[]row{{"x-real-time", "three etcd servers in a storm, speed compared with real time", ratio}},
		benchmark("examples/real/etcd", "Storm", 24)},
	{[]row{{"x-real-time", "three NATS servers in a storm, speed compared with real time", ratio}},
		benchmark("examples/real/nats", "Storm", 24)},
	{[]row{{"x-one-core", "worlds per second on 2 cores, compared with 1 core", ratio}},
		benchmark("internal/runner", "Cores", 3)},
	{[]row{
		{"nodes-x-time", "10 times the nodes, CPU time", ratio},
		{"nodes-x-memory", "10 times the nodes, memory", ratio},
		{"duration-x-time", "10 times the duration, CPU time", ratio},
		{"duration-x-memory", "10 times the duration, memory", ratio},
	}, benchmark("sim", "Scale", 4)},
	{[]row{{"x-unaimed", "a storm that targets each write, compared with one that targets none", ratio}},
		benchmark("sim", "Aiming/writes", 40)},
	{[]row{{"x-storms", "a complete sweep of a stack, CPU time compared with 100 of its storms", ratio}}, sweep},
	{[]row{{"x-sweep", "`workload.Serial`, CPU time compared with a sweep of each call", ratio}}, withoutACheck},
	{[]row{{"x-edit", "`terrella init --try`, real time compared with one world of an edited test", ratio}},
		benchmark("internal/ci/conform/stacks", "Answer", 5)},
}

func main() {
	log.SetFlags(0)
	only := flag.String("only", "", "measure only the rows that hold this `text`")
	name := flag.String("out", "", "add the rows to this `file`, and skip those that it has")
	flag.Parse()
	if err := measure(*only, *name); err != nil {
		log.Fatal(err)
	}
}

func measure(only, name string) error {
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
	chosen := slices.DeleteFunc(slices.Clone(measurements), func(m measurement) bool {
		return !slices.ContainsFunc(m.rows, func(r row) bool { return strings.Contains(r.what, only) })
	})
	if len(chosen) == 0 {
		return fmt.Errorf("no row holds %q", only)
	}
	fmt.Printf("| what | result |\n| --- | --- |\n%s", done)
	for _, m := range chosen {
		if strings.Contains(string(done), m.rows[0].what) {
			continue
		}
		figures, err := m.run()
		if err != nil {
			return fmt.Errorf("%s: %w", m.rows[0].what, err)
		}
		rows := "" // written together, since the first one marks the measurement as done
		for _, r := range m.rows {
			figure, ok := figures[r.metric]
			if !ok {
				return fmt.Errorf("%s: the benchmark reports no %s", r.what, r.metric)
			}
			rows += fmt.Sprintf("| %s | %s |\n", r.what, r.format(figure))
		}
		if _, err := io.WriteString(out, rows); err != nil {
			return err
		}
	}
	return nil
}

// benchmark returns what runs a benchmark of a directory so many times.
func benchmark(dir, name string, times int) func() (map[string]float64, error) {
	return func() (map[string]float64, error) {
		tc, err := toolchain.In(dir)
		if err != nil {
			return nil, err
		}
		cmd := tc.Go(dir, "test", "-vet=off", "-run=^$",
			"-bench=^Benchmark"+name+"$", fmt.Sprintf("-benchtime=%dx", times))
		if dir == "internal/reexec" { // it compares the toolchains, so it has to find the user's
			cmd = exec.Command("go", cmd.Args[1:]...)
			cmd.Dir = dir
		}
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
