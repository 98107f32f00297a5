package sight

import (
	"fmt"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/test/finding/corpus"
)

// sectionScores says for each section of a timeline what the reports lose without it.
type sectionScores map[string]sectionScore

// A sectionScore has the names of bugs.
type sectionScore struct {
	changed []string // their reports have the section
	needed  []string // their culprits are in sight only with the section
	hiding  []string // their culprits are in sight only without it
}

// add scores the sections of one bug, whose whole report is given.
func (all sectionScores) add(b *corpus.Bug, r *recording, whole string) error {
	wasInSight := inSight(whole, b.Near) != ""
	for _, name := range story.Sections() {
		rest, err := r.report(name)
		if err != nil {
			return err
		}
		score := all[name]
		if rest != whole {
			score.changed = append(score.changed, b.Name)
		}
		switch isInSight := inSight(rest, b.Near) != ""; {
		case wasInSight && !isInSight:
			score.needed = append(score.needed, b.Name)
		case !wasInSight && isInSight:
			score.hiding = append(score.hiding, b.Name)
		}
		all[name] = score
	}
	return nil
}

func (all sectionScores) print() {
	fmt.Printf("\n%-22s %7s %7s %7s\n", "section", "occurs", "needed", "hides")
	for _, name := range story.Sections() {
		s := all[name]
		fmt.Printf("%-22s %7d %7d %7d  %s\n", name, len(s.changed), len(s.needed), len(s.hiding),
			strings.Join(s.changed, " "))
	}
}
