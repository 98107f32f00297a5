package firsttest

// This file finds out what the programs of a stack need in order to start.

import (
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/planner"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// maxTries is how often init runs a world to see what starts.
const maxTries = 20

// fit runs the test without a storm, and adds what it needs to pass. It returns the attempt that stands for the test.
func (s *stackTest) fit(to io.Writer, tc *build.Toolchain) (*attempt, error) {
	return s.start(to, func(to io.Writer) (a *attempt, err error) {
		for range maxTries {
			if err := s.write(); err != nil {
				return nil, err
			}
			if a, err = tryOneWorld(tc, s.test); err != nil {
				break
			}
			hasRemedies := s.addRemedies(to, a)
			if hasFakes := s.addFakes(to, a.hosts); !hasRemedies && !hasFakes {
				break
			}
		}
		return a, err
	})
}

// start returns the attempt in which the programs have started, or else the first in which they have not. Settle runs
// the test until it needs no further options.
func (s *stackTest) start(to io.Writer, settle func(io.Writer) (*attempt, error)) (*attempt, error) {
	a, err := settle(to)
	if err != nil || a.failure == nil {
		return a, err
	}
	// The team may rely on something that the test does not have yet. A guess stays only if it makes the test pass.
	for _, guess := range s.guesses(a) {
		before, said := *s, new(strings.Builder)
		if fmt.Fprintln(said, guess()); s.Blocked() {
			*s = before
			continue
		}
		other, err := settle(said)
		if err != nil || other.passed {
			fmt.Fprint(to, said)
			return other, err
		}
		*s = before
	}
	return a, nil
}

// addRemedies adds the options that an attempt calls for, and reports whether there were any.
func (s *stackTest) addRemedies(to io.Writer, a *attempt) (added bool) {
	for _, r := range a.remedies {
		if !slices.ContainsFunc(s.Remedies, func(old worker.Remedy) bool { return old.Code == r.Code }) {
			r.Problem = outside.Line(r.Problem)
			s.Remedies, added = append(slices.Clip(s.Remedies), r), true
			fmt.Fprintf(to, "The test gets %s (%s).\n", r.Code, r.Problem)
		}
	}
	return added
}

// hasItsServer matches a compose file that may have the servers of another.
var hasItsServer = regexp.MustCompile(`(?i)[._-](infra\w*|deps?|dependencies|services|db|database|postgres\w*)\.`)

// guesses returns changes to the test that may mend a failed attempt. Each returns a line that tells of it.
func (s *stackTest) guesses(a *attempt) (all []func() string) {
	all = s.otherIssuers()
	if a.panicked() {
		all = append(all, func() string {
			s.PanicIsCrash = a.failure.Node + " panics at its start until the others are up"
			return "The test gets PanicIsCrash, because " + s.PanicIsCrash + ".\n" +
				"So no panic of any program fails the test, even long after the start. To keep that check, let the " +
				"program retry,\nor give its depends_on the condition service_healthy, and run init again."
		})
	}
	// A plan does not see the hosts that only the code names.
	for _, file := range s.Others {
		if filepath.Dir(file) == filepath.Dir(s.Files[0]) && hasItsServer.MatchString(filepath.Base(file)) {
			all = append(all, func() string {
				s.Add(file)
				return "The test gets " + planner.Shown(file) + " too, because the programs don't start without it."
			})
		}
	}
	return all
}
