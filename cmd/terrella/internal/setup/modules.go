package setup

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/planner"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/pinned"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/report/decode/traffic"
	"github.com/terrella-go/terrella/internal/stack/stackplan"
)

// onDemand lists the programs that Terrella downloads when a run first needs them. Only running a test tells which of
// them it uses, so pull --modules fetches them all.
var onDemand = []string{
	self.Module + "/sim/compose/reader",
	self.Module + "/" + images.Puller,
	traffic.Decoder,
	self.Module + "/sim/services/servers/kafka",
	self.Module + "/sim/services/servers/oidc",
	self.Module + "/sim/services/servers/s3",
	pinned.NATS,
	pinned.Etcd,
}

// runWithModules is terrella pull --modules. It first pulls the images, if the arguments ask for any.
func (v *pullVerb) runWithModules(out io.Writer, names []string) error {
	v.result.Images = []pulledImage{}
	here, err := os.Getwd()
	if err != nil {
		return console.Environment(err)
	}
	roots := modulesAround(here)
	if roots == nil {
		return console.Usage("there is no go.mod in or around %s; run pull --modules in the module of your tests", here)
	}
	if len(names) > 0 || v.composeFiles != nil || v.archive != "" || v.built {
		if err := v.run(out, names); err != nil {
			return err
		}
	}
	ctx, stop := console.Interrupted()
	defer stop()
	err = fetcher{ctx: ctx, here: here}.fetchAll(roots, v.composeFiles)
	if ctx.Err() != nil {
		return console.Interruption(ctx, "the modules that were complete are in Go's module cache")
	}
	if err != nil {
		return console.Environment(err)
	}
	_, err = fmt.Fprintln(out, "The Go modules are downloaded, so your tests can be built without a network.")
	return console.OutputError(err)
}

// modulesAround returns the directories of the module that dir is in, and of the modules below it.
func modulesAround(dir string) (roots []string) {
	const levels = 8
	top := cmp.Or(planner.UsersModule(dir), project.ModuleRoot(dir), dir)
	tree.Walk(top, levels, func(name string) {
		// The go command ignores such directories too. CI jobs often keep the module cache in one.
		ignored := strings.Contains("/"+name, "/.") || strings.Contains("/"+name, "/_") || strings.Contains(name, "@")
		if path.Base(name) == "go.mod" && !ignored {
			roots = append(roots, filepath.Join(top, path.Dir(name)))
		}
	})
	return roots
}

// A fetcher downloads Go modules. Here is the working directory.
type fetcher struct {
	ctx  context.Context
	here string
}

// in returns the build of the tests in a directory.
func (f fetcher) in(dir string) link.Build {
	return link.Build{Dir: dir, Go: func(dir string, args ...string) *exec.Cmd {
		cmd := exec.CommandContext(f.ctx, "go", args...)
		cmd.Dir = dir
		return cmd
	}}
}

func (f fetcher) fetchAll(roots, composeFiles []string) error {
	// Tests get Terrella's programs in the version that their own go.mod requires. They come first, because
	// fetchForCommand switches this process to the command's version.
	for _, root := range roots {
		if err := f.fetchModule(root); err != nil {
			return err
		}
		if !requiresTerrella(root) {
			continue
		}
		console.Screen.Note("downloading the servers and tools that its tests may need")
		if err := f.fetchOnDemand(root); err != nil {
			return err
		}
	}
	if err := f.fetchForCommand(); err != nil {
		return err
	}
	return f.fetchStack(composeFiles, roots)
}

func (f fetcher) fetchModule(root string) error {
	name := outside.Line(cmp.Or(project.ModulePath(root), root))
	console.Screen.Note("downloading the dependencies of " + name)
	if err := f.in(root).FetchModule(root); err != nil {
		return fmt.Errorf("cannot download the dependencies of %s: %w", name, err)
	}
	return nil
}

func requiresTerrella(root string) bool {
	text, _ := outside.ReadFile(filepath.Join(root, "go.mod"), 16<<20) // the go command has just read it
	return bytes.Contains(text, []byte(self.Module+" v"))
}

// fetchOnDemand downloads the programs of onDemand for the tests in a directory.
func (f fetcher) fetchOnDemand(dir string) error {
	for _, program := range onDemand {
		if err := f.in(dir).Fetch(link.Program{Path: program}); err != nil {
			return fmt.Errorf("cannot download %w", err)
		}
	}
	return nil
}

// fetchForCommand downloads Terrella and its programs in the version of this command. Subcommands such as flaky use
// that version, since they also work in modules that don't require Terrella.
func (f fetcher) fetchForCommand() error {
	origin, err := self.Find()
	if err != nil {
		return err
	}
	source, err := self.Source()
	if err != nil {
		return err
	}
	if err := f.fetchModule(source); err != nil {
		return err
	}
	link.UseSource(origin.Clone, origin.Version)
	return f.fetchOnDemand(f.here)
}

// fetchStack downloads what the Go programs of a compose file need, such as a migration tool that a Dockerfile
// installs. Without files, it takes the most likely one. Fetched lists the modules that are already done.
func (f fetcher) fetchStack(files, fetched []string) error {
	guessed := files == nil
	if guessed {
		files = tree.ComposeFiles(f.here, planner.UsersModule(f.here))
		if len(files) == 0 {
			return nil
		}
		files = files[:1]
	}
	if _, err := ComposeReader(); err != nil {
		return err
	}
	request := stackplan.Request{Dir: f.here}
	for _, file := range files {
		request.Files = append(request.Files, f.abs(file))
	}
	plan, err := stackplan.Make(request)
	if err != nil && guessed { // the tests may not use this file at all
		console.Screen.Note(outside.Line(fmt.Sprintf("skipping the programs of %s: %v", planner.SomePaths(files), err)))
		return nil
	}
	if err != nil {
		return err
	}
	var failures []error
	for _, p := range plan.Packages {
		if strings.HasPrefix(p.Path, ".") {
			root := project.ModuleRoot(f.abs(p.Path))
			if root != "" && !slices.Contains(fetched, root) {
				fetched = append(fetched, root)
				failures = append(failures, f.fetchModule(root))
			}
		} else if _, release, _ := strings.Cut(p.Path, "@"); link.IsExact(release) { // worlds refuse other versions
			failures = append(failures, f.in(f.here).Fetch(link.Program(p)))
		}
	}
	return errors.Join(failures...)
}

func (f fetcher) abs(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(f.here, name)
}
