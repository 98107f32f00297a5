// Command sight measures how often the report of a failure has the culprit in sight. Run it from the module's root:
//
//	go run ./internal/finding/sight                     # the bugs that one may tune on
//	go run ./internal/finding/sight -only=puddle -print
//	go run ./internal/finding/sight -more=DIR           # adds the bugs in a directory; see corpus.In
//	go run ./internal/finding/sight -sections           # also shows what each section of a timeline adds
//	go run ./internal/finding/sight -aside              # the third that is set aside
//
// The first run finds each bug, minimizes its failure and records that, which takes long. Later runs only write the
// reports again from those recordings, so a change to the reports can be scored in seconds.
package main

import (
	"context"
	"flag"
	"fmt"

	"github.com/terrella-go/terrella/internal/ci/measure"
	"github.com/terrella-go/terrella/internal/finding/corpus"
)

type options struct {
	store
	choice    corpus.Choice
	print     bool
	bySection bool
}

func main() {
	var o options
	o.choice.DefineFlags()
	flag.BoolVar(&o.asFound, "found", false, "score the failures as they were found, without minimizing")
	flag.BoolVar(&o.again, "record", false, "record the failures again, as is needed after a change to the recorder")
	flag.BoolVar(&o.print, "print", false, "print the reports")
	flag.BoolVar(&o.bySection, "sections", false, "leave out each section of the timeline in turn, and score the rest")
	flag.Parse()
	measure.Main("sight", o.run)
}

func (o *options) run(ctx context.Context) error {
	bugs, err := o.choice.Bugs()
	if err != nil {
		return err
	}
	if o.dir, err = o.choice.Dir(); err != nil {
		return err
	}
	var found, seen int
	worth := make(sectionScores)
	for _, b := range bugs {
		r, err := o.recording(ctx, b)
		if err != nil {
			return fmt.Errorf("%s: %w", b.Name, err)
		}
		if r == nil {
			fmt.Printf("%-22s not found in %d worlds\n", b.Name, b.Worlds)
			continue
		}
		text, err := r.report("")
		if err != nil {
			return fmt.Errorf("%s: %w; add -record", b.Name, err)
		}
		verdict := "not in sight"
		if place := inSight(text, b.Near); place != "" {
			verdict, seen = "in sight: "+place, seen+1
		}
		found++
		fmt.Printf("%-22s %s\n", b.Name, verdict)
		if o.bySection {
			if err := worth.add(b, r, text); err != nil {
				return err
			}
		}
		if o.print {
			fmt.Printf("\n%s\n", text)
		}
	}
	fmt.Printf("\n%d of %d found; in sight: %d (%d %%)\n", found, len(bugs), seen, (100*seen+found/2)/max(found, 1))
	if o.bySection {
		worth.print()
	}
	return nil
}
