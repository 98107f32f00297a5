package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// withoutPrivate returns the names that a new release promises. It leaves out the variables by which Terrella's
// processes talk to each other. A variable counts as public only if it belongs to a test flag or the tree's reference
// names it, so nobody has to remember to exclude a new private one.
func withoutPrivate(tree string, names []string) ([]string, error) {
	reference, err := os.ReadFile(filepath.Join(tree, "docs", "reference.md"))
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		suffix, ours := strings.CutPrefix(name, "$TERRELLA_")
		return ours && !slices.Contains(names, "go test -sim."+strings.ToLower(suffix)) &&
			!strings.Contains(string(reference), "`TERRELLA_"+suffix+"`")
	}), nil
}
