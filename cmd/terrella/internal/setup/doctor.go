package setup

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/subprocess"
	patched "github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/world/kernel/selfcheck"
)

// DoctorCommand returns the verb doctor.
func DoctorCommand() *cobra.Command {
	var d doctor
	cmd := &cobra.Command{
		Use:   "doctor",
		Short: "Check that this machine can run worlds deterministically",
		Long: `Doctor checks that this machine has what your tests need: a supported Go release, the patched
toolchain that Terrella builds from it, and worlds that are deterministic.

To test determinism, it runs a small program in several processes, with different numbers of
processors and different settings of the garbage collector. All processes must agree on the hashes
of every world, and they must detect the nondeterminism that is planted in two further worlds.

Doctor then checks that real Linux programs can run in a world, and starts PostgreSQL and Redis in
one. If either server is missing, it prints the command that installs it.

Run doctor in a module that requires ` + self.Module + `, because its program is built
there. The first run on a machine takes a few minutes, and later runs take seconds.

Exit codes:
  0  all checks passed
  3  something is missing or can't be built
  4  the hashes disagree, or the planted nondeterminism was not detected`,
		Example: "  terrella doctor",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			d.w = cmd.OutOrStdout()
			return d.examine()
		},
	}
	console.WithJSON(cmd, &d.result)
	return cmd
}

// A doctor prints what it finds line by line, as it goes.
type doctor struct {
	w      io.Writer
	result struct {
		console.Reply
		Checks []check `json:"checks,omitempty"`
	}
}

// A check is one thing that a doctor has looked at.
type check struct {
	OK   bool   `json:"ok"`
	Name string `json:"name"`
	Text string `json:"text"`
}

func (d *doctor) ok(name, format string, args ...any) {
	d.line("ok", name, fmt.Sprintf(format, args...))
}

// fail prints err, and returns it as what ends the command; it was said then.
func (d *doctor) fail(name string, err error) error {
	d.line("FAIL", name, err.Error())
	code := console.ExitEnvironment
	var e *console.ExitError
	if errors.As(err, &e) {
		code = e.Code
	}
	return &console.ExitError{Code: code}
}

// note marks a finding about what only some tests need.
const note = "note"

// line prints one finding; its further lines stand under the first.
func (d *doctor) line(mark, name, text string) {
	if mark != "" { // else it is about to be looked at
		d.result.Checks = append(d.result.Checks, check{mark == "ok" || mark == note, name, strings.TrimSpace(text)})
	}
	const indent = "                          "
	text = strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n"+indent)
	fmt.Fprintf(d.w, "%-6s%-20s%s\n", mark, name, text)
}

func (d *doctor) examine() error {
	from, err := patched.Find(".")
	if err != nil {
		return d.fail("go command", err)
	}
	d.ok("go command", "%s, GOROOT %s", from.Release, from.Root)
	oldest, newest := patched.Releases()
	var unsupported *patched.UnsupportedError
	tc, err := build.Prepare(".")
	switch {
	case errors.As(err, &unsupported):
		return d.fail("supported release", console.Environment(fmt.Errorf("%w\n%s", err, whatMoved(from))))
	case err != nil:
		return d.fail("toolchain", err)
	}
	state := "in the cache"
	if tc.Fresh {
		state = "made just now"
	}
	d.ok("supported release", "%s; supported are %s to %s", from.Release, oldest, newest)
	d.ok("toolchain", "%s, %s, %d files changed or added, in %s", tc.Name, state, tc.Patched, tc.Dir)
	dir, err := build.Temporary("doctor")
	if err != nil {
		return d.fail("self-check", err)
	}
	defer os.RemoveAll(dir)
	d.line("", "self-check", "building (the first time takes two minutes) ...")
	begin := time.Now()
	binary, err := buildSelfCheck(tc, dir)
	if err != nil {
		return d.fail("self-check built", err)
	}
	d.ok("self-check built", "in %v", time.Since(begin).Round(time.Millisecond))
	begin = time.Now()
	reports, err := runSelfCheck(binary)
	if err != nil {
		return d.fail("self-check", err)
	}
	if err := d.judge(reports); err != nil {
		return err
	}
	d.ok("time taken", "%v for the self-check's processes", time.Since(begin).Round(time.Millisecond))
	return d.examineServers(tc, dir)
}

// whatMoved says what it takes to support a release.
func whatMoved(from patched.Installation) string {
	err := patched.Moved(from)
	if err == nil {
		return "All of Terrella's patches still apply, so this release may be easy to support. See docs/toolchain.md."
	}
	return "These patches no longer apply (see docs/toolchain.md):\n" + err.Error()
}

// judge prints what the reports of several processes come to.
func (d *doctor) judge(reports []*selfcheck.Report) error {
	if err := selfcheck.Compare(reports); err != nil {
		return d.fail("self-check", &console.ExitError{Code: console.ExitNondeterministic, Err: err})
	}
	sum := reports[0].Sum()
	d.ok("self-check", "%d seeds agree, each run twice in %d processes: %v", len(reports[0].Worlds), len(reports), sum)
	d.ok("planted flaws", "both noticed: one within a process, one between processes")
	return nil
}

func buildSelfCheck(tc *build.Toolchain, dir string) (string, error) {
	if _, err := subprocess.Output(tc.GoCommand("list", "-m", self.Module)); err != nil {
		return "", fmt.Errorf("no module here requires %s, from which it is built: run doctor in one that does\n%w", self.Module, err)
	}
	binary := filepath.Join(dir, "selfcheck.exe")
	if out, err := tc.Build("build", "-o", binary, self.Module+"/internal/world/kernel/selfcheck/run"); err != nil {
		return "", fmt.Errorf("go build: %w\n%s", err, bytes.TrimSpace(out))
	}
	return binary, nil
}
