package main

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/test/measure"
)

// A sample is one failure of a program. Each round has seeds of its own.
type sample struct {
	program
	round int
	work  time.Duration
}

// A result is what came of a sample.
type result struct {
	File      string
	Faults    int
	Minimized bool
	Same      bool                      // the replay has the hashes of the file
	Edited    map[string]worker.Verdict // by the edit
}

func (r *result) String() string {
	text := fmt.Sprintf("%3d faults, %s", r.Faults, map[bool]string{true: "same hashes", false: "ANOTHER RUN"}[r.Same])
	for _, e := range edits {
		if v, ok := r.Edited[e]; ok && !v.Fails() {
			text += fmt.Sprintf("; after %q: %s", e, strings.ToUpper(string(v)))
		}
	}
	return text
}

// measure returns the result of a sample. It does only what no earlier run has done.
func (s sample) measure(ctx context.Context, builds *builds, edit bool) (*result, error) {
	b, err := builds.of(s.dir, false)
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(builds.dir, b.hash, filepath.FromSlash(s.test), fmt.Sprint(s.round, "-", s.work))
	r, err := measure.Once(filepath.Join(dir, "result.txt"), func() (result, error) {
		r := result{Edited: make(map[string]worker.Verdict)}
		err := s.keep(ctx, b, dir, &r)
		return r, err
	})
	if err != nil {
		return nil, err
	}
	for _, e := range edits {
		if _, done := r.Edited[e]; done || !edit {
			continue
		}
		r.Edited[e], err = measure.Once(filepath.Join(dir, e+".verdict"), func() (worker.Verdict, error) {
			b, err := builds.of(s.dir, true)
			if err != nil {
				return "", err
			}
			a, err := s.replay(ctx, b.edited(e), r.File, e)
			if err != nil {
				return "", err
			}
			return a.Verdict, nil
		})
		if err != nil {
			return nil, err
		}
	}
	return &r, nil
}

// keep finds a failure, has it kept in a directory, and replays it.
func (s sample) keep(ctx context.Context, b *build, dir string, r *result) error {
	first, err := s.find(ctx, b)
	if err != nil {
		return err
	}
	q := worker.Keep{Case: plan.Plan{Seed: first.Seed}, Dir: dir, Work: s.work, Worlds: first.After, Brief: true}
	a, err := b.Ask(ctx, s.test, worker.Request{Keep: &q}, nil)
	switch {
	case err != nil:
		return err
	case a.Kept.File == "":
		return fmt.Errorf("seed %#x has failed, and no file is kept of it in another process: %+v",
			first.Seed, a.Kept)
	}
	r.File = filepath.Join(dir, a.Kept.File)
	f, err := migrate.ReadFailure(r.File)
	if err != nil {
		return err
	}
	if a, err = s.replay(ctx, &b.Program, r.File, "replay"); err != nil {
		return err
	}
	// A file without faults would have them drawn again, which shows nothing about plans.
	if f.Plan.Faults != nil {
		r.Faults = len(*f.Plan.Faults)
		r.Same = a.Verdict == worker.Same && a.Schedule == f.Found.Schedule && a.Events == f.Found.Events
	}
	r.Minimized = f.Shrunk != nil
	return nil
}

// replay replays a file in a new process, and leaves the report beside it.
func (s sample) replay(ctx context.Context, p *worker.Program, file, report string) (*worker.Answer, error) {
	a, err := p.Ask(ctx, s.test, worker.Request{Replay: &worker.Replay{File: file, Brief: true}}, nil)
	if err != nil {
		return nil, err
	}
	return a, wholefile.Write(filepath.Join(filepath.Dir(file), report+".txt"), []byte(a.Report))
}

// maxWorlds is how many worlds a round may take until one fails.
const maxWorlds = 2000

// find runs the worlds of the sample's round until one fails.
func (s sample) find(ctx context.Context, b *build) (measure.Failure, error) {
	w := &measure.Worker{Program: &b.Program, Test: s.test}
	defer w.Stop()
	// The numbers avoid the one in sixteen whose world is run twice.
	seeds := measure.Seeds{First: uint64(s.round) << 32, Stride: 16, Count: maxWorlds}
	first, err := w.FirstFailure(ctx, seeds, func(o *results.Outcome) bool { return o.Failure != nil })
	if err == nil && first.After == 0 {
		err = fmt.Errorf("none of %d worlds fails", maxWorlds)
	}
	return first, err
}
