package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// knownFile lists, for each test, what its first worlds came to when the list was written. knownFailures
// holds failure files of that time.
const (
	knownFile     = "test/exact/testdata/known.txt"
	knownFailures = "test/exact/testdata/failures"
	knownRuns     = 50
)

var knownPrograms = []program{
	{"register", "examples/register", "TestRegister"},
	{"twophase", "examples/twophase", "TestTwoPhase"},
	{"queue", "examples/queue", "TestQueue"},
	{"deposed", "examples/deposed", "TestDeposed"},
	{"lease", "examples/lease", "(TestLease|TestBoundIsKept)"},
	{"concurrency", "examples/concurrency", "TestPrograms"},
	{"hashiraft", "examples/hashiraft", "(TestHashiRaft|TestDefaultStorm)"},
	{"nethttp", "examples/nethttp", "TestStorms"},
	{"grpc", "examples/grpc", "TestStorms"},
	{"pebble", "examples/pebble", "TestCrashes"},
	{"goleveldb", "examples/goleveldb", "TestCrashes"},
	{"sqlite", "examples/sqlite", "TestCrashes"},
}

// slowPrograms names those that take long to compile or to run.
var slowPrograms = []string{"deposed", "hashiraft", "grpc", "pebble", "sqlite"}

// compareKnown runs the worlds of the list and returns an error that names all that differ. With
// update it writes the list instead.
func compareKnown(only string, short, update bool) error {
	work, err := os.MkdirTemp("", "exact-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	known, err := readKnown()
	if err != nil && !update {
		return err
	}
	var differences []error
	for _, p := range knownPrograms {
		if !strings.Contains(p.name, only) || short && slices.Contains(slowPrograms, p.name) {
			continue
		}
		began := time.Now()
		b, err := p.build(work)
		if err != nil {
			return err
		}
		now, err := b.hashes(knownRuns)
		if err != nil {
			return err
		}
		if update {
			known = slices.DeleteFunc(known, func(k knownTest) bool { return k.program == p.name })
			known = append(known, now...)
		} else {
			differences = append(differences, differ(p, known, now)...)
		}
		if update {
			if err := b.recordKnown(); err != nil {
				return err
			}
		}
		failures, err := b.replayKnown()
		if err != nil {
			differences = append(differences, err)
		}
		fmt.Printf("exact: %s: %d tests with %d worlds each, %d failure files, in %v\n",
			p.name, len(now), knownRuns, failures, time.Since(began).Round(time.Second))
	}
	if update {
		return writeKnown(known)
	}
	return errors.Join(differences...)
}

type knownTest struct {
	program, test string
	worlds        []string // a hash of each
}

func readKnown() ([]knownTest, error) {
	f, err := os.Open(knownFile)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	var all []knownTest
	for lines := bufio.NewScanner(f); lines.Scan(); {
		if words := strings.Fields(lines.Text()); len(words) > 2 {
			all = append(all, knownTest{words[0], words[1], words[2:]})
		}
	}
	return all, nil
}

func writeKnown(all []knownTest) error {
	place := func(k knownTest) int {
		return slices.IndexFunc(knownPrograms, func(p program) bool { return p.name == k.program })
	}
	slices.SortStableFunc(all, func(a, b knownTest) int { return place(a) - place(b) })
	var out bytes.Buffer
	for _, k := range all {
		fmt.Fprintf(&out, "%s %s %s\n", k.program, k.test, strings.Join(k.worlds, " "))
	}
	return os.WriteFile(knownFile, out.Bytes(), 0o666)
}

// hashes runs the program's worlds and returns a hash of what each came to: its seed, steps, virtual
// time, schedule hash and event hash.
func (b *binary) hashes(runs int) ([]knownTest, error) {
	lines, err := b.worlds(setting{name: "the settings of this machine"}, fmt.Sprintf("-sim.runs=%d", runs))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", b.name, err)
	}
	var all []knownTest
	for _, line := range lines {
		test, _, _ := strings.Cut(string(line), " ")
		if len(all) == 0 || all[len(all)-1].test != test {
			all = append(all, knownTest{program: b.name, test: test})
		}
		h := fnv.New32a()
		h.Write(line)
		last := &all[len(all)-1]
		last.worlds = append(last.worlds, fmt.Sprintf("%08x", h.Sum32()))
	}
	return all, nil
}

// differ returns an error for each test of a program that is not as in the list.
func differ(p program, known, now []knownTest) []error {
	var all []error
	for _, k := range known {
		if k.program != p.name {
			continue
		}
		i := slices.IndexFunc(now, func(n knownTest) bool { return n.test == k.test })
		if i < 0 {
			all = append(all, fmt.Errorf("%s %s has run no worlds", p.name, k.test))
			continue
		}
		for w := range k.worlds {
			if w >= len(now[i].worlds) || now[i].worlds[w] != k.worlds[w] {
				all = append(all, fmt.Errorf("%s %s: world %d is another than in the list", p.name, k.test, w+1))
				break
			}
		}
	}
	for _, n := range now {
		if !slices.ContainsFunc(known, func(k knownTest) bool { return k.program == p.name && k.test == n.test }) {
			all = append(all, fmt.Errorf("%s %s is not in the list; add it with -update", p.name, n.test))
		}
	}
	return all
}

// recordKnown finds the program's failures once more, and keeps them instead of the files that there are.
func (b *binary) recordKnown() error {
	names, err := filepath.Glob(filepath.Join(knownFailures, b.name, "*.json"))
	if err != nil {
		return err
	}
	for _, name := range names {
		dir, err := os.MkdirTemp(b.work, "failures-")
		if err != nil {
			return err
		}
		cmd := b.command(setting{env: []string{bugOf(name)}}, "-sim.dir="+dir, "-sim.shrinktime=1m", "-sim.runs=1000")
		out, err := cmd.CombinedOutput()
		found, _ := filepath.Glob(filepath.Join(dir, "*", "*.json"))
		if err == nil || len(found) != 1 {
			return fmt.Errorf("%s in %s: want one failure file, not %v: %w\n%s", bugOf(name), b.dir, found, err, out)
		}
		data, err := os.ReadFile(found[0])
		if err != nil {
			return err
		}
		if err := os.WriteFile(name, data, 0o666); err != nil {
			return err
		}
	}
	return nil
}

// bugOf returns the environment variable that switches a bug on. Failure files are called by it:
// REGISTER_BUG=1.json.
func bugOf(name string) string { return strings.TrimSuffix(filepath.Base(name), ".json") }

// replayKnown replays the program's failure files, each of which has to be the recorded run. It returns
// how many there are.
func (b *binary) replayKnown() (int, error) {
	names, err := filepath.Glob(filepath.Join(knownFailures, b.name, "*.json"))
	if err != nil {
		return 0, err
	}
	var differences []error
	for i, name := range names {
		file, err := migrate.ReadFailure(name)
		if err != nil {
			return i, err
		}
		path, err := filepath.Abs(name)
		if err != nil {
			return i, err
		}
		p := worker.Program{Binary: b.path, Dir: b.dir, Env: append(os.Environ(), bugOf(name))}
		a, err := p.Ask(context.Background(), file.Test, worker.Request{Replay: &worker.Replay{File: path}}, nil)
		if err != nil {
			return i, fmt.Errorf("%s: %w", name, err)
		}
		if a.Verdict != worker.Same {
			differences = append(differences, fmt.Errorf("%s is another run (%s):\n%s", name, a.Verdict, a.Report))
		}
	}
	return len(names), errors.Join(differences...)
}
