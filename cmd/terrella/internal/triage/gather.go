package triage

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/failure/findings"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/report/cover"
)

// A gathering is what folders and files hold.
type gathering struct {
	given   outside.Folders // that files are read from
	found   []*findings.Finding
	ran     []findings.Ran
	counted []findings.Counted
	silent  []findings.Untested // tests without a world
	failed  []findings.Untested // in the output of go test
	errs    []error             // files that can't be read
	held    []string            // see findings.Summary
	notices []string
	covered cover.Set
}

// gather reads failure files and summaries of campaigns, by default from the current folder.
func gather(names, summaries []string) (*gathering, error) {
	if len(names) == 0 {
		names = []string{"."}
	}
	g := &gathering{}
	seen := make(map[string]bool)
	var links []string
	for _, name := range names {
		info, err := os.Stat(name)
		if errors.Is(err, fs.ErrNotExist) {
			return nil, console.Usage("there is no %s; want a failure file, or a directory that holds some", name)
		}
		if err == nil {
			err = g.given.Add(name)
		}
		if err != nil {
			return nil, console.Environment(err)
		}
		if !info.IsDir() {
			g.read(name, seen)
			continue
		}
		root := name
		if link, err := os.Lstat(name); err == nil && !link.IsDir() {
			root += string(filepath.Separator) // WalkDir follows no link
		}
		err = filepath.WalkDir(root, func(file string, d fs.DirEntry, err error) error {
			switch {
			case err != nil:
				g.errs = append(g.errs, err)
				return nil
			case d.IsDir() && file != root && (strings.HasPrefix(d.Name(), ".") || d.Name() == "node_modules" || d.Name() == "vendor"):
				return filepath.SkipDir
			case d.IsDir() || filepath.Ext(file) != ".json":
			case !d.Type().IsRegular():
				if d.Name() == findings.SummaryName || kept(file) || failureName.MatchString(d.Name()) {
					links = append(links, file)
				}
			case d.Name() == findings.SummaryName || g.mayBeFailure(file):
				g.read(file, seen)
			}
			return nil
		})
		if err != nil {
			return nil, console.Environment(err)
		}
	}
	for _, name := range links {
		if abs, _ := filepath.Abs(name); !seen[abs] {
			g.errs = append(g.errs, fmt.Errorf("skipped: %s is not a regular file; to follow a link, name it", name))
		}
	}
	for _, name := range summaries {
		abs, _ := filepath.Abs(name)
		if seen[abs] && filepath.Base(name) == findings.SummaryName {
			continue // its worlds count once
		}
		s, err := findings.ReadSummary(name)
		if err != nil {
			return nil, console.Environment(err)
		}
		g.add(name, s)
	}
	g.ran = findings.SumRan(g.ran)
	g.found = slices.DeleteFunc(g.found, func(f *findings.Finding) bool { // it is enough if one job has seen that state
		return f.Kind == findings.Unreached && slices.Contains(g.held, f.Property)
	})
	return g, nil
}

// read reads a file, once.
func (g *gathering) read(name string, seen map[string]bool) {
	abs, err := filepath.Abs(name)
	if err != nil || seen[abs] {
		return
	}
	seen[abs] = true
	if filepath.Base(name) == findings.SummaryName {
		s, err := findings.ReadSummary(name)
		if err != nil {
			g.errs = append(g.errs, fmt.Errorf("skipped: %w", err))
			return
		}
		g.add(name, s)
		return
	}
	f, err := findings.ReadIn(&g.given, name)
	if err != nil {
		g.errs = append(g.errs, fmt.Errorf("skipped: %w", err))
		return
	}
	if f.Notice != "" {
		g.notices = append(g.notices, name+": "+f.Notice)
	}
	f.Kept = kept(name)
	g.found = append(g.found, f)
}

// add adds the summary of a campaign. Findings that have files are in those: a summary that names any
// was not written by a campaign, and may mean files that nobody else shall see.
func (g *gathering) add(name string, s *findings.Summary) {
	for _, f := range s.Findings {
		for _, file := range []*string{&f.File, &f.Trace, &f.Picture} {
			if *file != "" {
				g.errs = append(g.errs, fmt.Errorf("%s names the file %s, as no campaign does; it is left out", name, *file))
			}
			*file = ""
		}
	}
	if worlds(s.Ran) == 0 {
		g.notices = append(g.notices, name+" tells of no world that ran")
	}
	g.covered.Merge(s.Covered)
	g.ran = append(g.ran, s.Ran...)
	g.found = append(g.found, s.Findings...)
	g.counted = append(g.counted, s.Counted...)
	g.held = append(g.held, s.Held...)
	g.silent, g.failed = append(g.silent, s.Untested...), append(g.failed, s.Failed...)
}

// unjudged returns the tests that had no world anywhere, and those that failed and left nothing else
// that says so.
func (g *gathering) unjudged() []findings.Untested {
	known := make(map[findings.Ran]bool)
	for _, f := range g.found {
		known[findings.Ran{Package: f.Package, Test: f.Test}] = true
	}
	var out []findings.Untested
	take := func(u findings.Untested) {
		if id := (findings.Ran{Package: u.Package, Test: u.Test}); !u.InOrder && !known[id] {
			known[id] = true
			out = append(out, u)
		}
	}
	for _, u := range g.failed {
		take(u)
	}
	for _, r := range g.ran {
		if r.Seeds > 0 {
			known[findings.Ran{Package: r.Package, Test: r.Test}] = true
		}
	}
	for _, u := range g.silent {
		take(u)
	}
	return out
}

func worlds(ran []findings.Ran) (sum int) {
	for _, r := range ran {
		sum += r.Seeds
	}
	return sum
}

// lost returns the buckets that a campaign has counted failures in, and of which no failure was read.
func (g *gathering) lost() []findings.Untested {
	read := make(map[string]bool)
	for _, f := range g.found {
		read[f.Key().Text] = true
	}
	var out []findings.Untested
	for _, c := range g.counted {
		if !read[c.Key] && c.Failures > 0 {
			read[c.Key] = true
			out = append(out, findings.Untested{Why: fmt.Sprintf("a campaign has counted failures of %q, "+
				"and their files are in none of the given directories", c.Key)})
		}
	}
	return out
}

// kept reports whether a file lies where package sim keeps failures.
func kept(file string) bool {
	abs, err := filepath.Abs(file)
	return err == nil && strings.Contains(filepath.ToSlash(abs), "/testdata/sim/")
}

// failureName matches the names that tests and campaigns give to nearly all failure files.
var failureName = regexp.MustCompile(`^(failure|[a-z0-9-]+-[0-9a-f]{12,16}(-[a-z0-9]+)*)\.json$`)

// mayBeFailure reports whether a JSON file is to be read as a failure file: by where it lies, by its
// name, or by its members. A damaged or newer one must be among these, or nobody would hear of it.
func (g *gathering) mayBeFailure(name string) bool {
	if kept(name) {
		return true
	}
	f, err := g.given.Open(name)
	if err != nil {
		return true // reading it will say so
	}
	defer f.Close()
	text, err := outside.ReadAll(outside.TextReader(io.LimitReader(f, plan.MaxFile)), 2*plan.MaxFile)
	named := failureName.MatchString(filepath.Base(name))
	if err != nil || !json.Valid(text) {
		return named || bytes.Contains(text, []byte(`"schema"`)) && bytes.Contains(text, []byte(`"test"`))
	}
	var has struct{ Schema, Test, Plan, Found json.RawMessage }
	if json.Unmarshal(text, &has) != nil {
		return false
	}
	if json.Unmarshal(has.Schema, new(int)) == nil { // that of other tools is mostly a text or an object
		return named || has.Test != nil || has.Plan != nil
	}
	return has.Test != nil && has.Plan != nil && (has.Schema != nil || has.Found != nil)
}
