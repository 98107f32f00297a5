// Package accept reads the failure files that a test knows, by its baseline or by sim.World.AcceptFile, and
// compares worlds with them.
package accept

import (
	"cmp"
	"iter"
	"slices"
	"sync"

	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
)

// files has those that were read, by the names that tests have given.
var files sync.Map

// Read returns a failure file that a test wants to accept.
func Read(name string) (*plan.File, error) {
	if f, ok := files.Load(name); ok {
		return f.(*plan.File), nil
	}
	f, err := migrate.ReadFailure(options.FromHome(name))
	if err == nil {
		files.Store(name, f)
	}
	return f, err
}

// IsMinimized reports whether a file says what its failure needs. If not, it covers no world but its own.
func IsMinimized(f *plan.File) bool {
	return f.Anomalies != nil || f.Cause != nil && len(f.Cause.Sites) > 0 || NeedsNoFault(f)
}

// NeedsNoFault reports whether a failure was minimized to none, or to only a stall that provides its timing. Files
// with a signature have a cause otherwise.
func NeedsNoFault(f *plan.File) bool {
	c, _ := f.Plan.Case() // reading the file has checked it
	if f.Cause != nil || f.Shrunk == nil || !c.Given {
		return false
	}
	return len(c.Faults) == 0 || f.Signature != nil && len(c.Faults) == 1 && c.Faults[0].Hangs()
}

// Files returns the paths of all files that a world has asked to accept.
func Files(o *pool.Outcome) (paths []string) {
	for _, a := range o.Accepted {
		if a.File {
			paths = append(paths, options.FromHome(a.Name))
		}
	}
	return paths
}

// accepted yields the entries and the contents of the files that a world accepts.
func accepted(o *pool.Outcome) iter.Seq2[results.Accepted, *plan.File] {
	return func(yield func(results.Accepted, *plan.File) bool) {
		for _, a := range o.Accepted {
			if !a.File || a.Lifted {
				continue
			}
			// If the file can't be read, the world has failed for that.
			if file, err := Read(a.Name); err == nil && !yield(a, file) {
				return
			}
		}
	}
}

// Judged yields the names and the contents of the files with which the search has to compare the failure of a world.
func Judged(o *pool.Outcome) iter.Seq2[string, *plan.File] {
	return func(yield func(string, *plan.File) bool) {
		for a, file := range accepted(o) {
			if a.IsJudged() && IsMinimized(file) && !yield(a.Name, file) {
				return
			}
		}
	}
}

// Failures is like [Judged], and yields the failures of those files with their causes of today.
func Failures(o *pool.Outcome) iter.Seq2[string, *results.Failure] {
	return func(yield func(string, *results.Failure) bool) {
		for a, file := range accepted(o) {
			today := results.FailureIn(file).With(cmp.Or(a.Moved, file.Cause))
			if a.IsJudged() && IsMinimized(file) && !yield(a.Name, today) {
				return
			}
		}
	}
}

// Saved reports whether a world accepts what a file has saved: by that very file, or by one that
// covers it. The file's plan may have another failure by now.
func Saved(o *pool.Outcome, f *options.File) bool {
	for a, known := range accepted(o) {
		if options.FromHome(a.Name) == options.FromHome(f.Name) {
			return true
		}
		bug, saved := results.FailureIn(known), results.FailureIn(f.File)
		switch {
		case !IsMinimized(known):
		case IsMinimized(f.File):
			if samebug.Covers(bug, saved) {
				return true
			}
		case a.Occurred && o.Failure == nil && samebug.CoversSymptom(bug, saved): // only its run can tell its cause
			return true
		}
	}
	return false
}

// Resembles reports whether a world has failed with the symptom of an accepted file, and only its cause can tell
// whether that file covers it.
func Resembles(o *pool.Outcome) bool {
	for _, known := range Failures(o) {
		if samebug.CoversSymptom(known, o.Failure) {
			return true
		}
	}
	return false
}

// IsExceeded reports whether a world has the failure of a file, but names a value that the file does not cover.
func IsExceeded(o *pool.Outcome, name string) bool {
	return slices.ContainsFunc(o.Accepted, func(a results.Accepted) bool { return a.Name == name && a.Exceeded })
}

// Telltales returns the branches that the failure of a file needs, as far as the search has found out for a world.
func Telltales(o *pool.Outcome, name string) []string {
	for _, a := range o.Accepted {
		if a.Name == name {
			return a.Telltales
		}
	}
	return nil
}

// WithoutFault returns the accepted file that needs no fault and may cover the failure of a world, or "".
func WithoutFault(o *pool.Outcome) string {
	for a, file := range accepted(o) {
		if !a.IsJudged() || a.Exceeded {
			continue
		}
		if NeedsNoFault(file) && samebug.CoversSymptom(results.FailureIn(file), o.Failure) {
			return a.Name
		}
	}
	return ""
}
