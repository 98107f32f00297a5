// Package watched builds the test once more, with the points and mutants of package mutants in the
// program, and keeps that binary in the cache.
package watched

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/mutants"
	"github.com/terrella-go/terrella/internal/reexec/link"
	"github.com/terrella-go/terrella/internal/runner/options"
	"github.com/terrella-go/terrella/internal/toolchain"
)

// A Program is the test, built again so that it says which points of the program a world
// comes to, and so that it can behave as a mutant.
type Program struct {
	mutants.Program
	Binary string // the name of its file
}

const (
	maxWatched = 100      // packages: those that the test is nearest to
	maxSource  = 64 << 20 // bytes of a source file
	buildTries = 3
)

// A listed package is one that the test is built from.
type listed struct {
	Dir, ImportPath string
	GoFiles         []string
	Module          *struct{ Main bool }
}

// build builds the test, with the packages of its module watched, or those that it imports if
// the module has none but tests. It returns nil if there are none at all.
func build(ctx context.Context, dir string) (*Program, error) {
	tc, err := ownToolchain()
	if err != nil {
		return nil, err
	}
	var flags []string
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "-tags" && s.Value != "" {
				flags = append(flags, "-tags="+s.Value)
			}
		}
	}
	linked, err := link.Build{Go: tc.Go, Dir: options.Home, Flags: flags}.Overlay(link.Union(link.Held(), link.Wanted(options.Home)))
	if err != nil {
		return nil, err
	}
	overlay, err := linked.Write(dir)
	if err != nil {
		return nil, err
	}
	out, err := tc.Go(options.Home, slices.Concat([]string{"list", "-deps", "-test", "-json=Dir,ImportPath,GoFiles,Module", overlay}, flags, []string{"."})...).Output()
	if err != nil {
		return nil, err
	}
	own, others, tests := programs(out)
	if len(own) == 0 {
		own = others
	}
	if len(own) == 0 {
		return nil, nil
	}
	p := &Program{Binary: filepath.Join(dir, watchedBinary)}
	files, err := p.change(own, tests, linked)
	if err != nil {
		return nil, err
	}
	for try := 1; ; try++ {
		said, err := p.build(ctx, tc, dir, linked, files, flags)
		if err == nil || try == buildTries || ctx.Err() != nil {
			return p, err
		}
		// What does not compile with its mutants stays as it is.
		before := len(files)
		for name := range files {
			if strings.Contains(said, link.OverlayName(name)+":") {
				delete(files, name)
			}
		}
		if len(files) == before {
			return nil, err
		}
	}
}

func ownToolchain() (*toolchain.Toolchain, error) {
	if source.Library() {
		return toolchain.At(runtime.GOROOT()), nil
	}
	return toolchain.In(options.Home)
}

// programs returns the packages that can be watched: those of the module of the test, and others.
// Those that the test is nearest to come first. It returns the names of the test's own files, too.
func programs(list []byte) (own, others []*listed, tests []string) {
	var all []*listed
	for d := json.NewDecoder(strings.NewReader(string(list))); ; {
		p := new(listed)
		if d.Decode(p) != nil {
			break
		}
		all = append(all, p)
	}
	slices.Reverse(all) // packages come after those that they import
	known := make(map[string]bool)
	for _, p := range all {
		path, _, _ := strings.Cut(p.ImportPath, " ") // without the test that it is built for
		if p.Module == nil || strings.HasSuffix(path, ".test") || source.Simulator(path) || link.IsCopy(path) {
			continue
		}
		p.GoFiles = slices.DeleteFunc(p.GoFiles, func(name string) bool {
			if strings.HasSuffix(name, "_test.go") && p.Dir == options.Home && name != link.GlueFile {
				tests = append(tests, filepath.Join(p.Dir, name))
			}
			return strings.HasSuffix(name, "_test.go") || filepath.IsAbs(name)
		})
		if strings.HasSuffix(path, "_test") || known[path] || len(p.GoFiles) == 0 {
			continue
		}
		known[path] = true
		to := &others
		if p.Module.Main {
			to = &own
		}
		if len(*to) < maxWatched {
			*to = append(*to, p)
		}
	}
	return own, others, tests
}

// change returns the files of packages with points and mutants in them, and the test's own with
// points. It reads them through the overlay that links the test's programs.
func (p *Program) change(packages []*listed, tests []string, linked link.Overlay) (link.Overlay, error) {
	files := make(link.Overlay)
	supported := make(map[[2]string]bool) // folders, and names of packages in them
	add := func(name string, mutate bool) error {
		text, err := linked.Read(name)
		if err != nil {
			return err
		}
		changed, packageName, err := p.Add(name, text, mutate)
		if err != nil {
			return err
		}
		if at := [2]string{filepath.Dir(name), packageName}; !supported[at] {
			supported[at] = true
			file := mutants.SupportName + ".go"
			if !mutate {
				file = mutants.SupportName + "_" + packageName + "_test.go"
			}
			files[filepath.Join(at[0], file)] = mutants.Support(packageName)
		}
		files[name] = changed
		return nil
	}
	for _, l := range packages {
		for _, file := range l.GoFiles {
			if err := add(filepath.Join(l.Dir, file), true); err != nil {
				return nil, err
			}
		}
	}
	for _, name := range tests {
		if err := add(name, false); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// build builds the binary with files in place of others, and returns what the go command says.
func (p *Program) build(
	ctx context.Context, tc *toolchain.Toolchain, dir string, linked, files link.Overlay, flags []string,
) (string, error) {
	all := maps.Clone(linked)
	maps.Copy(all, files)
	overlay, err := all.Write(dir)
	if err != nil {
		return "", err
	}
	cmd := tc.Go(options.Home, slices.Concat([]string{"test", "-c", "-vet=off", "-o=" + p.Binary, overlay}, flags, []string{"."})...)
	var said strings.Builder
	cmd.Stdout, cmd.Stderr = &said, &said
	if err := cmd.Start(); err != nil {
		return "", err
	}
	defer context.AfterFunc(ctx, func() { _ = cmd.Process.Kill() })()
	if err := cmd.Wait(); err != nil {
		return said.String(), fmt.Errorf("%w\n%s", err, said.String())
	}
	return "", nil
}

// Quote returns the place of a point, and its text there, with the line that leads to it.
func (p *Program) Quote(point int) (where, text string) {
	at := p.Points[point]
	return Quote(at.File, at.Line, at.Lead)
}

// Quote returns how a report names a line, and its text, with that of the line that leads to it, if
// there is one.
func Quote(file string, line, lead int) (where, text string) {
	data, err := outside.ReadFile(file, maxSource)
	if err != nil {
		return "", ""
	}
	lines := strings.Split(string(data), "\n")
	if line < 1 || line > len(lines) || lead > len(lines) {
		return "", "" // somebody is changing it
	}
	name := source.ShortFile(filepath.ToSlash(file))
	if rel, err := filepath.Rel(options.Home, file); err == nil && !strings.HasPrefix(rel, "..") {
		name = rel
	}
	text = strings.TrimSpace(lines[line-1])
	if lead > 0 && lead < line {
		gap := "\n    "
		if lead < line-1 {
			gap += "…\n    "
		}
		text = strings.TrimSpace(lines[lead-1]) + gap + text
	}
	return fmt.Sprintf("%s:%d", name, line), text
}
