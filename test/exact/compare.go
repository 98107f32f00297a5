package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
)

// worlds runs worlds of the program in a setting, and returns a line of -sim.hashes for each.
func (b *binary) worlds(s setting, args ...string) ([][]byte, error) {
	work, err := os.MkdirTemp(b.work, "hashes-")
	if err != nil {
		return nil, err
	}
	name := filepath.Join(work, "hashes")
	if out, err := b.command(s, append(args, "-sim.hashes="+name)...).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("the process with %s: %w\n%s", s.name, err, out)
	}
	return readLines(name), nil
}

// compare runs the program's worlds in both settings and returns an error that describes the first
// that differs. The two processes run at the same time. If each world is to be alone, it has a
// process of its own in the second setting.
func (b *binary) compare(runs int, alone bool) error {
	var lines [2][][]byte
	var errs [2]error
	var wait sync.WaitGroup
	for i, s := range settings {
		if i == 0 || !alone {
			wait.Go(func() { lines[i], errs[i] = b.worlds(s, fmt.Sprintf("-sim.runs=%d", runs)) })
		}
	}
	wait.Wait()
	if err := errors.Join(errs[:]...); err != nil {
		return err
	}
	if len(lines[0]) != runs {
		return fmt.Errorf("%d of %d worlds were run", len(lines[0]), runs)
	}
	for i, line := range lines[0] {
		if alone {
			one, err := b.worlds(settings[1], "-sim.seed="+seedOf(line))
			if err != nil {
				return err
			}
			lines[1] = append(lines[1], one...)
		}
		if other := at(lines[1], i); !bytes.Equal(line, other) {
			return b.explain(i, line, other)
		}
	}
	return nil
}

func seedOf(line []byte) string { return string(bytes.Fields(line)[1]) }

// explain runs a seed that differed again, alone, in both settings, and tells what that shows.
func (b *binary) explain(i int, lines ...[]byte) error {
	var out bytes.Buffer
	seed := "-sim.seed=" + seedOf(lines[0])
	fmt.Fprintf(&out, "world %d differs, of seed %s (test, seed, steps, virtual nanoseconds, schedule hash, event hash):\n",
		i+1, seedOf(lines[0]))
	for k, line := range lines {
		fmt.Fprintf(&out, "    %s    with %s\n", line, settings[k].name)
	}
	fmt.Fprintf(&out, "The seed alone, once more in each setting:\n")
	var events [2][][]byte
	for k, s := range settings {
		trace := filepath.Join(b.work, fmt.Sprintf("trace%d", k))
		again, err := b.worlds(s, seed, "-sim.trace="+trace)
		if err != nil {
			fmt.Fprintln(&out, err)
		}
		events[k] = readLines(trace)
		fmt.Fprintf(&out, "    %s    with %s\n", at(again, 0), s.name)
	}
	for i := range max(len(events[0]), len(events[1])) {
		if a, b := at(events[0], i), at(events[1], i); !bytes.Equal(a, b) {
			fmt.Fprintf(&out, "The first event that differs, number %d:\n    %s\n    %s\n", i, a, b)
			break
		}
	}
	for _, s := range settings {
		if printed, err := b.command(s, seed, "-sim.verify").CombinedOutput(); err != nil {
			fmt.Fprintf(&out, "With %s two runs in one process differ:\n%s", s.name, printed)
		}
	}
	return errors.New(out.String())
}

func readLines(name string) [][]byte {
	data, err := os.ReadFile(name)
	if err != nil {
		return nil // the process's own words have been printed
	}
	return bytes.Split(bytes.TrimSpace(data), []byte("\n"))
}

func at(lines [][]byte, i int) []byte {
	if i < len(lines) {
		return lines[i]
	}
	return []byte("(none)")
}
