// Package scoreboard searches released programs for bugs that others have found.
//
//	go run -C test ./finding scoreboard -only=etcd-14370
//	go run -C test ./finding scoreboard -aside -sweep=0              # the bugs that are set aside, with storms alone
//	go run -C test ./finding scoreboard -only=etcd -version=v3.7.5   # counts all failures of another release
//
// For each bug it runs worlds on the buggy release, until one has the bug's symptom or the time is spent. Other
// failures are counted. Then it runs at least as many worlds on the fixed release.
//
// To add a system, put its tests in testdata/NAME, and add a row to systems.go.
package scoreboard

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/test/finding/corpus"
)

// A Score has the settings of a search.
type Score struct {
	dir, version  string
	cpu           time.Duration
	worlds, sweep int
	aside         bool
}

// DefineFlags defines the flags of the score.
func (o *Score) DefineFlags(*corpus.Choice) {
	flag.StringVar(&o.version, "version", "", "run the tests of those bugs on this `release`, and count all failures")
	flag.DurationVar(&o.cpu, "cpu", 10*time.Minute, "give up a search after this much processor `time`")
	flag.IntVar(&o.worlds, "worlds", 20, "run at least this `number` of worlds on a fixed release")
	flag.IntVar(&o.sweep, "sweep", -1, "run this `number` of worlds of a sweep after each storm; -1 is a campaign's default")
	flag.BoolVar(&o.aside, "aside", false, "search for the bugs that are set aside, instead of the others")
}

// Run prints a few lines for each bug, and then the score.
func (o *Score) Run(ctx context.Context, choice *corpus.Choice) (err error) {
	if o.cpu <= 0 {
		return errors.New("-cpu must be positive")
	}
	o.dir = choice.Dir
	tried, found := 0, 0
	for _, s := range systems {
		var surveyed []string
		for _, b := range s.bugs {
			name := s.name + "-" + b.report
			if s.aside != o.aside || !choice.Only.MatchString(name) || slices.Contains(surveyed, b.test) {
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
		return fmt.Errorf("no bug matches -only=%s; names are like etcd-14370", choice.Only)
	}
	if o.version == "" {
		fmt.Printf("%d of %d found\n", found, tried)
	}
	return nil
}

// score searches for a bug, and reports whether the buggy release has its symptom and the fixed one does not.
func score(ctx context.Context, o *Score, s *system, b bug) (bool, error) {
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
func survey(ctx context.Context, o *Score, s *system, test string) error {
	ran, err := search{o.dir, s, o.version, test, o.sweep}.run(ctx, func(all worlds) bool { return all.cpu() >= o.cpu })
	if err == nil {
		fmt.Printf("%s %s %s: %v\n%s", s.name, o.version, test, ran, ran.kinds())
	}
	return err
}
