// Command scoreboard searches released programs for bugs that others have found. Run it from the module's root:
//
//	go run ./internal/finding/scoreboard                 # all bugs
//	go run ./internal/finding/scoreboard -dir=DIR        # keeps each world's result there, and goes on where it stopped
//	go run ./internal/finding/scoreboard -only=etcd-14370
//	go run ./internal/finding/scoreboard -aside -sweep=0 # the bugs that are set aside, with storms alone
//	go run ./internal/finding/scoreboard -only=etcd -version=v3.7.5   # counts all failures of another release
//
// For each bug it runs worlds on the buggy release, until one has the bug's symptom or the time is spent. Other
// failures are counted. Then it runs at least as many worlds on the fixed release.
//
// To add a system, put its tests in testdata/NAME, and write a file like etcd.go.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/ci/measure"
)

// A system is a program with known bugs. Its file adds it to systems, in an init function.
type system struct {
	// name is that of its directory in testdata. The files there begin with "//go:build ignore".
	name string
	// requires returns the modules of a release, each as "path version". They get exactly these versions.
	requires func(version string) []string
	bugs     []bug
	// aside says that nothing may be tuned on its bugs.
	aside bool
}

var systems []*system

// A bug is a row of the scoreboard.
type bug struct {
	report       string // the number of its issue
	buggy, fixed string // releases; fixed is empty if none is known
	test         string
	symptom      string // a pattern for "property: message" of a failure
}

type options struct {
	dir, only, version string
	cpu                time.Duration
	worlds             int
	sweep              int
	aside              bool
}

func main() {
	var o options
	flag.StringVar(&o.dir, "dir", "", "keep modules and results in this `directory`, and go on from those there")
	flag.StringVar(&o.only, "only", "", "search for the bugs whose name, such as etcd-14370, matches this `pattern`")
	flag.StringVar(&o.version, "version", "", "run the tests of those bugs on this `release`, and count all failures")
	flag.DurationVar(&o.cpu, "cpu", 10*time.Minute, "give up a search after this much processor `time`")
	flag.IntVar(&o.worlds, "worlds", 20, "run at least this `number` of worlds on a fixed release")
	flag.IntVar(&o.sweep, "sweep", -1, "run this `number` of worlds of a sweep after each storm; -1 is a campaign's default")
	flag.BoolVar(&o.aside, "aside", false, "search for the bugs that are set aside, instead of the others")
	flag.Parse()
	measure.Main("scoreboard", func(ctx context.Context) error { return run(ctx, o) })
}

func run(ctx context.Context, o options) error {
	wanted, err := regexp.Compile(o.only)
	if err != nil {
		return fmt.Errorf("-only: %w", err)
	}
	if o.cpu <= 0 || flag.NArg() > 0 {
		return errors.New("want only flags, and a -cpu above 0; see -help")
	}
	var cleanup func()
	if o.dir, cleanup, err = measure.Dir(o.dir); err != nil {
		return err
	}
	defer cleanup()
	tried, found := 0, 0
	for _, s := range systems {
		var surveyed []string
		for _, b := range s.bugs {
			name := s.name + "-" + b.report
			if s.aside != o.aside || !wanted.MatchString(name) || slices.Contains(surveyed, b.test) {
				continue
			}
			tried++
			scored := false
			if o.version != "" {
				surveyed = append(surveyed, b.test)
				err = survey(ctx, o, s, b.test)
			} else if scored, err = score(ctx, o, s, b); scored {
				found++
			}
			if err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	if tried == 0 {
		return fmt.Errorf("no bug matches -only=%s; names are like etcd-14370", o.only)
	}
	if o.version == "" {
		fmt.Printf("%d of %d found\n", found, tried)
	}
	return nil
}

// score searches for a bug, and reports whether the buggy release has its symptom and the fixed one does not.
func score(ctx context.Context, o options, s *system, b bug) (bool, error) {
	symptom, err := regexp.Compile(b.symptom)
	if err != nil {
		return false, err
	}
	buggy := search{o.dir, s, b.buggy, b.test, o.sweep}
	ran, err := buggy.run(ctx, func(all worlds) bool { return all.cpu() >= o.cpu || all.last().has(symptom) })
	if err != nil {
		return false, err
	}
	name := fmt.Sprintf("%s-%s %s", s.name, b.report, b.buggy)
	failing, found := ran.last().with(symptom)
	if !found {
		fmt.Printf("%s: not found in %v\n%s", name, ran, ran.kinds())
		return false, nil
	}
	fmt.Printf("%s: found in %v\n%s", name, ran, ran.kinds())
	fmt.Printf("    %s\n    %s\n", failing.title(), buggy.command(failing))
	if b.fixed == "" {
		return true, nil
	}
	fixed, count := search{o.dir, s, b.fixed, b.test, o.sweep}, max(len(ran), o.worlds)
	if ran, err = fixed.run(ctx, func(all worlds) bool { return len(all) >= count }); err != nil {
		return false, err
	}
	still := slices.DeleteFunc(slices.Clone(ran), func(w world) bool { return !w.has(symptom) })
	fmt.Printf("%s-%s %s, fixed: the symptom is in %d of %v\n%s",
		s.name, b.report, b.fixed, len(still), ran, ran.kinds())
	return len(still) == 0, nil
}

// survey counts the failures of a test on any release.
func survey(ctx context.Context, o options, s *system, test string) error {
	ran, err := search{o.dir, s, o.version, test, o.sweep}.run(ctx, func(all worlds) bool { return all.cpu() >= o.cpu })
	if err == nil {
		fmt.Printf("%s %s %s: %v\n%s", s.name, o.version, test, ran, ran.kinds())
	}
	return err
}
