// Package sight measures how often the report of a failure has the culprit in sight.
//
// The first run finds each bug, minimizes its failure and records that, which takes long. Later runs with the same -dir
// only write the reports again from those recordings, so a change to the reports can be scored in seconds.
package sight

import (
	"context"
	"flag"
	"fmt"

	"github.com/terrella-go/terrella/test/finding/corpus"
)

// A Score counts the reports that have their culprit in sight.
type Score struct {
	store
	print, bySection bool

	found, seen int
	sections    sectionScores
}

// DefineFlags defines the flags of the score.
func (s *Score) DefineFlags(choice *corpus.Choice) {
	choice.DefineFlags()
	flag.BoolVar(&s.again, "record", false, "record the failures again, as is needed after a change to the recorder")
	flag.BoolVar(&s.print, "print", false, "print the reports")
	flag.BoolVar(&s.bySection, "sections", false, "leave out each section of the timeline in turn, and score the rest")
}

// Run prints a line for each bug, and then the score.
func (s *Score) Run(ctx context.Context, choice *corpus.Choice) error {
	s.dir = choice.Dir
	s.sections = make(sectionScores)
	if err := choice.Each(func(b *corpus.Bug) error { return s.add(ctx, b) }); err != nil {
		return err
	}
	fmt.Printf("\nin sight: %d of the %d bugs that were found\n", s.seen, s.found)
	if s.bySection {
		s.sections.print()
	}
	return nil
}

func (s *Score) add(ctx context.Context, b *corpus.Bug) error {
	r, err := s.recording(ctx, b)
	if err != nil {
		return err
	}
	if r == nil {
		fmt.Printf("%-22s not found in %d worlds\n", b.Name, b.Worlds)
		return nil
	}
	text, err := r.report("")
	if err != nil {
		return fmt.Errorf("%w; add -record", err)
	}
	s.found++
	verdict := "not in sight"
	if place := inSight(text, b.Near); place != "" {
		verdict = "in sight: " + place
		s.seen++
	}
	fmt.Printf("%-22s %s\n", b.Name, verdict)
	if s.print {
		fmt.Printf("\n%s\n", text)
	}
	if s.bySection {
		return s.sections.add(b, r, text)
	}
	return nil
}
