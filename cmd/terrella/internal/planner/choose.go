package planner

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/stack/stackplan"
)

// maxPlans is how many choices of compose files get a plan.
const maxPlans = 12

// Choose settles the stack. Unless the user has named the compose files, it takes those whose plan is the most
// complete. Of equal ones it takes the first, since their order is that of their names and places.
func (s *Stack) Choose() error {
	all := slices.Concat(s.Files, s.Others)
	if err := s.Settle(); err != nil || s.Others == nil {
		return err
	}
	first, tried := *s, 1
	try := func(files ...string) {
		if s.gaps() == 0 || tried == maxPlans {
			return
		}
		other := first
		other.use(files, all)
		// A file may have no gap only because it has so little, so it has to start the programs that the first one has.
		if tried++; other.Settle() == nil && other.gaps() < s.gaps() && other.covers(&first) {
			*s = other
		}
	}
	for _, file := range first.Others {
		if !tree.IsForOtherUses(file, s.Top) {
			try(file)
		}
	}
	if slices.ContainsFunc(first.Plan.Omissions, func(o stackplan.Omission) bool { return o.Absent }) {
		for _, file := range first.Others {
			try(append(slices.Clip(first.Files), file)...)
		}
	}
	// Files in one directory may belong together, as one with the servers and one with the programs do.
	for i, a := range all {
		for _, b := range all[i+1:] {
			if filepath.Dir(a) == filepath.Dir(b) && !tree.IsForOtherUses(a, s.Top) && !tree.IsForOtherUses(b, s.Top) {
				try(a, b)
			}
		}
	}
	if !slices.Equal(s.Files, first.Files) {
		s.passedOver = fmt.Sprintf("The plan for %s alone would leave more open.", Shown(first.Files[0]))
	}
	return nil
}

// Keep has the stack use the compose files of an earlier run of init. It reports false, and changes nothing, if files
// is empty or one of them is gone.
func (s *Stack) Keep(files []string) bool {
	isGone := func(file string) bool {
		_, err := os.Stat(file)
		return err != nil
	}
	if len(files) == 0 || slices.ContainsFunc(files, isGone) {
		return false
	}
	s.use(files, slices.Concat(s.Files, s.Others))
	s.passedOver = "It keeps the files of its previous run."
	return true
}

// gaps measures what a plan leaves open.
func (s *Stack) gaps() (n int) {
	const unreadable = 1000
	if s.Plan.Services == nil || s.Empty() {
		return unreadable
	}
	for _, q := range s.Questions {
		n += q.weight
	}
	if s.hasGuessedPrograms() {
		n += guessedWeight
	}
	return n
}

func (s *Stack) hasGuessedPrograms() bool {
	return slices.ContainsFunc(s.Guessed, func(o Option) bool { return o.Name == "Program" })
}

// covers reports whether the files start programs of the user, if those of another stack do.
func (s *Stack) covers(other *Stack) bool {
	return !s.hasGuessedPrograms() || other.hasGuessedPrograms() || len(other.own()) == 0
}
