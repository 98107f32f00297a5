package runner

import (
	"cmp"
	"strings"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/report/cover"
	"github.com/terrella-go/terrella/internal/search/runner/options"
)

// moduleRoot is the directory to which reports of coverage name files.
var moduleRoot = sync.OnceValue(func() string { return cmp.Or(project.ModuleRoot(options.Home), options.Home) })

func newSum() report.Sum { return report.Sum{Covered: cover.Set{Root: moduleRoot()}} }

// covers reports whether worlds note which errors they handle. That costs some CPU.
func (r *Runner) covers() bool {
	return r.options.Cover != cover.Off && (r.options.Cover != "" || testing.Verbose())
}

// covered is what all tests of this process have covered so far.
var covered cover.Set

// writeCoverage does what -sim.cover asks for. A file has all tests of the package, so each test
// writes it anew.
func (r *Runner) writeCoverage(s *report.Sum) {
	r.t.Helper()
	set, name := &s.Covered, r.options.Cover
	if name == "" || name == cover.Off {
		return
	}
	if name != "-" {
		covered.Root = moduleRoot()
		covered.Merge(set)
		set, name = &covered, options.FromHome(name)
	}
	var list strings.Builder
	if err := set.Write(name, &list); err != nil {
		r.t.Errorf("sim: cannot write what the worlds have covered: %v", err)
	} else if list.Len() > 0 {
		r.Warn(strings.TrimSpace(list.String()))
	}
}
