package replay

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/delve"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/orphans"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/subprocess"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// openDebugger runs the world under Delve, which stops at the step. Ordinary is the optimized build of the tests, or nil
// if there is none yet.
func (r *replay) openDebugger(ctx context.Context, w *world, ordinary *campaign.Package, dir string) error {
	step := r.step
	switch {
	case r.stepped:
	case w.file != nil && w.file.Found.Step > 0:
		step = w.file.Found.Step
	default:
		return console.Usage("--debug needs a --step: %s does not say at which step it fails", w.name)
	}
	dlv, err := delve.Find()
	if err != nil {
		return console.Environment(fmt.Errorf("--debug needs Delve, and %w", err))
	}
	o, _, err := r.optionsForDebugger(ctx, w, ordinary, dir)
	if err != nil {
		return err
	}
	p, err := w.build(ctx, o, dir)
	if err != nil {
		return err
	}
	first, script := filepath.Join(dir, "first"), filepath.Join(dir, "stops.star")
	for name, text := range map[string]string{first: "source " + script + "\n", script: stops} {
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			return console.Environment(err)
		}
	}
	flags := []string{"--init", first}
	if !console.IsTerminal(os.Stdin) {
		flags = append(flags, "--allow-non-terminal-interactive=true")
	}
	cmd, err := w.underDelve(dlv, p, step, flags...)
	if err != nil {
		return err
	}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, r.out, os.Stderr
	fmt.Fprintf(r.out, debugHelp, w.test, step)
	if err := cmd.Run(); err != nil {
		var exit *exec.ExitError
		if errors.As(err, &exit) {
			err = fmt.Errorf("dlv: %w; if it does not know this release of Go, install a newer one", err)
		}
		return console.Environment(err)
	}
	return nil
}

// underDelve returns the command that runs the world with -sim.debug at a step.
func (w *world) underDelve(dlv string, p *campaign.Package, step uint64, flags ...string) (*exec.Cmd, error) {
	args := slices.Concat([]string{"exec", p.Binary, "--wd", p.Dir}, flags, []string{
		"--", "-test.v", "-test.timeout=0", "-test.run=" + shell.RunPattern(w.test),
		"-sim.dir=none", fmt.Sprint("-sim.debug=", step),
	})
	if w.file != nil {
		file, err := filepath.Abs(w.name)
		if err != nil {
			return nil, console.Environment(err)
		}
		args = append(args, "-sim.replay="+file)
	} else {
		args = append(args, fmt.Sprintf("-sim.seed=0x%x", w.seed), "-sim.shrinktime=0")
	}
	cmd := exec.Command(dlv, args...)
	cmd.Dir, cmd.Env = p.Dir, slices.DeleteFunc(os.Environ(), func(v string) bool {
		return strings.HasPrefix(v, "TERRELLA_") && !strings.HasPrefix(v, orphans.Variable+"=") // flags of package sim
	})
	// Delve sets CGO_CFLAGS unless it is set. Whatever the test then builds would be compiled from scratch.
	if flags, err := subprocess.Output(exec.Command("go", "env", "CGO_CFLAGS")); err == nil {
		cmd.Env = append(cmd.Env, "CGO_CFLAGS="+strings.TrimSpace(string(flags)))
	}
	return cmd, nil
}

// optionsForDebugger returns those that build the tests with the programs that the world runs. Delve knows only the
// binary that it starts, so that must not replace itself with another. The ordinary build is made if it is nil.
func (r *replay) optionsForDebugger(
	ctx context.Context, w *world, ordinary *campaign.Package, dir string,
) (o build.Options, _ *campaign.Package, err error) {
	if o = r.build; ordinary == nil {
		if ordinary, err = w.build(ctx, o, dir); err != nil {
			return o, nil, err
		}
	}
	q, err := w.request()
	if err != nil {
		return o, nil, console.Environment(err)
	}
	q.Programs = true
	switch a, err := build.Ask(ctx, ordinary, w.test, worker.Request{Replay: q}); {
	case ctx.Err() != nil:
		return o, nil, err
	case err != nil: // the world may end its process, which is a reason to debug it
		o.Programs = link.Wanted(ordinary.Dir)
	default:
		for _, p := range a.Programs {
			o.Programs = append(o.Programs, link.Program(p))
		}
	}
	// What the user steps through is not optimized: the code of the repository, and the functions for breakpoints.
	_, home, _ := w.tree.Find(w.pkg) // it has been built
	o.More = []string{"-gcflags=" + self.Module + "/sim=-N -l"}
	for _, m := range w.tree.Modules() {
		if m.Path == home.Path || m.Path != self.Module {
			o.More = append(o.More, unoptimized(m.Path+"/...")...)
		}
	}
	return o, ordinary, nil
}

// unoptimized returns the flags that keep the variables of some packages readable, and those of their copies.
func unoptimized(pattern string) []string {
	return []string{"-gcflags=" + pattern + "=-N -l", "-gcflags=" + link.CopiesOf(pattern) + "=-N -l"}
}

// stops has Delve begin in the program's own line, which the function for the breakpoint is told.
// It is Starlark.
const stops = `
def open_own_line():
    for i, f in enumerate(stacktrace(-1, 100).Locations):
        if f.Location.Line == line and f.Location.File.endswith(file):
            dlv_command("frame %d" % i)
            return

dlv_command("break breakpoint ` + self.Module + `/sim.breakpoint")
dlv_command("continue")
file, line = eval(None, "file").Variable.Value, eval(None, "line").Variable.Value
open_own_line()
`

const debugHelp = `Delve stops %s at the first event of the program from step %d on.
  "next", "step" and "print X" go on from there, and "stack" shows all calls.
  All other goroutines stand still: "goroutines -l" lists them, and "goroutine N stack" shows one.
`
