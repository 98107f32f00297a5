package reuse

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/terrella-go/terrella/internal/base/inputs"
)

// Outputs says where Terrella writes its results. Those differ after each run, and the worlds have no use for them. The
// user's own files may lie right beside them. An output that is not recognized only keeps worlds from being reused.
type Outputs struct {
	// Overview is the directory of -sim.overview, and Pages is the one below it for this package. Summary is the file
	// of a CI job. All may be empty.
	Overview, Pages, Summary string
	// AcceptsFiles says that a failure file may be an input.
	AcceptsFiles bool
}

var (
	// ofTest matches the baseline of a test, and the directory of its failures with all that is in it.
	ofTest = regexp.MustCompile(`/testdata/sim/(Test[^/.]*|races)(\.baseline$|$|/)`)
	// aboveTests matches the directories that the first of those makes.
	aboveTests = regexp.MustCompile(`/testdata(/sim)?$`)
)

// has reports whether a file is an output.
func (o Outputs) has(name string) bool {
	switch {
	case name == o.Summary, o.Pages != "" && inputs.Within(name, o.Pages):
		return true
	case o.AcceptsFiles && filepath.Ext(name) == ".json":
		return false
	}
	return ofTest.MatchString(filepath.ToSlash(name))
}

// fill reports whether a directory is there only for outputs, or is still to be made for them. That may change.
func (o Outputs) fill(dir string) bool {
	leadsToPages := o.Pages != "" && inputs.Within(dir, o.Overview) && inputs.Within(o.Pages, dir)
	if !leadsToPages && !aboveTests.MatchString(filepath.ToSlash(dir)) {
		return false
	}
	entries, err := os.ReadDir(dir)
	isOfUser := func(e os.DirEntry) bool {
		name := filepath.Join(dir, e.Name())
		return !o.has(name) && !o.fill(name)
	}
	return os.IsNotExist(err) || err == nil && !slices.ContainsFunc(entries, isOfUser)
}
