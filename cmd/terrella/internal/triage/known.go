package triage

import (
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"

	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/failure/baseline"
	"github.com/terrella-go/terrella/internal/failure/findings"
)

// baselines has the baseline files of the tests that triage has come across. A test's own worlds pass for its known
// findings, but a failure file or a bucket may be older than the baseline.
type baselines struct {
	sources *tree.Tree
	note    func(error)
	files   map[string]*baseline.File // by name; nil if there is none
}

func (b *baselines) of(pkg, test string, call int) *baseline.File {
	dir, _, ok := b.sources.Find(pkg)
	if !ok {
		return nil
	}
	name := filepath.Join(dir, baseline.Name(test, call))
	if _, tried := b.files[name]; !tried {
		var err error
		if b.files[name], err = baseline.Read(name); err != nil {
			b.note(fmt.Errorf("the baseline can't be read: %w", err))
		}
	}
	return b.files[name]
}

// covers reports whether the baseline of its test has all of a finding.
func (b *baselines) covers(f *findings.Finding) bool {
	return f != nil && f.Anomalies != nil && b.of(f.Package, f.Test, f.Call).Covers(f.Anomalies)
}

// dropKnown takes the known findings out of a gathering, together with the counts of the buckets that they leave empty.
func (b *baselines) dropKnown(g *gathering) {
	emptied := make(map[string]bool)
	g.found = slices.DeleteFunc(g.found, func(f *findings.Finding) bool {
		if !b.covers(f) {
			return false
		}
		emptied[f.Key().Text] = true
		return true
	})
	for _, f := range g.found {
		delete(emptied, f.Key().Text)
	}
	g.counted = slices.DeleteFunc(g.counted, func(c findings.Counted) bool { return emptied[c.Key] })
}

// report says how many known findings remain in the tests that have run, and in the tests of the files. It returns
// their sum.
func (b *baselines) report(to io.Writer, ran []findings.Ran) (sum int) {
	for _, r := range ran {
		b.of(r.Package, r.Test, 1)
	}
	for _, name := range slices.Sorted(maps.Keys(b.files)) {
		if count := len(b.files[name].Findings()); count > 0 {
			fmt.Fprintln(to, outside.Line(baseline.Remaining(count, name)))
			sum += count
		}
	}
	return sum
}
