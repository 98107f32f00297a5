// Package watched builds the test once more, with the points and mutants of package mutants in the
// program, and keeps that binary in the cache.
//
// Up to 100 packages of the test's module are instrumented (choose.go). Dependencies and the copies
// of linked programs are instrumented if they are on a stack of the failing world, up to 1 MiB of
// source. Code that never waits appears on no stack, so another 256 KiB go to what the module
// imports, and to the other packages of the chosen modules. What only Terrella's fakes import is
// never instrumented.
//
// The go command accepts no overlay for its module cache. So a module from there is copied to
// Terrella's cache, and an overlay of go.mod or go.work replaces it with the copy (modules.go).
package watched

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/golist"
	"github.com/terrella-go/terrella/internal/base/orphans"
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
	Binary string `json:"-"` // the name of its file
	// Lacks says which code is not watched although it was chosen, and why. It is empty if all is.
	Lacks string
	// Originals has the names of files that the binary knows by those of copies.
	Originals map[string]string
}

// ErrNoProgram says that there is nothing to watch.
var ErrNoProgram = errors.New("all code is in test files, the standard library or packages too large to instrument")

const (
	maxSource  = 64 << 20 // bytes of a source file
	buildTries = 3
)

// A builder builds the watched form of this test binary.
type builder struct {
	*sources
	ctx    context.Context
	tc     *toolchain.Toolchain
	flags  []string
	linked link.Overlay // links the test's programs
}

// newBuilder lists the packages of the test. It leaves files in a folder.
func newBuilder(ctx context.Context, dir string) (b *builder, err error) {
	b = &builder{ctx: ctx}
	if b.tc, err = ownToolchain(); err != nil {
		return nil, err
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "-tags" && s.Value != "" {
				b.flags = append(b.flags, "-tags="+s.Value)
			}
		}
	}
	programs := link.Union(link.Held(), link.Wanted(options.Home))
	if b.linked, err = (link.Build{Go: b.tc.Go, Dir: options.Home, Flags: b.flags}).Overlay(programs); err != nil {
		return nil, err
	}
	overlay, err := b.linked.Write(dir)
	if err != nil {
		return nil, err
	}
	args := []string{"list", "-deps", "-test", listFields, overlay}
	list, err := b.output(slices.Concat(args, b.flags, []string{"."})...)
	b.sources = readSources(list)
	return b, err
}

func ownToolchain() (*toolchain.Toolchain, error) {
	if source.Library() {
		//lint:ignore SA1019 This copy of Terrella is a part of that GOROOT.
		return toolchain.At(runtime.GOROOT()), nil
	}
	return toolchain.In(options.Home)
}

// output runs the go command, until the context ends at most. An error has what the command says.
func (b *builder) output(args ...string) ([]byte, error) {
	cmd := b.tc.Go(options.Home, args...)
	var out, said bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &said
	defer orphans.Tie(cmd)()
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	defer context.AfterFunc(b.ctx, func() { _ = cmd.Process.Kill() })()
	if err := cmd.Wait(); err != nil {
		return nil, fmt.Errorf("go %s: %w\n%s", args[0], err, said.Bytes())
	}
	return out.Bytes(), nil
}

// build builds the test in a folder. If that fails with the packages of other modules, it does without them.
func (b *builder) build(dir string, own, others []*golist.Package) (*Program, error) {
	p, err := b.buildWith(dir, own, others)
	if err == nil || len(own) == 0 || len(others) == 0 || b.ctx.Err() != nil {
		return p, err
	}
	lacks := "dependencies are not instrumented: " + Brief(err)
	if p, err = b.buildWith(dir, own, nil); err == nil {
		p.Lacks = lacks
	}
	return p, err
}

func (b *builder) buildWith(dir string, own, others []*golist.Package) (*Program, error) {
	p := &Program{Binary: filepath.Join(dir, watchedBinary), Originals: make(map[string]string)}
	base := maps.Clone(b.linked)
	folders, err := b.leaveCache(others, base, dir)
	if err != nil {
		return nil, err
	}
	c := &changer{program: p, linked: b.linked, files: make(link.Overlay), names: make(map[string]string)}
	for _, name := range b.tests {
		c.add(name, filepath.Dir(name), false)
	}
	for _, l := range own {
		c.addPackage(l, l.Dir)
	}
	for _, l := range others {
		first := len(p.Points)
		c.addPackage(l, folders[l.ImportPath])
		for i := first; i < len(p.Points); i++ {
			p.Points[i].Library = true
		}
	}
	if c.err != nil {
		return nil, c.err
	}
	for try := 1; ; try++ {
		all := maps.Clone(base)
		maps.Copy(all, c.files)
		overlay, err := all.Write(dir)
		if err != nil {
			return nil, err
		}
		args := []string{"test", "-c", "-vet=off", "-o=" + p.Binary, overlay}
		if _, err = b.output(slices.Concat(args, b.flags, []string{"."})...); err == nil {
			return p, nil
		}
		if try == buildTries || b.ctx.Err() != nil || !c.drop(err.Error()) {
			return nil, err
		}
	}
}

// A changer puts points and mutants into the files of a program.
type changer struct {
	program *Program
	linked  link.Overlay
	files   link.Overlay
	names   map[string]string // of the changed files as they are, by their names in the build
	err     error             // the first
}

func (c *changer) addPackage(l *golist.Package, folder string) {
	for _, file := range l.GoFiles {
		c.add(filepath.Join(l.Dir, file), folder, true)
	}
}

// add changes a file, which the build takes from a folder. A file of the test gets only points.
func (c *changer) add(name, folder string, mutate bool) {
	if c.err != nil {
		return
	}
	text, err := c.linked.Read(name)
	var packageName string
	if err == nil {
		text, packageName, err = c.program.Add(name, text, mutate)
	}
	if c.err = err; err != nil {
		return
	}
	built := filepath.Join(folder, filepath.Base(name))
	c.files[built], c.names[built] = text, name
	if built != name {
		c.program.Originals[filepath.ToSlash(built)] = name
	}
	support := filepath.Join(folder, mutants.SupportName+".go")
	if !mutate {
		support = filepath.Join(folder, mutants.SupportName+"_"+packageName+"_test.go")
	} else {
		// The tests in a package use its own support file.
		delete(c.files, filepath.Join(folder, mutants.SupportName+"_"+packageName+"_test.go"))
	}
	c.files[support] = mutants.Support(packageName)
}

// drop leaves those files as they are that the compiler's messages name. It reports whether there were any.
func (c *changer) drop(said string) bool {
	var dropped []string
	for _, built := range slices.Sorted(maps.Keys(c.names)) {
		// A copy tells the compiler the name of its original.
		copied := link.IsCopy(built) && strings.Contains(said, string(filepath.Separator)+filepath.Base(built)+":")
		if copied || strings.Contains(said, link.OverlayName(built)+":") {
			dropped = append(dropped, filepath.Base(built))
			delete(c.files, built)
			delete(c.names, built)
		}
	}
	if len(dropped) > 0 {
		c.program.Lacks = "files that do not compile with mutants are not instrumented: " + strings.Join(dropped, ", ")
	}
	return len(dropped) > 0
}

// Brief returns an error of a build in one line.
func Brief(err error) string {
	lines := slices.DeleteFunc(strings.Split(err.Error(), "\n"), func(l string) bool { return l == "" || l[0] == '#' })
	return outside.Line(strings.Join(lines[:min(len(lines), 2)], ": "))
}

// Quote returns the place of a point, and its text there, with the line that leads to it.
func (p *Program) Quote(point int) (where, text string) {
	at := p.Points[point]
	return Quote(at.File, at.Line, at.Lead)
}

// Quote returns how a report names a line, and its text, with that of the line that leads to it, if
// there is one.
func Quote(file string, line, lead int) (where, text string) {
	lines := outside.SourceLines(file)
	if line < 1 || line > len(lines) || lead > len(lines) {
		return "", "" // somebody is changing it
	}
	name := source.PackageFile(filepath.ToSlash(file))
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
