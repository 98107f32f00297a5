package main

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

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/campaign"
	patched "github.com/terrella-go/terrella/internal/toolchain"
)

// buildAll finds the packages with tests that match accepts and that may run worlds, and builds
// their tests into a folder.
func buildAll(
	ctx context.Context, patterns []string, match func(test string) bool, o buildOptions, dir string,
) ([]*campaign.Package, error) {
	b, err := buildPackages(ctx, patterns, match, o, dir)
	if err != nil {
		return nil, err
	}
	return b.built, nil
}

// buildPackages is buildAll for callers that need to know more of the build.
func buildPackages(
	ctx context.Context, patterns []string, match func(test string) bool, o buildOptions, dir string,
) (*builder, error) {
	home, err := os.Getwd()
	if err != nil {
		return nil, environment(err)
	}
	if len(patterns) == 0 {
		patterns = []string{"."}
	}
	patterns, err = withModulesBelow(home, patterns)
	if err != nil {
		return nil, environment(err)
	}
	known := make(toolchains)
	runs, err := known.plan(home, patterns)
	if err != nil {
		return nil, err
	}
	b := &builder{limit: make(chan struct{}, runtime.NumCPU()), dir: dir, discover: campaign.Discover, variant: o.variant()}
	b.homes = make(map[*campaign.Package]string)
	if o.existing {
		b.discover = campaign.DiscoverExisting
	}
	told := screen.watch(b.status)
	defer told()
	for _, r := range runs {
		tc, err := known.in(r.dir)
		if err == nil && o.existing {
			tc, err = tc.forExisting()
		}
		if err != nil {
			return nil, err
		}
		b.wait.Go(func() { b.packages(ctx, tc, o.flags(), r.packages, match) })
	}
	watched := patched.NewProgress(screen).Watch(os.Getpid())
	b.wait.Wait()
	watched()
	switch {
	case ctx.Err() != nil:
		done, _ := b.status()
		return nil, interruption(ctx, done)
	case b.err != nil:
		return nil, environment(b.err)
	}
	slices.SortFunc(b.built, func(a, b *campaign.Package) int { return strings.Compare(a.Path, b.Path) })
	return b, nil
}

// A builder builds several packages at a time.
type builder struct {
	limit   chan struct{} // go commands that run
	dir     string
	wait    sync.WaitGroup
	variant string
	// discover finds the packages of some patterns.
	discover func(goCommand func(...string) *exec.Cmd, flags, patterns []string, match func(string) bool) ([]*campaign.Package, error)

	mu    sync.Mutex
	found int // packages
	built []*campaign.Package
	homes map[*campaign.Package]string // where the go command has run for each
	err   error
}

func (b *builder) status() (string, float64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.found == 0 {
		return "looking for tests", 0
	}
	text := fmt.Sprintf("building tests: %d of %s", len(b.built), source.Count(b.found, "package"))
	return text, float64(len(b.built)) / float64(b.found)
}

// packages finds the packages of one module, and has them built.
func (b *builder) packages(ctx context.Context, tc *toolchain, flags, patterns []string, match func(string) bool) {
	b.limit <- struct{}{}
	found, err := b.discover(tc.command, flags, patterns, match)
	<-b.limit
	if err != nil {
		b.fail(err)
		return
	}
	b.mu.Lock()
	b.found += len(found)
	b.mu.Unlock()
	for _, p := range found {
		p.Variant = b.variant
		b.wait.Go(func() {
			b.limit <- struct{}{}
			defer func() { <-b.limit }()
			if ctx.Err() != nil || b.failed() {
				return
			}
			if err := p.Build(tc.build, flags, b.dir); err != nil {
				b.fail(err)
				return
			}
			b.mu.Lock()
			defer b.mu.Unlock()
			b.built = append(b.built, p)
			b.homes[p] = tc.dir
		})
	}
}

func (b *builder) fail(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.err == nil {
		b.err = err
	}
}

func (b *builder) failed() bool {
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

// patternOf returns a package as it is named on a command line in the current folder.
func patternOf(p *campaign.Package) string {
	if home, err := os.Getwd(); err == nil {
		if rel, err := filepath.Rel(home, p.Dir); err == nil {
			return goPattern(rel)
		}
	}
	return p.Path
}
