package runner

import (
	"cmp"
	"fmt"
	"iter"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/accept"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/runner/pipeline"
	"github.com/terrella-go/terrella/internal/search/trial"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// serveVerify runs a failure again, as it was and in variations, and then all that go test would run. It
// says what that tells about a fix.
func (s *server) serveVerify(q *worker.Verify) (*worker.Answer, error) {
	file, err := migrate.ReadFailure(q.File)
	if err != nil {
		return nil, err
	}
	f := &options.File{Name: q.File, File: file}
	if err := s.foreign(f); err != nil {
		return nil, err
	}
	c, err := f.Plan.Case()
	if err != nil {
		return nil, err
	}
	s.host.fresh, s.config.Parallel = s.config.Fresh, 1
	s.console.Step("running the world")
	warm := s.host.warm(c)
	var t *trial.Trial
	var v *worker.Verified
	if q.AnyCall || f.Test == s.t.Name() && cmp.Or(f.Call, 1) == s.test.Call {
		t = s.startSaved(pool.Serial(s.host.Run), f)
		if accept.Saved(t.Base, f) || t.Accepted() != "" || s.baseline != nil { // the user asks about this very failure
			s.want(f)
			defer s.host.program.Want(nil)
			t = s.withAllFaults(trial.New(s.worlds(), f, c, false), f)
		}
		v = t.Verify(q.Runs, s.ownWorlds(f, warm))
	} else {
		t, v = trial.VerifyOtherCall(s.worlds(), f, s.ownWorlds(f, warm))
	}
	if v == nil {
		return &worker.Answer{Verdict: worker.Misfit, Report: "sim: " + t.Passing()}, nil
	}
	text := t.DescribeFix(s.t.Name(), v)
	if remaining := s.remaining(); remaining != "" {
		text += "\n" + remaining + "; only this file's own finding counted as a failure."
	}
	if q.Still != "" {
		doubts, err := s.saveFailing(t, f, q.Still, v)
		if err != nil {
			return nil, err
		}
		text += doubts
	}
	a := &worker.Answer{Verified: v, Report: outside.Lines(text)}
	a.Skipped = t.Base.Skipped
	return a, nil
}

// ownWorlds returns what go test runs, apart from one saved failure.
func (s *server) ownWorlds(except *options.File, warm *pool.Outcome) trial.Own {
	if s.config.Planted { // its worlds are meant to fail
		return trial.Own{}
	}
	own, tests := trial.Own{Sweeps: s.options.Sweep > 0}, s.newSearch()
	hasScenarios := tests.useScenarios(warm)
	own.Sweeps = own.Sweeps || hasScenarios
	own.Planned = tests.own.Planned
	own.Worlds = func(yield func(*pool.Outcome) bool) {
		for w := range tests.own.Worlds(tests.pool) {
			tests.count(w)
			if !yield(w.Outcome) {
				return
			}
		}
	}
	own.Branches = func(tasks []pool.Task) iter.Seq[*pool.Outcome] {
		return s.eachShared(tasks, pool.Serial(s.host.Run).Each)
	}
	own.Vacuous = tests.objections
	for _, f := range s.readSaved().files {
		if f.Plan.Hash() != except.Plan.Hash() {
			own.Saved = append(own.Saved, func() *pool.Outcome { return s.startSaved(pool.Serial(s.host.Run), f).Base })
		}
	}
	return own
}

// saveFailing writes a file for each way in which the runs of a verification have failed, and names the
// files in its result. It returns what the user has to know about them.
func (s *server) saveFailing(t *trial.Trial, f *options.File, name string, v *worker.Verified) (doubts string, _ error) {
	for _, o := range t.Failing() {
		still := s.pipeline.Confirm(pipeline.Request{First: o, Rarity: t.RateOfSeeds()})
		doubts += still.Doubts()
		if !still.Confirmation.Repeats {
			doubts += fmt.Sprintf("\nA second run of seed %#x did not fail in the same way.", o.Case.Seed)
			continue
		}
		if v.Still == "" {
			v.Still = name
		} else {
			name = plan.FreeName(f.Name, "still")
			v.Others = append(v.Others, name)
		}
		file := s.pipeline.File(still)
		file.Swept = file.Swept || f.Swept && o.Case.Given
		file.Sleeps = f.Sleeps // a sleep of the failed fix must still count as new
		if err := file.WriteFile(name); err != nil {
			return "", err
		}
	}
	return doubts, nil
}
