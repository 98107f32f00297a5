package fuzz

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
	"github.com/terrella-go/terrella/internal/failure/findings"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// MutateCommand returns the verb mutate.
func MutateCommand() *cobra.Command {
	var m mutation
	cmd := &cobra.Command{
		Use:   "mutate [packages]",
		Short: "Find gaps in your tests by breaking guarantees of the platform",
		Long: `Mutate tests your tests. Your program relies on promises of its platform, for example that synced
data survive a crash. Mutate breaks one promise at a time, runs the tests, and lists which property
notices. If none does, you have found a gap: either the program does not need that promise, or no
test checks the behaviour that depends on it.

These are the promises, and what happens when they are broken:
  sync        syncing a file no longer makes its contents survive a crash
  dirsync     syncing a directory no longer makes its entries survive a crash
  rename      replacing a file by a rename is not atomic, so a crash may leave neither file
  partition   network partitions never end, not even after World.Heal
  clock       the clock of every second node is an hour ahead
  point:NAME  the call prop.Mutate("NAME") in your program returns true instead of false

Mutate looks for calls of prop.Mutate, the marked points, in the package and in the packages of the
same module that it imports.

A promise that the tests never use is not a gap, such as sync in a program without files. But a
marked point that they never reach is one. Raise --runs to give the tests more chances to notice.
Tests with a planted bug (Config.Planted) are left out.

Exit codes:
  0  the tests noticed every broken promise
  1  they missed one, or a test fails although no promise is broken
  2  the arguments are wrong, or no test runs worlds
  3  a package can't be built, or a test ends before its first world`,
		Example: `  terrella mutate ./register
  terrella mutate ./... --run '^TestRegister$' --runs 500
  terrella mutate ./register --weaken sync,dirsync,'point:ack before sync'`,
		RunE: func(cmd *cobra.Command, args []string) error {
			m.out = cmd.OutOrStdout()
			return m.run(args)
		},
	}
	f := cmd.Flags()
	f.StringVar(&m.pattern, "run", "", "run only the tests that match this `regexp`, like go test -run")
	f.Uint64Var(&m.runs, "runs", 200, "run `N` worlds of each test for each promise")
	f.StringSliceVar(&m.only, "weaken", nil,
		"break only these `promises`, separated by commas (default: all, including marked points)")
	console.WithJSON(cmd, &m.result)
	return cmd
}

// Promises are the names of what -sim.mutate can break, besides marked points.
var Promises = []string{"sync", "dirsync", "rename", "partition", "clock"}

const markedPoint = "point:"

// A mutation holds the flags of the verb.
type mutation struct {
	out     io.Writer
	pattern string
	tests   *gotest.Pattern
	runs    uint64
	only    []string
	count   console.Count
	result  struct {
		console.Reply
		Packages []*mutated `json:"packages,omitempty"`
	}
}

func (m *mutation) run(packages []string) error {
	if m.runs < 1 {
		return console.Usage("--runs is %d; want at least 1", m.runs)
	}
	for _, name := range m.only {
		if !slices.Contains(Promises, name) && !(strings.HasPrefix(name, markedPoint) && name != markedPoint) {
			return console.Usage("--weaken: %q is no promise; there are %s and %sNAME", name, strings.Join(Promises, ", "), markedPoint)
		}
	}
	var err error
	if m.tests, err = build.ParseRun(m.pattern); err != nil {
		return err
	}
	dir, err := build.Temporary("mutate")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	ctx, stop := console.Interrupted()
	defer stop()
	found, err := build.All(ctx, packages, m.tests.Match, build.Options{}, dir)
	if err != nil {
		return err
	}
	if len(found) > 0 {
		build.NoteLeftOut(packages, found, "uses package sim")
	}
	m.count.What = "%d of %d promises tried"
	m.count.Of.Add(int64(len(found))) // no promise is broken at first
	defer console.Screen.Watch(m.count.Status)()
	tested, gaps := 0, false
	for i, p := range found {
		res, err := m.one(ctx, p)
		if ctx.Err() != nil {
			return m.interrupted(ctx, res, found[i:])
		}
		if err != nil {
			return err
		}
		if res == nil {
			console.Screen.Note(p.Path + " is left out: its tests were skipped, have planted bugs, or have no worlds")
			continue
		}
		tested++
		m.result.Packages = append(m.result.Packages, res)
		gaps = gaps || res.Broken != "" || slices.ContainsFunc(res.Promises, func(r mutatedRow) bool { return r.Gap })
		if err := res.write(m.out); err != nil {
			return console.OutputError(err)
		}
	}
	switch {
	case tested == 0:
		return console.Usage("no test was found that runs worlds; name packages, and tests by --run")
	case gaps:
		return &console.ExitError{Code: console.ExitFailed}
	}
	return nil
}

// interrupted prints what is known of the package that a signal has interrupted, which is the first of those
// that are left. It returns the error that ends the verb.
func (m *mutation) interrupted(ctx context.Context, res *mutated, left []*campaign.Package) error {
	done, _ := m.count.Status()
	e := console.Interruption(ctx, done)
	only := m.only
	if res != nil && len(left) == 1 {
		only = nil
		for _, row := range res.Promises {
			if !row.done {
				only = append(only, row.Name)
			}
		}
	}
	if res != nil {
		res.Promises = slices.DeleteFunc(res.Promises, func(r mutatedRow) bool { return !r.done })
		m.result.Packages = append(m.result.Packages, res)
		if err := res.write(m.out); err != nil {
			return console.OutputError(err)
		}
	}
	e.Next = fmt.Sprintf("%s mutate --runs %d", self.Command(), m.runs)
	if m.pattern != "" {
		e.Next += " --run " + shell.Quote(m.pattern)
	}
	if len(only) > 0 {
		e.Next += " --weaken " + shell.Quote(strings.Join(only, ","))
	}
	for _, p := range left {
		e.Next += " " + shell.Quote(build.PatternOf(p))
	}
	return e
}

// one mutates one package. It returns nil if that has no worlds.
func (m *mutation) one(ctx context.Context, p *campaign.Package) (*mutated, error) {
	plain, err := m.weaken(ctx, p, "none")
	if err != nil {
		return nil, err
	}
	if ctx.Err() != nil {
		return nil, nil
	}
	m.count.Done.Add(1)
	res := &mutated{Package: p.Path, pattern: m.pattern}
	ran := slices.DeleteFunc(plain.Ran(), func(r findings.Ran) bool { return r.Seeds == 0 })
	if failures := noticed(plain); len(failures) > 0 {
		res.Broken = failures[0]
		return res, nil
	}
	var untested strings.Builder
	if printUntested(&untested, plain.Untested()) > 0 {
		return nil, console.Environment(fmt.Errorf("not all tests had worlds:\n%s", strings.TrimSpace(untested.String())))
	}
	if len(ran) == 0 {
		return nil, nil
	}
	if untested.Len() > 0 {
		console.Screen.Note(untested.String())
	}
	a, err := build.Ask(ctx, p, ran[0].Test, worker.Request{Source: true})
	if err != nil {
		return nil, err
	}
	names, reached := slices.Clone(Promises), plain.Weakened()
	where := make(map[string]string)
	for _, point := range a.Source.Points {
		names = append(names, point.Name)
		where[point.Name] = point.Where
	}
	if len(m.only) > 0 {
		names = m.only
	}
	m.count.Of.Add(int64(len(names)))
	res.Promises = make([]mutatedRow, len(names))
	var wait sync.WaitGroup
	free := make(chan struct{}, runtime.NumCPU())
	errs := make([]error, len(names))
	for i, name := range names {
		row := &res.Promises[i]
		row.Name, row.Where = name, where[name]
		if strings.HasPrefix(name, markedPoint) && reached[name] == 0 {
			row.Unreached, row.Gap, row.done = true, true, true // to break it would show nothing
			m.count.Done.Add(1)
			continue
		}
		wait.Go(func() {
			free <- struct{}{}
			defer func() { <-free }()
			var c *campaign.Campaign
			if c, errs[i] = m.weaken(ctx, p, name); errs[i] == nil && ctx.Err() == nil {
				row.Times, row.Noticed = c.Weakened()[name], noticed(c)
				row.Gap, row.done = row.Times > 0 && len(row.Noticed) == 0, true
				m.count.Done.Add(1)
			}
		})
	}
	wait.Wait()
	return res, cmp.Or(errs...)
}

// weaken runs worlds in which a promise is broken, those of each test until one fails.
func (m *mutation) weaken(ctx context.Context, p *campaign.Package, promise string) (*campaign.Campaign, error) {
	c, err := campaign.New(campaign.Config{
		Packages: []*campaign.Package{p},
		Wanted:   func(test string, planted bool) bool { return m.tests.Match(test) && !planted },
		Pattern:  m.tests.Within,
		Args:     []string{"-sim.mutate=" + promise},
		First:    true,
		Queue:    &campaign.Local{Limit: m.runs},
	})
	if err == nil {
		err = c.Run(ctx)
	}
	if err != nil {
		return nil, console.Environment(err)
	}
	return c, nil
}

// noticed returns what failed, a line for each test.
func noticed(c *campaign.Campaign) []string {
	var out []string
	for _, b := range c.Found().Buckets() {
		f := b.Smallest[0]
		out = append(out, fmt.Sprintf("%s: %s (seed 0x%x)", f.Test, f.Title(), uint64(f.Seed)))
	}
	return out
}

type mutated struct {
	Package  string       `json:"package"`
	Broken   string       `json:"broken,omitempty"` // a failure without a broken promise
	Promises []mutatedRow `json:"promises,omitempty"`
	pattern  string
}

type mutatedRow struct {
	Name      string   `json:"name"`
	Where     string   `json:"where,omitempty"`
	Times     uint64   `json:"times"`               // how often it was broken
	Unreached bool     `json:"unreached,omitempty"` // a marked point that no test reaches
	Noticed   []string `json:"noticed,omitempty"`   // by which tests, and how
	Gap       bool     `json:"gap"`                 // no property has noticed
	done      bool
}

// write prints the table of a package.
func (r *mutated) write(to io.Writer) error {
	fmt.Fprintln(to, r.Package)
	if r.Broken != "" {
		_, err := fmt.Fprintf(to, "fails without a broken promise: %s\n\n", r.Broken)
		return err
	}
	w := tabwriter.NewWriter(to, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "BROKEN\tTIMES\tNOTICED BY")
	for _, row := range r.Promises {
		times, by := fmt.Sprint(row.Times), strings.Join(row.Noticed, "; ")
		switch {
		case row.Unreached:
			by = "NOT NOTICED: no test reaches it"
		case len(row.Noticed) > 0:
		case row.Times == 0:
			by = "not used by the tests"
		default:
			by = "NOT NOTICED"
		}
		if row.Where != "" {
			by += " (" + filepath.ToSlash(row.Where) + ")"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\n", outside.Line(row.Name), times, outside.Line(by))
	}
	if err := w.Flush(); err != nil {
		return err
	}
	var lines strings.Builder
	for _, row := range r.Promises {
		if row.Gap && !row.Unreached {
			fmt.Fprintf(&lines, "to look into %s: go test %s", outside.Line(row.Name), r.Package)
			if r.pattern != "" {
				fmt.Fprintf(&lines, " -run %s", shell.Quote(r.pattern))
			}
			fmt.Fprintf(&lines, " -sim.mutate=%s\n", shell.Quote(row.Name))
		}
	}
	_, err := fmt.Fprintf(to, "%s\n", lines.String())
	return err
}
