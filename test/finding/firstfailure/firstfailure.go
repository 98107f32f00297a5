// Package firstfailure measures how soon the search finds known bugs, and compares two checkouts
// or two kinds of campaign. It needs Linux.
//
//	go run -C test ./finding firstfailure -against=DIR                 # compares with a checkout
//	go run -C test ./finding firstfailure -against=. -flags=--sweep=0  # compares with the default
//	go run -C test ./finding firstfailure -fixed -cpu=5s               # counts false alarms
//
// For each bug and base seed, it says whether a plain go test finds the bug, and how much CPU time
// a campaign with one worker takes until it has saved a failure with the bug's symptom. That time
// leaves out builds, and minimizing is turned off. It includes starting the worker, and confirming
// the failure, because those can't be told apart from outside.
//
// A checkout is used only through its command, its released flags and its JSON. Don't edit it
// during a measurement. Results are stored in -dir under the hashes of the binaries, so a later run
// measures again only what has changed. It prints no message of a failure, since that would give a
// held-out bug away. The messages are in that directory too.
package firstfailure

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/terrella-go/terrella/test/finding/corpus"
)

// A Score has the settings of a measurement.
type Score struct {
	checkout, against   string
	flags, againstFlags string
	tests, campaigns    int
	limit               time.Duration
	fixed               bool
}

// DefineFlags defines the flags of the score.
func (o *Score) DefineFlags(choice *corpus.Choice) {
	choice.DefineFlags()
	flag.StringVar(&o.checkout, "checkout", ".", "measure the Terrella in this `directory`")
	flag.StringVar(&o.against, "against", "", "compare it with the Terrella in this `directory`")
	flag.StringVar(&o.flags, "flags", "", "add these `flags` to the campaigns of -checkout")
	flag.StringVar(&o.againstFlags, "against-flags", "", "add these `flags` to the campaigns of -against")
	flag.IntVar(&o.tests, "tests", 5, "run go test from `N` base seeds")
	flag.IntVar(&o.campaigns, "campaigns", 5, "run campaigns from `N` base seeds")
	flag.DurationVar(&o.limit, "cpu", time.Minute, "end a campaign after this CPU `time`")
	flag.BoolVar(&o.fixed, "fixed", false, "run the fixed versions, in which each failure counts as a false alarm")
}

func (o *Score) check() error {
	switch {
	case o.tests < 0 || o.tests > maxBases:
		return fmt.Errorf("-tests is %d; want 0 to %d", o.tests, maxBases)
	case o.campaigns < 0 || o.limit <= 0:
		return errors.New("-campaigns must not be negative, and -cpu must be positive")
	case o.against == "" && o.againstFlags != "":
		return errors.New("-against-flags needs -against")
	case o.campaigns > 0:
		return canMeter()
	}
	return nil
}

// A side is one of the two things that are compared. Both have their results in the same order.
type side struct {
	name             string
	root             string
	flags            []string
	checkout         *checkout
	tests, campaigns []result
}

// Run prints a line for each bug and side, and then the score.
func (o *Score) Run(ctx context.Context, choice *corpus.Choice) (err error) {
	if err := o.check(); err != nil {
		return err
	}
	sides := []*side{{name: "A", root: o.checkout, flags: strings.Fields(o.flags)}}
	if o.against != "" {
		sides = append(sides, &side{name: "B", root: o.against, flags: strings.Fields(o.againstFlags)})
	}
	for _, s := range sides {
		s.checkout, err = openCheckout(ctx, s.root, choice.Dir)
		if err != nil {
			return err
		}
		fmt.Printf("%s is %s with the flags %q; results are in %s\n", s.name, s.checkout.root, s.flags, s.checkout.dir)
	}
	fmt.Println("A ! marks a run that had a failure without the bug's symptom.")
	err = choice.Each(func(b *corpus.Bug) error {
		if o.fixed && b.Fixed() == nil {
			fmt.Printf("%-22s has no fixed version\n", b.Name)
			return nil
		}
		for _, s := range sides {
			if err := o.measureBug(ctx, s, b); err != nil {
				return fmt.Errorf("with %s: %w", s.root, err)
			}
		}
		return nil
	})
	if err == nil {
		o.summarize(os.Stdout, sides)
	}
	return err
}

// measureBug adds the results of a bug to a side, and prints them on one line as they come.
func (o *Score) measureBug(ctx context.Context, s *side, b *corpus.Bug) error {
	fmt.Printf("%-22s %s", b.Name, s.name)
	defer fmt.Println()
	t, err := s.checkout.build(ctx, b, o.fixed)
	if err != nil {
		return err
	}
	fmt.Print("  go test:")
	for base := range o.tests {
		r, err := t.goTest(ctx, base)
		if err != nil {
			return err
		}
		s.tests = append(s.tests, r)
		fmt.Printf(" %-6s", o.verdict(r)+r.mark())
	}
	fmt.Print("  campaign:")
	for base := range o.campaigns {
		r, err := t.campaign(ctx, base, o.limit, s.flags)
		if err != nil {
			return err
		}
		s.campaigns = append(s.campaigns, r)
		text := o.verdict(r)
		if r.Found && !o.fixed {
			text = fmt.Sprintf("%.2fs", r.CPU.Seconds())
		}
		fmt.Printf(" %7s", text+r.mark())
	}
	return nil
}
