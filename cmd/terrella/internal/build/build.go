// Package build finds and builds tests with Terrella's toolchain, and sends requests to them. It
// also has the verb test, which leaves all that to go test.
package build

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"slices"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/campaign"
)

// Options say how tests are built.
type Options struct {
	Race bool
	tags string
	More []string // flags for the go command
	Once bool     // the binary is not kept for later builds
	// Existing has the tests run in worlds that know nothing of them.
	Existing bool
	// Integration has the servers of such tests. It is nil if they need none.
	Integration *plan.Integration
	// Programs are linked into the binary, which otherwise does that itself when a world asks for them.
	Programs []link.Program
	// Overlay has files that the build sees in the place of others.
	Overlay link.Overlay
}

// Register adds the flags --race and --tags to a verb.
func (o *Options) Register(cmd *cobra.Command) {
	f := cmd.Flags()
	f.BoolVar(&o.Race, "race", false, "build with the race detector (automatic for a failure that was found with it)")
	f.StringVar(&o.tags, "tags", "", "build with these `tags`, like go test -tags")
}

// Flags returns the flags for the go command.
func (o Options) Flags() []string {
	var flags []string
	if o.Race {
		flags = append(flags, "-race")
	}
	if o.tags != "" {
		flags = append(flags, "-tags="+o.tags)
	}
	return append(flags, o.More...)
}

// Tests builds the tests of one package of a tree into dir.
func (ts Toolchains) Tests(
	ctx context.Context, sources *tree.Tree, pkg string, o Options, dir string,
) (*campaign.Package, error) {
	if pkg == "" {
		return nil, console.Usage("the failure file does not name its package: add \"package\"")
	}
	folder, module, ok := sources.Find(pkg)
	if !ok {
		return nil, console.Usage("there is no package %s in %s", pkg, sources.Root)
	}
	if tests, _ := fs.Glob(os.DirFS(folder), "*_test.go"); len(tests) == 0 {
		return nil, console.Environment(fmt.Errorf("%s has no tests", pkg))
	}
	tc, err := ts.in(module.Dir)
	if err == nil && o.Existing {
		tc, err = tc.forExisting()
	}
	if err != nil {
		return nil, err
	}
	p := &campaign.Package{Path: pkg, Dir: folder, Once: o.Once, Variant: o.variant()}
	p.Library, p.Integration = tc.library, o.Integration
	goBuild, err := tc.linking(o, folder, dir)
	if err == nil {
		err = p.Build(goBuild, o.Flags(), dir)
	}
	switch {
	case ctx.Err() != nil: // which may have ended the go command, too
		return nil, console.Interruption(ctx, "the tests were not built yet")
	case err != nil:
		return nil, console.Environment(err)
	}
	return p, nil
}

// linking returns a function like Build that links the programs of the options into the tests of a folder. It writes
// the overlay for that into dir.
func (t *Toolchain) linking(o Options, folder, dir string) (func(args ...string) ([]byte, error), error) {
	if len(o.Programs) == 0 && o.Overlay == nil {
		return t.Build, nil
	}
	flag, err := t.writeOverlay(o, folder, dir)
	return func(args ...string) ([]byte, error) { return t.Build(slices.Insert(args, 1, flag)...) }, err
}

// writeOverlay returns the flag for an overlay that has both the files and the programs of the options.
func (t *Toolchain) writeOverlay(o Options, folder, dir string) (flag string, err error) {
	linker := t.linker(o, folder)
	if o.Overlay != nil {
		flag, err = o.Overlay.Write(dir)
		linker.Flags = append(linker.Flags, flag)
	}
	if err != nil || len(o.Programs) == 0 {
		return flag, err
	}
	overlay, err := linker.Overlay(o.Programs)
	if err != nil {
		return "", err
	}
	return overlay.Write(dir)
}

// OwnTests builds the tests of the toolchain's own directory, which is given as folder, and returns their binary.
func (t *Toolchain) OwnTests(o Options, folder, dir string) (string, error) {
	p := &campaign.Package{Path: ".", Dir: folder, Variant: o.variant()}
	goBuild, err := t.linking(o, folder, dir)
	if err == nil {
		err = p.Build(goBuild, o.Flags(), dir)
	}
	return p.Binary, err
}

// linker returns the build of the tests in a directory, as package link needs it.
func (t *Toolchain) linker(o Options, folder string) link.Build {
	goCommand := func(dir string, args ...string) *exec.Cmd {
		there := *t
		there.dir = dir
		return there.GoCommand(args...)
	}
	return link.Build{Go: goCommand, Dir: folder, Flags: o.Flags()}
}

// Temporary makes a directory for a verb's builds. The caller removes it.
func Temporary(verb string) (string, error) {
	dir, err := os.MkdirTemp("", "terrella-"+verb+"-")
	if err != nil {
		return "", console.Environment(fmt.Errorf("no place to build tests: %w; set TMPDIR to a directory that is writable", err))
	}
	return dir, nil
}
