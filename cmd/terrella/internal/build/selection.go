package build

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
	"github.com/terrella-go/terrella/internal/search/campaign"
)

// ParseRun reads the value of --run.
func ParseRun(text string) (*gotest.Pattern, error) {
	p, err := gotest.ParsePattern(text)
	if err != nil {
		return nil, console.Usage("--run: %w", err)
	}
	return p, nil
}

// NoteLeftOut names the package arguments that have given no test. The condition is what the verb
// asks of a test.
func NoteLeftOut(patterns []string, found []*campaign.Package, condition string) {
	for _, pattern := range leftOut(patterns, found) {
		console.Screen.Note(pattern + " is left out: it has no test that matches --run and " + condition)
	}
}

// leftOut returns the patterns that none of some packages belongs to. It judges directories and
// import paths, which may end in "/...", and no other patterns.
func leftOut(patterns []string, found []*campaign.Package) (out []string) {
	for _, pattern := range patterns {
		root, below := strings.CutSuffix(filepath.ToSlash(pattern), "/...")
		if strings.Contains(root, "...") || slices.Contains([]string{"all", "work", "tool"}, root) {
			continue
		}
		dir, _ := filepath.Abs(root)
		belongs := func(p *campaign.Package) bool {
			within := func(name, root string) bool {
				return name == root || below && strings.HasPrefix(name, strings.TrimSuffix(root, "/")+"/")
			}
			return within(p.Path, root) || within(realDir(p.Dir), realDir(dir))
		}
		if !slices.ContainsFunc(found, belongs) {
			out = append(out, pattern)
		}
	}
	return out
}

// realDir returns a directory without symbolic links, and with slashes.
func realDir(dir string) string {
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		dir = resolved
	}
	return filepath.ToSlash(dir)
}
