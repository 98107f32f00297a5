package flaky

import (
	"context"
	"maps"
	"os"
	"slices"
	"strings"
	"unicode"
)

// Many tests look for a variable such as DEBUG, and fail for a reason of their own. Libraries look for dozens. So a
// variable excuses a test only if there is evidence that it matters.

// tryVariables is given a world that has not passed. It returns the variables that the test may lack, and whether
// they matter: a message names one, or the test ends in another way when they are set.
func (w *Worker) tryVariables(ctx context.Context, test string, without *tally) (names []string, matter bool) {
	const rounds = 4 // a test may look for the next variable only when it has found one
	words := strings.FieldsFunc(without.ending(), func(r rune) bool {
		return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r)
	})
	isNamed := func(name string) bool { return slices.Contains(words, name) }
	given := make(map[string]string)
	for last, round := without, 0; round < rounds && !matter; round++ {
		// A made-up value would only break a library, which does well without most of its variables.
		next := slices.DeleteFunc(slices.Clone(last.optional), func(name string) bool {
			return !isSet(name) && !isNamed(name)
		})
		if next = slices.Concat(last.unset, next); len(next) == 0 {
			break
		}
		if names = union(names, next); slices.ContainsFunc(next, isNamed) {
			return names, true
		}
		for _, name := range next {
			if given[name] = os.Getenv(name); !isSet(name) { // go test would have the shell's value
				given[name] = "1" // it can be read as a number or as a boolean
			}
		}
		servers := *w.servers
		servers.Variables = maps.Clone(given)
		other := &Worker{Judge: w.Judge, servers: &servers}
		last = other.once(ctx, test)
		other.End()
		matter = last.docker != without.docker || len(last.unreached) > len(without.unreached) ||
			last.ending() != without.ending()
	}
	if names == nil && without.skips > 0 { // a library may read the test's settings
		names = without.optional
	}
	return names, matter
}

// isSet reports whether the user's shell has a variable.
func isSet(variable string) bool {
	_, ok := os.LookupEnv(variable)
	return ok
}

// shellVariables returns the variables that go test would have. It leaves out Terrella's own, and those that name
// directories of the real machine for which a world has its own.
func shellVariables() map[string]string {
	all := make(map[string]string)
	for _, v := range os.Environ() {
		name, value, _ := strings.Cut(v, "=")
		if name != "" && !strings.HasPrefix(name, "TERRELLA_") &&
			!slices.Contains([]string{"HOME", "PATH", "PWD", "TMPDIR", "GOTMPDIR"}, name) {
			all[name] = value
		}
	}
	return all
}
