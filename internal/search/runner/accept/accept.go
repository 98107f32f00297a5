// Package accept reads the failure files that a test has given to sim.World.AcceptFile, and compares
// worlds with them.
package accept

import (
	"cmp"
	"fmt"
	"iter"
	"sync"

	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
)

// files has those that were read, by the names that tests have given.
var files sync.Map

// Read returns a failure file that a test wants to accept, or says why that is not possible.
func Read(name string) (*plan.File, error) {
	if f, ok := files.Load(name); ok {
		return f.(*plan.File), nil
	}
	f, err := migrate.ReadFailure(options.FromHome(name))
	switch {
	case err != nil:
		return nil, err
	case f.Anomalies != nil:
	case needsNoFault(f):
		return nil, fmt.Errorf("the failure of %s needs no fault, so no world can avoid it; use Accept", name)
	case f.Cause == nil || len(f.Cause.Sites) == 0:
		return nil, fmt.Errorf("%s names no guilty fault, because it is not minimized or is from an earlier release; "+
			"take out this call, and then accept the file that this command writes:\n    terrella replay %s --smaller",
			name, shell.File(name))
	}
	files.Store(name, f)
	return f, nil
}

// needsNoFault reports whether a failure was minimized to none, or to only a stall that provides its timing. Files
// with a signature have a cause otherwise.
func needsNoFault(f *plan.File) bool {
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

// Failures yields the names and the failures of the files that a world accepts.
func Failures(o *pool.Outcome) iter.Seq2[string, *samebug.Failure] {
	return func(yield func(string, *samebug.Failure) bool) {
		for _, a := range o.Accepted {
			if !a.File || a.Lifted {
				continue
			}
			// If the file can't be read, the world has failed for that.
			file, err := Read(a.Name)
			if err == nil && !yield(a.Name, samebug.In(file).With(cmp.Or(a.Moved, file.Cause))) {
				return
			}
		}
	}
}

// Saved reports whether a world accepts what a file has saved: by that very file, or by one that
// covers it. The file's plan may have another failure by now.
func Saved(o *pool.Outcome, f *options.File) bool {
	for name := range Failures(o) {
		known, _ := Read(name) // was read already
		if options.FromHome(name) == options.FromHome(f.Name) || samebug.Covers(samebug.In(known), samebug.In(f.File)) {
			return true
		}
	}
	return false
}

// Resembles reports whether a world has failed with the symptom of an accepted file, and only its cause can tell
// whether that file covers it.
func Resembles(o *pool.Outcome) bool {
	for _, known := range Failures(o) {
		if known.Anomalies == nil && samebug.CoversSymptom(known, samebug.Of(o.Failure)) {
			return true
		}
	}
	return false
}
