package replay

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// A world is one run of one test, named on the command line by a failure file or by a seed.
type world struct {
	name string     // the file or the seed, as it was given
	file *plan.File // nil for a seed
	seed uint64
	pkg  string // import path
	test string
	tree *tree.Tree // that the package is in
}

// openWorld returns the world that FILE|SEED [package] and the flag --test name.
func openWorld(args []string, test string) (*world, error) {
	w := &world{name: inAnyPackage(args[0]), test: test}
	file, err := migrate.ReadFailure(w.name)
	switch {
	case err == nil:
		TellUnknown(w.name, file)
		w.file = file
		if test == "" {
			w.test = file.Test
		}
	case errors.Is(err, fs.ErrNotExist):
		if w.seed, err = strconv.ParseUint(w.name, 0, 64); err != nil {
			return nil, console.Usage("there is no file %s, and it is no seed: "+
				"want a failure file, a trace, or a number such as 7 or 0x5eed", w.name)
		}
		if test == "" {
			return nil, console.Usage("a seed needs the name of its test, such as --test TestRegister")
		}
	default:
		return nil, console.Usage("%w", err)
	}
	return w, w.findPackage(args[1:])
}

// inAnyPackage returns where a failure file is. A test names it from its package's directory, but users often run their
// tests from further up. So if it is not here, and exactly one package with tests below has it, that one is meant.
func inAnyPackage(name string) string {
	exists := func(name string) bool { _, err := os.Stat(name); return err == nil }
	if exists(name) || !strings.HasPrefix(filepath.ToSlash(name), "testdata/") {
		return name
	}
	const levels = 8
	var found []string
	tree.Walk(".", levels, func(file string) {
		there := filepath.Join(filepath.Dir(file), name)
		if strings.HasSuffix(file, "_test.go") && !slices.Contains(found, there) && exists(there) {
			found = append(found, there)
		}
	})
	if len(found) != 1 {
		return name
	}
	return found[0]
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
			return console.Environment(err)
		}
		if err := w.lookIn(dir); err != nil {
			return err
		}
		if w.tree == nil || w.tree.PackageIn(dir) == "" {
			return console.Usage("the directory %s is in no Go module: "+
				"name the package's directory, or its import path", named)
		}
		w.pkg = w.tree.PackageIn(dir)
	} else if w.pkg = named; len(given) == 0 {
		w.pkg = w.file.Package
	}
	if w.file != nil && w.file.Package != "" && w.pkg != w.file.Package {
		return console.Usage("%s is a failure of package %s, not of %s", w.name, w.file.Package, w.pkg)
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
	if w.tree == nil && w.pkg == self.DemoPackage {
		if w.tree, err = demoTree(); err != nil {
			return err
		}
	}
	if w.tree == nil {
		return console.Usage("there is no package %s in this repository or module, nor in that of %s: "+
			"run terrella there, or name the package's directory", w.pkg, w.name)
	}
	return nil
}

// lookIn sets the tree to that of a folder, if there is one and it has the package.
func (w *world) lookIn(dir string) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return console.Environment(err)
	}
	if project.RepositoryRoot(dir) == "" && project.ModuleRoot(dir) == "" {
		return nil
	}
	sources, err := tree.Open(dir)
	if err != nil {
		return console.Environment(err)
	}
	if w.pkg != "" {
		if _, _, ok := sources.Find(w.pkg); !ok {
			return nil
		}
	}
	w.tree = sources
	return nil
}

func (w *world) build(ctx context.Context, o build.Options, dir string) (*campaign.Package, error) {
	return make(build.Toolchains).Tests(ctx, w.tree, w.pkg, w.options(o), dir)
}

// options adds to the user's options those with which the failure was found.
func (w *world) options(o build.Options) build.Options {
	o.Race = o.Race || w.file != nil && w.file.Versions.Race
	o.Existing = o.Existing || w.file != nil && w.file.Existing
	if w.file != nil {
		o.Integration = w.file.Integration
	}
	return o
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

// TellUnknown says which members of a failure file have no effect.
func TellUnknown(name string, file *plan.File) {
	if text := file.Notice(); text != "" {
		fmt.Fprintf(os.Stderr, "terrella: %s: %s\n", outside.Line(name), text)
	}
}

// demoTree returns the source of this command, which has the example.
func demoTree() (*tree.Tree, error) {
	dir, err := self.Source()
	if err != nil {
		return nil, console.Environment(err)
	}
	return tree.OfModule(self.Module, dir), nil
}
