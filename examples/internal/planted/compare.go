package planted

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// Compare shows that a test can tell a program from its form with a bug. It runs one world of the
// test on both forms. The world must fail with the variable env, given as NAME=1, and pass without.
//
// A search finds that world. For a rare bug, keep its minimized plan:
//
//	PLANTED_KEEP=1 go test -run TestFix
//
// The plan goes to testdata/sim/TEST/NAME=1.json. The test replays that file before its own worlds,
// so it notices the bug at once. Another Go release or an edit can make the plan miss the bug.
// Compare then searches again, so no result depends on the file.
func Compare(t *testing.T, test, env string) {
	t.Helper()
	p := pair{test: test, env: env, seeds: seeds, dir: filepath.Join("testdata", "sim"), log: t.Logf}
	if os.Getenv("PLANTED_KEEP") != "" {
		if err := p.keep(t.Context(), t.TempDir()); err != nil {
			t.Fatal(err)
		}
	}
	if err := p.compare(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// CompareIn is [Compare] for a test of another test binary. It keeps no plan.
func CompareIn(t *testing.T, binary, test, env string) {
	t.Helper()
	p := pair{binary: binary, test: test, env: env, seeds: seeds, dir: t.TempDir(), log: t.Logf}
	if err := p.compare(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// Worlds returns how many worlds a slow test runs: 32, or 8 with -short. It is for tests that
// notice their bug in either case, because the bug is frequent or because a plan of it is kept.
func Worlds() int {
	if testing.Short() {
		return 8
	}
	return 32
}

// A pair is a test with and without a bug.
type pair struct {
	binary    string // that has the test; "" is this one
	test, env string
	seeds     uint64 // that a search may take
	dir       string // of kept failures
	log       func(format string, args ...any)
}

func (p *pair) file() string {
	return filepath.Join(p.dir, filepath.FromSlash(outside.TestFolder(p.test)), p.env+".json")
}

func (p *pair) compare(ctx context.Context) error {
	world, err := p.kept(ctx)
	if err == nil && world == nil {
		world, err = p.search(ctx)
	}
	if err != nil {
		return err
	}
	failed, err := p.run(ctx, "", worker.Run{Cases: []plan.Plan{*world}})
	if failed != nil {
		return fmt.Errorf("%s fails without %s too, at seed %#x: %s",
			p.test, p.env, uint64(world.Seed), failed.Failure.Title())
	}
	return err
}

// kept returns the plan that was kept, or nil if there is none or if it misses the bug.
func (p *pair) kept(ctx context.Context) (*plan.Plan, error) {
	f, err := migrate.ReadFailure(p.file())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	failed, err := p.run(ctx, p.env, worker.Run{Cases: []plan.Plan{f.Plan}})
	if err != nil {
		return nil, err
	}
	if failed == nil {
		p.log("%s misses the bug; PLANTED_KEEP=1 writes it again", p.file())
		return nil, nil
	}
	p.log("%s fails: %s", p.file(), failed.Failure.Title())
	return &f.Plan, nil
}

// search returns the first of the test's worlds that fails with the bug.
func (p *pair) search(ctx context.Context) (*plan.Plan, error) {
	failed, err := p.run(ctx, p.env, worker.Run{Stride: 1, Count: p.seeds})
	if err != nil {
		return nil, err
	}
	if failed == nil {
		return nil, fmt.Errorf("%s passes %d worlds with %s: it does not notice the bug", p.test, p.seeds, p.env)
	}
	p.log("world %d of %s fails with %s: %s", failed.Number+1, p.test, p.env, failed.Failure.Title())
	return worker.SeedCase(uint64(failed.Seed)), nil
}

// keep finds the bug, and writes its minimized plan. The file records no failure, so a test that
// passes it tries no variations.
func (p *pair) keep(ctx context.Context, work string) error {
	world, err := p.search(ctx)
	if err != nil {
		return err
	}
	keep := &worker.Keep{Case: *world, Dir: work, Work: 10 * time.Second, Brief: true}
	a, err := program(p.binary, p.env).Ask(ctx, p.test, worker.Request{Keep: keep}, nil)
	if err != nil {
		return err
	}
	if a.Kept.File == "" {
		return fmt.Errorf("the failure of %s at seed %#x was not kept: %+v", p.test, uint64(world.Seed), *a.Kept)
	}
	f, err := migrate.ReadFailure(filepath.Join(work, a.Kept.File))
	if err != nil {
		return err
	}
	return (&plan.File{Schema: f.Schema, Test: f.Test, Story: f.Story, Plan: f.Plan}).WriteFile(p.file())
}

// run runs worlds of the test in a process of their own. It returns the first that fails, or nil.
func (p *pair) run(ctx context.Context, env string, worlds worker.Run) (*worker.Answer, error) {
	w, err := program(p.binary, env).Start(shell.RunPattern(p.test))
	if err != nil {
		return nil, err
	}
	defer w.Kill("it has answered")
	for left := worlds.Count + uint64(len(worlds.Cases)); left > 0; {
		a, ok := w.Receive(ctx, 0)
		switch {
		case !ok:
			w.Wait()
			return nil, fmt.Errorf("%s ended before its worlds had run: %s\n%s", p.test, w.How(), w.Said())
		case a.Hello != nil:
			w.Send(worker.Request{Run: &worlds})
		case a.Refused != "":
			return nil, worker.Refusal(a.Refused)
		case a.Divergence != "":
			return nil, fmt.Errorf("two runs of %s at seed %#x differ: %s", p.test, uint64(a.Seed), a.Divergence)
		case a.Failure == nil:
			left--
		case a.Failure.Machine || a.Failure.Refused():
			return nil, fmt.Errorf("%s fails for another reason than a bug: %s", p.test, a.Failure.Title())
		default:
			return a, nil
		}
	}
	return nil, nil
}

// program returns a test binary, with one more variable unless env is empty. An empty name means this binary.
func program(binary, env string) *worker.Program {
	return &worker.Program{Binary: cmp.Or(binary, os.Args[0]), Env: environment(env)}
}
