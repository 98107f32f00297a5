package triage

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/bits"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/replay"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/base/subprocess"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// BisectCommand returns the verb bisect.
func BisectCommand() *cobra.Command {
	var result bisected
	cmd := &cobra.Command{
		Use:   "bisect FILE GOOD BAD",
		Short: "Find the commit that introduced a failure",
		Long: `Bisect finds the commit that introduced a failure. It replays FILE on commits between GOOD, where
the file passes, and BAD, where it fails. Then it names the first commit that fails, and prints what
that commit changed. Write commits as you would for git, such as v1.2.0, HEAD~20 or a hash.

Bisect works in a temporary clone, so it does not touch your repository or your checkout. If go.mod
replaces a module by a directory outside the repository, every commit uses that directory as it is
now.

A commit counts as bad if the same property fails. A failure without a property's name has to be in
the same function or at the same line, or have a similar message. If the tests of a commit can't be
built, fail in another way or are not deterministic, bisect skips it and says why.

Exit codes:
  0  the commit was found
  1  some commits were skipped, so several candidates remain
  2  the arguments are wrong, for example because the file fails at GOOD
  3  git or the repository is missing, or the clone can't be created`,
		Example: `  terrella bisect testdata/sim/TestRegister/linearizable-cbe83729.json v1.4.0 HEAD
  terrella bisect failure.json HEAD~50 HEAD`,
		Args: cobra.ExactArgs(3),
		RunE: func(cmd *cobra.Command, args []string) error {
			b, err := newBisection(cmd.OutOrStdout(), args[0])
			if err != nil {
				return err
			}
			defer b.close()
			b.result = &result
			ctx, stop := console.Interrupted()
			defer stop()
			err = b.find(ctx, args[1], args[2])
			if ctx.Err() == nil {
				return err
			}
			done, _ := b.count.Status()
			e := console.Interruption(ctx, done)
			if b.good != "" {
				e.Next = fmt.Sprintf("%s bisect %s %s %s", self.Command(), shell.File(args[0]), b.good, b.bad)
			}
			return e
		},
	}
	console.WithJSON(cmd, &result)
	return cmd
}

// A bisected is what came of a search for a commit.
type bisected struct {
	console.Reply
	Tried []triedCommit `json:"tried,omitempty"`
	// First are the first bad commit, or those that may be it.
	First []string `json:"first,omitempty"`
}

type triedCommit struct {
	Commit  string         `json:"commit"`
	Verdict worker.Verdict `json:"verdict,omitempty"`
	Skipped string         `json:"skipped,omitempty"` // why it can't be judged
}

// A bisection looks for the first bad commit in a clone of its own.
type bisection struct {
	out   io.Writer
	file  *plan.File
	name  string // of a copy of the failure file
	temp  string
	clone gitRepo
	real  string // root of the user's repository

	good, bad string // the nearest known commits; empty until both ends were tried
	count     console.Count
	result    *bisected
}

func newBisection(out io.Writer, name string) (*bisection, error) {
	file, err := migrate.ReadFailure(name)
	if err != nil {
		return nil, console.Usage("%w", err)
	}
	if file.Package == "" {
		return nil, console.Usage("%s does not tell its package: add \"package\"", name)
	}
	replay.TellUnknown(name, file)
	user := gitRepo{"."}
	if err := user.check(); err != nil {
		return nil, console.Environment(err)
	}
	root, err := user.output("rev-parse", "--show-toplevel")
	if err != nil {
		return nil, console.Environment(err)
	}
	temp, err := build.Temporary("bisect")
	if err != nil {
		return nil, err
	}
	b := &bisection{
		out: out, file: file, temp: temp, real: root,
		clone: gitRepo{filepath.Join(temp, "clone")}, name: filepath.Join(temp, "failure.json"),
		count: console.Count{What: "%d of about %d commits tried"},
	}
	if err := b.prepare(name); err != nil {
		b.close()
		return nil, console.Environment(err)
	}
	return b, nil
}

// prepare makes the clone and the copy of the failure file.
func (b *bisection) prepare(name string) error {
	data, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	if err := os.WriteFile(b.name, data, 0o666); err != nil {
		return err
	}
	_, err = gitRepo{b.temp}.output("clone", "--quiet", "--shared", "--no-checkout", b.real, b.clone.dir)
	return err
}

func (b *bisection) close() { os.RemoveAll(b.temp) }

type trial struct {
	verdict worker.Verdict
	skipped string // why the commit is neither good nor bad
}

func (t trial) String() string {
	if t.skipped != "" {
		return "skipped: " + t.skipped
	}
	return replay.VerdictText(t.verdict)
}

// word returns what git bisect calls it.
func (t trial) word() string {
	switch {
	case t.skipped != "":
		return "skip"
	case t.verdict == worker.Passes:
		return "good"
	}
	return "bad"
}

func (b *bisection) find(ctx context.Context, goodName, badName string) error {
	good, err := b.commit(goodName)
	if err != nil {
		return err
	}
	bad, err := b.commit(badName)
	if err != nil {
		return err
	}
	if good == bad {
		return console.Usage("%s and %s are the same commit", goodName, badName)
	}
	if !b.clone.ok("merge-base", "--is-ancestor", good, bad) {
		hint := ""
		if b.clone.ok("merge-base", "--is-ancestor", bad, good) {
			hint = "; it comes after it: GOOD is the older one"
		}
		return console.Usage("%s is no ancestor of %s%s", goodName, badName, hint)
	}
	if n, err := b.clone.output("rev-list", "--count", good+".."+bad); err == nil {
		commits, _ := strconv.Atoi(n)
		b.count.Of.Store(int64(1 + bits.Len(uint(commits)))) // the ends, and halves of what is between them
	}
	defer console.Screen.Watch(b.count.Status)()
	for _, end := range []struct{ name, commit, want string }{{badName, bad, "bad"}, {goodName, good, "good"}} {
		t, err := b.try(ctx, end.commit)
		if err != nil {
			return err
		}
		switch got := t.word(); {
		case got == "skip":
			return console.Usage("%s can't be judged: %v", end.name, t.skipped)
		case got != end.want:
			return console.Usage("%s is said to be %s, but there the test %v", end.name, end.want, t)
		}
	}
	b.good, b.bad = good, bad
	return b.search(ctx, good, bad)
}

func (b *bisection) commit(name string) (string, error) {
	// The user's repository knows names that a clone does not: of remotes, and of HEAD's past.
	commit, err := gitRepo{b.real}.output("rev-parse", "--verify", "--quiet", "--end-of-options", name+"^{commit}")
	if err != nil {
		return "", console.Usage("%s is no commit of %s; if only a part of the history was fetched, "+
			"as CI systems do, fetch the rest first", name, b.real)
	}
	return commit, nil
}

// search has git choose the commits.
func (b *bisection) search(ctx context.Context, good, bad string) error {
	said, err := b.clone.output("bisect", "start", "--no-checkout", bad, good)
	if err != nil {
		return console.Environment(err)
	}
	for {
		if strings.Contains(said, " is the first bad commit") {
			first, err := b.clone.output("rev-parse", "refs/bisect/bad")
			if err != nil {
				return console.Environment(err)
			}
			b.result.First = []string{first}
			_, err = fmt.Fprintf(b.out, "\nthe first bad commit is\n%s\n\n%s\n", b.describe(first, "%H  %s%n    %an, %ad"), b.changes(first))
			return err
		}
		next, err := b.clone.output("rev-parse", "BISECT_HEAD")
		if err != nil {
			return console.Environment(err)
		}
		t, err := b.try(ctx, next)
		if err != nil {
			return err
		}
		switch t.word() {
		case "good":
			b.good = next
		case "bad":
			b.bad = next
		}
		said, err = b.clone.output("bisect", t.word())
		var failed *gitError
		if errors.As(err, &failed) && strings.Contains(failed.out, "There are only 'skip'ped commits left to test.") {
			return b.undecided(failed.out)
		}
		if err != nil {
			return console.Environment(err)
		}
	}
}

// undecided prints the commits that are left when none of them can be judged.
func (b *bisection) undecided(said string) error {
	_, list, _ := strings.Cut(said, "could be any of:\n")
	fmt.Fprintf(b.out, "\nthe first bad commit is one of\n")
	for line := range strings.Lines(list) {
		if id := strings.TrimSpace(line); b.clone.ok("rev-parse", "--verify", "--quiet", id+"^{commit}") {
			b.result.First = append(b.result.First, id)
			fmt.Fprintln(b.out, b.describe(id, "%H  %s"))
		}
	}
	return &console.ExitError{
		Code: console.ExitFailed,
		Err:  errors.New("commits between the last good and the first bad one could not be judged"),
	}
}

func (b *bisection) describe(commit, format string) string {
	text, err := b.clone.output("log", "-1", "--date=short", "--format="+format, commit)
	if err != nil {
		return commit
	}
	return outside.Lines(text)
}

// maxChanges is how many lines of a commit's changes are printed.
const maxChanges = 120

func (b *bisection) changes(commit string) string {
	text, err := b.clone.output("show", "--format=", "--patch", commit)
	if err != nil {
		return err.Error()
	}
	lines := strings.Split(text, "\n")
	if more := len(lines) - maxChanges; more > 0 {
		lines = append(lines[:maxChanges], fmt.Sprintf("… %s more: git show %s", source.Count(uint64(more), "line"), commit))
	}
	return outside.Lines(strings.Join(lines, "\n"))
}

func (b *bisection) try(ctx context.Context, commit string) (trial, error) {
	if _, err := b.clone.output("checkout", "--quiet", "--force", "--detach", commit); err != nil {
		return trial{}, console.Environment(err)
	}
	t := b.replay(ctx)
	if ctx.Err() != nil {
		return t, ctx.Err()
	}
	b.count.Done.Add(1)
	b.result.Tried = append(b.result.Tried, triedCommit{commit, t.verdict, t.skipped})
	_, err := fmt.Fprintf(b.out, "%s: %s\n", b.describe(commit, "%h %s"), outside.Line(t.String()))
	return t, err
}

func (b *bisection) replay(ctx context.Context) trial {
	sources, err := tree.Open(b.clone.dir)
	if err != nil {
		return trial{skipped: err.Error()}
	}
	_, module, ok := sources.Find(b.file.Package)
	if !ok {
		return trial{skipped: "there is no package " + b.file.Package}
	}
	if err := b.keepOutside(module.Dir); err != nil {
		return trial{skipped: err.Error()}
	}
	// Another commit may need another toolchain, so nothing is kept of the last one.
	o := build.Options{Race: b.file.Versions.Race, Once: true}
	p, err := make(build.Toolchains).Tests(ctx, sources, b.file.Package, o, b.temp)
	if err != nil {
		return trial{skipped: firstLineOf(err)}
	}
	a, err := build.Ask(ctx, p, b.file.Test, worker.Request{Replay: &worker.Replay{File: b.name}})
	if err != nil {
		return trial{skipped: firstLineOf(err)}
	}
	switch a.Verdict {
	case worker.Passes, worker.Same, worker.Changed:
		return trial{verdict: a.Verdict}
	}
	return trial{skipped: replay.VerdictText(a.Verdict)}
}

// keepOutside changes replacements in the clone's go.mod that lead out of the repository: they lead
// to the same folders as in the user's own checkout.
func (b *bisection) keepOutside(dir string) error {
	rel, err := filepath.Rel(b.clone.dir, dir)
	if err != nil {
		return err
	}
	cmd := exec.Command("go", "mod", "edit", "-json")
	cmd.Dir = dir
	out, err := subprocess.Output(cmd)
	if err != nil {
		return err
	}
	var mod struct {
		Replace []struct {
			Old, New struct{ Path, Version string }
		}
	}
	if err := json.Unmarshal(out, &mod); err != nil {
		return fmt.Errorf("go mod edit: %w", err)
	}
	args := []string{"mod", "edit"}
	for _, r := range mod.Replace {
		if !strings.HasPrefix(r.New.Path, "../") {
			continue
		}
		to := filepath.Join(b.real, rel, filepath.FromSlash(r.New.Path))
		if inside, err := filepath.Rel(b.real, to); err == nil && filepath.IsLocal(inside) {
			continue
		}
		old := r.Old.Path
		if r.Old.Version != "" {
			old += "@" + r.Old.Version
		}
		args = append(args, "-replace="+old+"="+filepath.ToSlash(to))
	}
	if len(args) == 2 {
		return nil
	}
	cmd = exec.Command("go", args...)
	cmd.Dir = dir
	_, err = subprocess.Output(cmd)
	return err
}

// firstLineOf returns an error in one line: its own, and the first one of the go command after it.
func firstLineOf(err error) string {
	text, rest, _ := strings.Cut(err.Error(), "\n")
	for line := range strings.Lines(rest) {
		if !strings.HasPrefix(line, "#") { // the name of the package
			return text + ": " + strings.TrimSpace(line)
		}
	}
	return text
}
