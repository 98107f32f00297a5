package build

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/source"
	patched "github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/search/campaign"
)

// All finds the packages with tests that match accepts and that may run worlds, and builds
// their tests into a folder.
func All(
	ctx context.Context, patterns []string, match func(test string) bool, o Options, dir string,
) ([]*campaign.Package, error) {
	b, err := Packages(ctx, patterns, match, o, dir)
	if err != nil {
		return nil, err
	}
	return b.Built, nil
}

// Packages is All for callers that need to know more of the build.
func Packages(
	ctx context.Context, patterns []string, match func(test string) bool, o Options, dir string,
) (*Builder, error) {
	home, err := os.Getwd()
	if err != nil {
		return nil, console.Environment(err)
	}
	if len(patterns) == 0 {
		patterns = []string{"."}
	}
	patterns, err = withModulesBelow(home, patterns)
	if err != nil {
		return nil, console.Environment(err)
	}
	known := make(Toolchains)
	runs, err := known.plan(home, patterns)
	if err != nil {
		return nil, err
	}
	b := &Builder{limit: make(chan struct{}, runtime.NumCPU()), dir: dir, discover: campaign.Discover, variant: o.variant()}
	b.Homes, b.modules = make(map[*campaign.Package]string), len(runs)
	if o.Existing {
		b.discover = campaign.DiscoverExisting
	}
	told := console.Screen.Watch(b.status)
	defer told()
	for _, r := range runs {
		tc, err := known.in(r.dir)
		if err == nil && o.Existing {
			tc, err = tc.forExisting()
		}
		if err != nil {
			return nil, err
		}
		b.wait.Go(func() { b.packages(ctx, tc, o.Flags(), r.packages, match) })
	}
	watched := patched.NewProgress(console.Screen).Watch(os.Getpid())
	b.wait.Wait()
	watched()
	switch {
	case ctx.Err() != nil:
		done, _ := b.status()
		return nil, console.Interruption(ctx, done)
	case b.err != nil:
		return nil, console.Environment(b.err)
	}
	slices.SortFunc(b.Built, func(a, b *campaign.Package) int { return strings.Compare(a.Path, b.Path) })
	return b, nil
}

// A Builder builds several packages at a time.
type Builder struct {
	limit   chan struct{} // go commands that run
	dir     string
	wait    sync.WaitGroup
	variant string
	modules int // in which it builds
	// compiling is held by the one go command that compiles. That uses all cores by itself.
	compiling sync.Mutex
	// discover finds the packages of some patterns.
	discover func(goCommand func(...string) *exec.Cmd, flags, patterns []string, match func(string) bool) ([]*campaign.Package, error)

	mu    sync.Mutex
	found int // packages
	Built []*campaign.Package
	Homes map[*campaign.Package]string // where the go command has run for each
	err   error
}

func (b *Builder) status() (string, float64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.found == 0 {
		return "looking for tests", 0
	}
	text := fmt.Sprintf("building tests: %d of %s", len(b.Built), source.Count(b.found, "package"))
	return text, float64(len(b.Built)) / float64(b.found)
}

// packages finds the packages of one module, and has them built.
func (b *Builder) packages(ctx context.Context, tc *Toolchain, flags, patterns []string, match func(string) bool) {
	b.limit <- struct{}{}
	found, err := b.discover(tc.GoCommand, flags, patterns, match)
	<-b.limit
	if err != nil {
		b.fail(err)
		return
	}
	b.mu.Lock()
	b.found += len(found)
	b.mu.Unlock()
	if len(found) > 1 || b.modules > 1 && len(found) > 0 {
		b.compile(ctx, tc, flags, found)
	}
	for _, p := range found {
		p.Variant, p.Library = b.variant, tc.library
		b.wait.Go(func() {
			b.limit <- struct{}{}
			defer func() { <-b.limit }()
			if ctx.Err() != nil || b.failed() {
				return
			}
			if err := p.Build(tc.Build, flags, b.dir); err != nil {
				b.fail(err)
				return
			}
			b.mu.Lock()
			defer b.mu.Unlock()
			b.Built = append(b.Built, p)
			b.Homes[p] = tc.dir
		})
	}
}

// compile compiles the tests of some packages by one go command, and links nothing. The commands that follow run
// at the same time, so each of them would compile what the packages have in common.
func (b *Builder) compile(ctx context.Context, tc *Toolchain, flags []string, packages []*campaign.Package) {
	b.compiling.Lock()
	defer b.compiling.Unlock()
	args := append([]string{"list", "-e", "-export", "-test", "-f={{.Name}}"}, flags...)
	for _, p := range packages {
		args = append(args, p.Path)
	}
	if ctx.Err() == nil && !b.failed() {
		_, _ = tc.Build(args...) // the builds say what is wrong
	}
}

func (b *Builder) fail(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.err == nil {
		b.err = err
	}
}

func (b *Builder) failed() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.err != nil
}

// withModulesBelow adds patterns for the modules below those that end in "...". The go command
// leaves them out.
func withModulesBelow(home string, patterns []string) ([]string, error) {
	var out []string
	for _, p := range patterns {
		out = append(out, p)
		dir, rest, ok := splitPattern(home, p)
		if !ok || rest != "..." {
			continue
		}
		err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			switch {
			case err != nil && path == dir:
				return nil // the go command tells what is wrong with it
			case err != nil:
				return err
			case !d.IsDir() || path == dir:
				return nil
			case d.Name() == "testdata" || d.Name() == "vendor" || strings.HasPrefix(d.Name(), ".") || strings.HasPrefix(d.Name(), "_"):
				return fs.SkipDir
			}
			if info, err := os.Stat(filepath.Join(path, "go.mod")); err == nil && !info.IsDir() {
				out = append(out, filepath.Join(path, "..."))
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// PatternOf returns a package as it is named on a command line in the current folder.
func PatternOf(p *campaign.Package) string {
	if home, err := os.Getwd(); err == nil {
		if rel, err := filepath.Rel(home, p.Dir); err == nil {
			return tree.Pattern(rel)
		}
	}
	return p.Path
}
