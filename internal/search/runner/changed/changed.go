// Package changed finds out which requests of a test run code that has changed since some git revision.
//
// A sweep knows the functions that are on the stack whenever a request calls a server or a disk. A change concerns the
// request if it is in one of those, or in a declaration of the same package that one of them names, such as a helper or
// the text of a query. That only decides the order of worlds, so in doubt a change concerns all requests.
package changed

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/subprocess"
)

// Files are the changed files of a repository.
type Files struct {
	root string
	// lines has the changed ones of each file, which is relative to the root. A new or deleted file has none.
	lines map[string][]span
}

// A span is a range of lines, with both ends.
type span struct{ first, last int }

// Since returns how the working tree around some directory differs from the last commit that it has in common with a
// revision.
func Since(dir, revision string) (*Files, error) {
	if strings.HasPrefix(revision, "-") {
		return nil, fmt.Errorf("%q is no revision", revision)
	}
	root, err := git(dir, "rev-parse", "--show-toplevel")
	if err != nil {
		return nil, err
	}
	f := &Files{root: strings.TrimSpace(root), lines: make(map[string][]span)}
	base, err := git(f.root, "merge-base", revision, "HEAD")
	if err != nil { // a shallow clone may have the revision, but not its history
		if base, err = git(f.root, "rev-parse", "--verify", revision+"^{commit}"); err != nil {
			return nil, fmt.Errorf("%w\nIf this is a shallow clone, fetch that revision first", err)
		}
	}
	diff := []string{"diff", "--no-color", "--no-ext-diff", "--no-textconv", "--no-renames", strings.TrimSpace(base)}
	modified, err1 := git(f.root, append(diff, "--name-only", "-z")...)
	untracked, err2 := git(f.root, "ls-files", "--others", "--exclude-standard", "-z", "*.go", "*.sql")
	if err := errors.Join(err1, err2); err != nil {
		return nil, err
	}
	for name := range strings.SplitSeq(modified+untracked, "\x00") {
		if name == "" || isUnrelated(name) {
			continue
		}
		hunks := ""
		if path.Ext(name) == ".go" {
			if hunks, err = git(f.root, append(diff, "-U0", "--", ":(literal)"+name)...); err != nil {
				return nil, err
			}
		}
		f.lines[name] = spansOf(hunks)
	}
	return f, nil
}

func git(dir string, args ...string) (string, error) {
	out, err := subprocess.Git(dir, args...)
	return string(out), err
}

// isUnrelated reports whether a file is documentation, is in a hidden directory such as .github, or is one that
// Terrella itself has written.
func isUnrelated(name string) bool {
	isHidden := strings.Contains("/"+path.Dir(name), "/.") && path.Dir(name) != "."
	return path.Ext(name) == ".md" || isHidden || strings.Contains("/"+name, "/testdata/sim/")
}

var hunkHeader = regexp.MustCompile(`(?m)^@@ -\S+ \+(\d{1,9})(?:,(\d{1,9}))? @@`)

// spansOf returns the new lines of a diff without context. Where lines are only removed, it returns the line before
// them.
func spansOf(diff string) (spans []span) {
	for _, m := range hunkHeader.FindAllStringSubmatch(diff, -1) {
		first, _ := strconv.Atoi(m[1])
		count, _ := strconv.Atoi(m[2]) // it is left out for one line
		spans = append(spans, span{first, first + max(count, 1) - 1})
	}
	return spans
}

// Concerned returns the requests whose code has changed, given the functions of each, such as "orders.go:31". If it
// can't attribute some change, it returns the name of that file instead.
func (f *Files) Concerned(functions map[string][]string) (requests []string, unattributed string) {
	runs := make(map[string][]string) // the requests of each function
	for request, list := range functions {
		for _, function := range list {
			runs[function] = append(runs[function], request)
		}
	}
	packages := make(map[string]*sourcePackage)
	for _, name := range slices.Sorted(maps.Keys(f.lines)) {
		file := filepath.Join(f.root, filepath.FromSlash(name))
		dir := filepath.Dir(file)
		if f.lines[name] == nil {
			return nil, name
		}
		if packages[dir] == nil {
			packages[dir] = parsePackage(dir, runs)
		}
		own, ok := packages[dir].concerned(file, f.lines[name])
		if !ok {
			return nil, name
		}
		requests = append(requests, own...)
	}
	return slices.Compact(slices.Sorted(slices.Values(requests))), ""
}
