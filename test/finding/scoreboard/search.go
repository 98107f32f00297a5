package scoreboard

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	sources "github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/sweep"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/test/measure"
)

const testdata = "test/finding/scoreboard/testdata"

// A search runs the worlds of one test on one release, in the order of their numbers. Its file has a line for each.
// So bugs share the worlds of a release, and a search can go on later.
type search struct {
	dir           string
	system        *system
	version, test string
	sweep         int // steps of sweeps for each seed, or -1 for the default
}

func (s search) mix() sweep.Mix {
	if s.sweep < 0 {
		return sweep.StormsFirst
	}
	return sweep.Fixed(uint64(s.sweep))
}

func (s search) module() string { return filepath.Join(s.dir, s.system.name+"-"+s.version) }

func (s search) file() string {
	return filepath.Join(s.module(), fmt.Sprintf("%s-%d.jsonl", s.test, s.sweep))
}

// command returns what shows a world.
func (s search) command(w world) string {
	command := fmt.Sprintf("cd %s && ./%s -test.run='^%s$' -sim.seed=%#x -sim.shrinktime=0",
		s.module(), measure.ModuleBinary, s.test, uint64(w.Seed))
	if w.Faults != nil {
		command += " -sim.sweep=2 -sim.keepgoing # " + strings.Join(w.Faults, "; ")
	}
	return command
}

// run returns the fewest worlds that are enough. It runs those that its file lacks.
func (s search) run(ctx context.Context, enough func(worlds) bool) (worlds, error) {
	runner := &measure.Worker{Test: s.test}
	defer runner.Stop()
	sweeps := &sweep.Series{Key: prng.Worlds(0, s.test).Name("sweep")}
	next := func(earlier []world) (w world, err error) {
		if runner.Program == nil {
			if runner.Program, err = s.build(); err != nil {
				return w, err
			}
		}
		if w, err = runWorld(ctx, runner, uint64(len(earlier))); err != nil {
			return w, err
		}
		for n := range s.mix().After(uint64(len(earlier))) {
			if err := w.addStep(ctx, runner, sweeps, n); err != nil {
				return w, err
			}
		}
		all := append(slices.Clip(worlds(earlier)), w)
		if len(all) == 20 && !slices.ContainsFunc(all, worked) {
			return w, fmt.Errorf("the first 20 worlds fail before any operation succeeds: %s\n%s", w.title(), s.command(w))
		}
		if all.cpu()/time.Minute > worlds(earlier).cpu()/time.Minute {
			fmt.Fprintf(os.Stderr, "%s %s %s: %v so far\n", s.system.name, s.version, s.test, all)
		}
		return w, nil
	}
	return measure.Series(s.file(), func(all []world) bool { return enough(all) }, next)
}

func worked(w world) bool {
	return w.Answered > 0 || w.Message == "" || slices.ContainsFunc(w.Swept, worked)
}

// built has the test binaries that this process has built, by the directories of their modules.
var built = make(map[string]*worker.Program)

// build builds the system's tests in a module that requires the release of the search.
func (s search) build() (_ *worker.Program, err error) {
	dir := s.module()
	if built[dir] != nil {
		return built[dir], nil
	}
	sources, _ := filepath.Glob(filepath.Join(testdata, s.system.name, "*.go"))
	if len(sources) == 0 {
		return nil, fmt.Errorf("%s/%s has no tests; run the command from the module's root", testdata, s.system.name)
	}
	m := measure.Module{Requires: s.system.requires(s.version)}
	if err := m.Add(sources...); err != nil {
		return nil, err
	}
	fmt.Fprintf(os.Stderr, "building %s %s\n", s.system.name, s.version)
	built[dir], err = m.Build(dir)
	return built[dir], err
}

// runWorld runs the world with a number. One that ends its process has failed, and the search goes on.
func runWorld(ctx context.Context, runner *measure.Worker, number uint64) (w world, _ error) {
	q := &worker.Run{First: number, Count: 1, Mixed: true, Options: worker.Options{Brief: true}}
	err := runner.Ask(ctx, q, func(o *results.Outcome) {
		w = worldOf(o)
		w.CPU = runner.CPU()
	})
	if crash := new(measure.Crash); errors.As(err, &crash) {
		seeds := sources.Seeds{Key: prng.Worlds(0, runner.Test), Mixed: q.Mixed}
		return world{Seed: plan.Number(seeds.Case(number).Seed), Property: endsProcess, Message: crash.Text}, nil
	}
	return w, err
}

// addStep runs a step of a test's sweeps, as a campaign does after a seed.
func (w *world) addStep(ctx context.Context, runner *measure.Worker, sweeps *sweep.Series, n uint64) (err error) {
	run := func(t pool.Task) (out *pool.Outcome) {
		t.Brief = true
		err = runner.Ask(ctx, &worker.Run{Case: &t.Case, Options: t.Options}, func(o *results.Outcome) {
			out = &pool.Outcome{Case: t.Case, Outcome: *o}
			w.CPU += runner.CPU()
		})
		if crash := new(measure.Crash); errors.As(err, &crash) {
			out, err = &pool.Outcome{Case: t.Case}, nil
			out.Seed, out.Failure = plan.Number(t.Seed), &results.Failure{Property: endsProcess, Message: crash.Text}
		}
		return out
	}
	for _, one := range sweeps.Step(n, pool.Serial(run)) {
		swept := worldOf(&one.Outcome)
		swept.Faults = append([]string{}, faults.Texts(one.Case.Faults)...)
		w.Swept = append(w.Swept, swept)
	}
	return err
}

const endsProcess = "the world ends its process"
