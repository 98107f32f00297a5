package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/subprocess"
)

// tolerance is how many times its earlier value a cost may be. It leaves room for the noise of a shared machine.
const tolerance = 1.25

// compareWith measures an earlier commit and this tree in turns, so that whatever else the machine does affects both.
func compareWith(commit string, chosen []measurement) error {
	earlier, commit, err := checkOut(commit)
	if err != nil {
		return err
	}
	fmt.Printf("| what | %s | now | ratio |\n| --- | --- | --- | --- |\n", commit)
	var failures []error
	for _, m := range chosen {
		failures = append(failures, m.compare(os.Stdout, earlier))
	}
	return errors.Join(failures...)
}

// compare prints the medians of both trees. It returns an error for each cost that has grown beyond the tolerance.
func (m measurement) compare(out io.Writer, earlier string) error {
	type series struct{ tree, metric string }
	values := make(map[series][]float64)
	for range m.rounds {
		for _, tree := range []string{earlier, "."} {
			figures, err := m.figuresOf(tree)
			if err != nil {
				return err
			}
			for metric, figure := range figures {
				values[series{tree, metric}] = append(values[series{tree, metric}], figure)
			}
		}
	}
	var slower []error
	for _, r := range m.rows {
		before, now := median(values[series{earlier, r.metric}]), median(values[series{".", r.metric}])
		fmt.Fprintf(out, "| %s | %s | %s | %s |\n", r.what, r.format(before), r.format(now), ratio(now/before))
		if r.metric == m.guarded && now > tolerance*before {
			slower = append(slower, fmt.Errorf("%s has grown from %s to %s", r.what, r.format(before), r.format(now)))
		}
	}
	return errors.Join(slower...)
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

// checkOut returns a clone at a commit, or at the last release. The clone stays in the user's cache, because Go's build
// cache serves a package only in the same directory.
func checkOut(commit string) (dir, name string, err error) {
	if commit == "release" {
		commit, err = lastRelease()
		if err != nil {
			return "", "", err
		}
	}
	hash, err := git("rev-parse", "--verify", "--end-of-options", commit+"^{commit}")
	if err != nil {
		return "", "", err
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", "", err
	}
	dir = filepath.Join(cache, "terrella-ci", "speed-"+hash)
	if _, err := os.Stat(dir); err != nil {
		if _, err := git("clone", "--quiet", "--no-checkout", ".", dir); err != nil {
			return "", "", err
		}
	}
	_, err = git("-C", dir, "checkout", "--quiet", "--force", hash)
	return dir, commit, err
}

// lastRelease returns the name of the release that the guard describes.
func lastRelease() (string, error) {
	described, err := os.ReadDir("internal/ci/release/released")
	if err != nil {
		return "", err
	}
	return described[0].Name(), nil // git keeps no empty directory
}

func git(args ...string) (string, error) {
	out, err := subprocess.Git(".", args...)
	return strings.TrimSpace(string(out)), err
}
