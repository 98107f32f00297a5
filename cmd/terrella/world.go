package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/campaign"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/worker"
)

// A world is one run of one test, named on the command line by a failure file or by a seed.
type world struct {
	name string     // the file or the seed, as it was given
	file *plan.File // nil for a seed
	seed uint64
	pkg  string // import path
	test string
	tree *sourceTree // that the package is in
}

// openWorld returns the world that FILE|SEED [package] and the flag --test name.
func openWorld(args []string, test string) (*world, error) {
	w := &world{name: args[0], test: test}
	file, err := plan.ReadFile(w.name)
	switch {
	case err == nil:
		tellUnknown(w.name, file)
		w.file = file
		if test == "" {
			w.test = file.Test
		}
	case errors.Is(err, fs.ErrNotExist):
		if w.seed, err = strconv.ParseUint(w.name, 0, 64); err != nil {
			return nil, usage("there is no file %s, and it is no seed: "+
				"want a failure file, a trace, or a number such as 7 or 0x5eed", w.name)
		}
		if test == "" {
			return nil, usage("a seed needs the name of its test, such as --test TestRegister")
		}
	default:
		return nil, usage("%w", err)
	}
	return w, w.findPackage(args[1:])
}

func (w *world) findPackage(given []string) error {
	named := "."
	if len(given) > 0 {
		named = given[0]
	}
	info, err := os.Stat(named)
	isDir := err == nil && info.IsDir()
	if isDir && (w.file == nil || w.file.Package == "" || len(given) > 0) {
		dir, err := filepath.Abs(named)
		if err != nil {
			return environment(err)
		}
		if err := w.lookIn(dir); err != nil {
			return err
		}
		if w.tree == nil || w.tree.packageIn(dir) == "" {
			return usage("the folder %s is in no Go module: "+
				"name the package's folder, or its import path", named)
		}
		w.pkg = w.tree.packageIn(dir)
	} else if w.pkg = named; len(given) == 0 {
		w.pkg = w.file.Package
	}
	if w.file != nil && w.file.Package != "" && w.pkg != w.file.Package {
		return usage("%s is a failure of package %s, not of %s", w.name, w.file.Package, w.pkg)
	}
	// An import path is looked up in the current folder's tree, then in that of the failure file.
	for _, dir := range []string{".", filepath.Dir(w.name)} {
		if w.tree != nil {
			break
		}
		if err := w.lookIn(dir); err != nil {
			return err
		}
	}
	if w.tree == nil && w.pkg == demoPackage {
		if w.tree, err = demoTree(); err != nil {
			return err
		}
	}
	if w.tree == nil {
		return usage("there is no package %s in this repository or module, nor in that of %s: "+
			"run terrella there, or name the package's folder", w.pkg, w.name)
	}
	return nil
}

// lookIn sets the tree to that of a folder, if there is one and it has the package.
func (w *world) lookIn(dir string) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return environment(err)
	}
	if above(dir, ".git") == "" && moduleRoot(dir) == "" {
		return nil
	}
	tree, err := openTree(dir)
	if err != nil {
		return environment(err)
	}
	if w.pkg != "" {
		if _, _, ok := tree.find(w.pkg); !ok {
			return nil
		}
	}
	w.tree = tree
	return nil
}

func (w *world) build(ctx context.Context, o buildOptions, dir string) (*campaign.Package, error) {
	o.race = o.race || w.file != nil && w.file.Versions.Race
	o.existing = o.existing || w.file != nil && w.file.Existing
	return make(toolchains).buildTests(ctx, w.tree, w.pkg, o, dir)
}

func (w *world) request() (*worker.Replay, error) {
	if w.file == nil {
		return &worker.Replay{Case: worker.SeedCase(w.seed)}, nil
	}
	file, err := filepath.Abs(w.name)
	return &worker.Replay{File: file}, err
}

// arguments returns those by which the world is named on a command line.
func (w *world) arguments() string {
	if w.file != nil {
		return shell.File(w.name)
	}
	return fmt.Sprintf("%s %s --test %s", w.name, w.pkg, shell.Quote(w.test))
}

// ask has a new process of a package's tests answer a request, and says how far it has come.
func ask(ctx context.Context, p *campaign.Package, test string, q worker.Request) (*worker.Answer, error) {
	program := p.Program()
	var at atomic.Pointer[worker.Progress]
	at.Store(new(worker.Progress))
	status := func() (string, float64) {
		now := at.Load()
		if q.Keep != nil {
			return progressText(&q, now), 0 // it usually ends long before its limit
		}
		return progressText(&q, now), now.Done
	}
	stop := screen.watch(status)
	a, err := program.Ask(ctx, test, q, func(now worker.Progress) { at.Store(&now) })
	stop()
	var refused worker.Refusal
	switch {
	case ctx.Err() != nil:
		done, _ := status()
		return nil, interruption(ctx, done)
	case errors.As(err, &refused):
		return nil, usage("%w", err)
	case err != nil:
		return nil, environment(fmt.Errorf("%s: %w", p.Path, err))
	}
	return a, nil
}

func progressText(q *worker.Request, at *worker.Progress) string {
	switch {
	case q.Verify != nil:
		return fmt.Sprintf("%d of %s of the world, %d of them failed", at.Runs, source.Count(at.Of, "run"), at.Failed)
	case q.Keep != nil && at.Faults+at.Operations > 0:
		return fmt.Sprintf("minimizing: %s and %s are left after %s of the world; %.0f %% of the limit is used",
			source.Count(at.Faults, "fault"), source.Count(at.Operations, "operation"), source.Count(at.Runs, "run"), 100*at.Done)
	case q.Keep != nil:
		return fmt.Sprintf("minimizing: %s of the world", source.Count(at.Runs, "run"))
	}
	return "the world runs"
}

// verdictText says what came of a replay. Its subject is the test.
func verdictText(v worker.Verdict) string {
	return map[worker.Verdict]string{
		worker.Passes:    "no longer fails",
		worker.Unclear:   "does not fail now, which may be chance",
		worker.Misfit:    "does not fit the program any more",
		worker.Same:      "fails, in the recorded run",
		worker.Changed:   "still fails; the program has changed",
		worker.Different: "fails in another way",
		worker.Diverges:  "is not deterministic",
	}[v]
}

type buildOptions struct {
	race bool
	tags string
	more []string // flags for the go command
	once bool     // the binary is not kept for later builds
	// existing has the tests run in worlds that know nothing of them.
	existing bool
}

func (o *buildOptions) register(cmd *cobra.Command) {
	f := cmd.Flags()
	f.BoolVar(&o.race, "race", false, "build with the race detector; implied by failures found with it")
	f.StringVar(&o.tags, "tags", "", "build with these `tags`, as go test -tags")
}

func (o buildOptions) flags() []string {
	var flags []string
	if o.race {
		flags = append(flags, "-race")
	}
	if o.tags != "" {
		flags = append(flags, "-tags="+o.tags)
	}
	return append(flags, o.more...)
}

func (ts toolchains) buildTests(
	ctx context.Context, tree *sourceTree, pkg string, o buildOptions, dir string,
) (*campaign.Package, error) {
	if pkg == "" {
		return nil, usage("the failure file does not name its package: add \"package\"")
	}
	folder, module, ok := tree.find(pkg)
	if !ok {
		return nil, usage("there is no package %s in %s", pkg, tree.root)
	}
	if tests, _ := fs.Glob(os.DirFS(folder), "*_test.go"); len(tests) == 0 {
		return nil, environment(fmt.Errorf("%s has no tests", pkg))
	}
	tc, err := ts.in(module.dir)
	if err == nil && o.existing {
		tc, err = tc.forExisting()
	}
	if err != nil {
		return nil, err
	}
	p := &campaign.Package{Path: pkg, Dir: folder, Once: o.once, Variant: o.variant()}
	err = p.Build(tc.build, o.flags(), dir)
	switch {
	case ctx.Err() != nil: // which may have ended the go command, too
		return nil, interruption(ctx, "the tests were not built yet")
	case err != nil:
		return nil, environment(err)
	}
	return p, nil
}

func temporary(verb string) (string, error) {
	dir, err := os.MkdirTemp("", "terrella-"+verb+"-")
	if err != nil {
		return "", environment(fmt.Errorf("no place to build tests: %w; set TMPDIR to a folder that is writable", err))
	}
	return dir, nil
}
