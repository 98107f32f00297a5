// Command blame measures how often a report names the line that is to blame. Run it from the module's root:
//
//	go run ./internal/finding/blame                  # all bugs
//	go run ./internal/finding/blame -dir=DIR         # keeps the results there, and goes on where it has stopped
//	go run ./internal/finding/blame -only=puddle
//	go run ./internal/finding/blame -fixed           # the tests have to pass with the repaired releases
//
// A bug is a released version of a library, or a patch of a service in internal/bugs. The code that runs has no
// switch for it. Each test runs with default settings, but for the number of worlds.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/terrella-go/terrella/internal/ci/measure"
	"github.com/terrella-go/terrella/internal/finding/corpus"
	"github.com/terrella-go/terrella/internal/plan"
)

func main() {
	dir := flag.String("dir", "", "keep reports in this `directory`, and skip the bugs that have one there")
	only := flag.String("only", "", "measure the bugs whose name matches this `pattern`")
	fixed := flag.Bool("fixed", false, "run the tests of libraries with the repaired releases")
	heldOut := flag.Bool("heldout", false, "measure the held-out bugs, on which the search was not tuned")
	flag.Parse()
	measure.Main("blame", func(ctx context.Context) error { return run(ctx, *dir, *only, *fixed, *heldOut) })
}

func run(ctx context.Context, dir, only string, fixed, heldOut bool) error {
	wanted, err := regexp.Compile(only)
	if err != nil {
		return err
	}
	dir, cleanup, err := measure.Dir(dir)
	if err != nil {
		return err
	}
	defer cleanup()
	libraries, err := corpus.Released(fixed)
	if err != nil {
		return err
	}
	var services []*corpus.Bug
	switch {
	case fixed && heldOut:
		err = errors.New("-fixed does not go with -heldout; use internal/finding/firstfailure for that")
	case fixed:
		dir = filepath.Join(dir, "fixed")
	case heldOut:
		libraries, err = corpus.HeldOut()
	default:
		services, err = corpus.Patched()
	}
	if err != nil {
		return err
	}
	var sums []string
	all := make(tally)
	for i, bugs := range [][]*corpus.Bug{libraries, services} {
		group := make(tally)
		for _, b := range bugs {
			if !wanted.MatchString(b.Name) {
				continue
			}
			f, took, err := failureOf(ctx, b, dir)
			if err != nil {
				return fmt.Errorf("%s: %w", b.Name, err)
			}
			v, says := judge(b, f)
			group[v]++
			all[v]++
			fmt.Printf("%-20s %5s  %-16s %s\n", b.Name, took, v, says)
		}
		sums = append(sums, []string{"released libraries", "patched services"}[i]+": "+group.String())
	}
	fmt.Printf("\n%s\nall: %s\n", strings.Join(sums, "\n"), all)
	if fixed && all.found()+all[otherFailure] > 0 {
		return errors.New("a test fails with the repaired release, so it shows another bug")
	}
	return nil
}

// A verdict is what has come of a bug.
type verdict string

const (
	notFound     verdict = "not found"
	otherFailure verdict = "another failure"
	named        verdict = "named"
	onlyWrong    verdict = "only wrong lines"
	noSuspect    verdict = "no suspect"
)

// judge compares a failure file with the culprit. The file is nil if no world has failed.
func judge(b *corpus.Bug, f *plan.File) (v verdict, says string) {
	switch {
	case f == nil:
		return notFound, ""
	case !b.Shows(f.Property, f.Message):
		says, _, _ = strings.Cut(f.Message, "\n")
		return otherFailure, says
	case len(f.Parts) == 0:
		return noSuspect, f.NoSuspect
	}
	v = onlyWrong
	for _, p := range f.Parts[:min(len(f.Parts), 3)] {
		place := filepath.Base(p.Where)
		if b.Near(place, 0) {
			v, place = named, "*"+place
		}
		says += place + " "
	}
	return v, strings.TrimSpace(says)
}

// A tally counts verdicts.
type tally map[verdict]int

func (t tally) found() int { return t[named] + t[onlyWrong] + t[noSuspect] }

func (t tally) String() string {
	text := fmt.Sprintf("%d of %d found", t.found(), t.found()+t[notFound]+t[otherFailure])
	for _, v := range []verdict{named, onlyWrong, noSuspect} {
		text += fmt.Sprintf("; %s: %d (%d %%)", v, t[v], (100*t[v]+t.found()/2)/max(t.found(), 1))
	}
	return text
}
