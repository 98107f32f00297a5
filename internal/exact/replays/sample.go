package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/worker"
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
	name := filepath.Join(dir, "result.txt")
	r := &result{Edited: make(map[string]worker.Verdict)}
	save := func() error {
		data, _ := json.Marshal(r)
		return wholefile.Write(name, data)
	}
	if data, err := os.ReadFile(name); err != nil || json.Unmarshal(data, r) != nil {
		if err := s.keep(ctx, b, dir, r); err != nil {
			return nil, err
		}
		if err := save(); err != nil {
			return nil, err
		}
	}
	for _, e := range edits {
		if _, done := r.Edited[e]; done || !edit {
			continue
		}
		if b, err = builds.of(s.dir, true); err != nil {
			return nil, err
		}
		a, err := s.replay(ctx, b.edited(e), r.File, e)
		if err != nil {
			return nil, err
		}
		r.Edited[e] = a.Verdict
		if err := save(); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// keep finds a failure, has it kept in a directory, and replays it.
func (s sample) keep(ctx context.Context, b *build, dir string, r *result) error {
	seed, worlds, err := s.find(ctx, b)
	if err != nil {
		return err
	}
	q := worker.Keep{Case: plan.Plan{Seed: seed}, Dir: dir, Work: s.work, Worlds: worlds, Brief: true}
	a, err := b.Ask(ctx, s.test, worker.Request{Keep: &q}, nil)
	switch {
	case err != nil:
		return err
	case a.Kept.File == "":
		return fmt.Errorf("seed %#x has failed, and no file is kept of it in another process: %+v", seed, a.Kept)
	}
	r.File = filepath.Join(dir, a.Kept.File)
	f, err := plan.ReadFile(r.File)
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

const (
	mostWorlds = 2000            // of a round, until one has to fail
	patience   = 5 * time.Minute // how long a world may take
)

// find runs the worlds of the sample's round until one fails. It returns its seed, and how many it took.
func (s sample) find(ctx context.Context, b *build) (seed plan.Number, worlds int, err error) {
	w, err := b.Start(shell.RunPattern(s.test))
	if err != nil {
		return 0, 0, err
	}
	defer w.Kill("it is over")
	for worlds <= mostWorlds {
		a, ok := w.Receive(ctx, patience)
		switch {
		case ctx.Err() != nil:
			return 0, 0, ctx.Err()
		case !ok:
			w.Wait()
			return 0, 0, errors.New("the process has ended: " + w.How() + "\n" + w.Said())
		case a.Failure != nil:
			return a.Seed, worlds, nil
		}
		// The numbers avoid the one in sixteen whose world is run twice.
		w.Send(worker.Request{Run: &worker.Run{First: uint64(s.round)<<32 + uint64(16*worlds), Stride: 1, Count: 1}})
		worlds++
	}
	return 0, 0, fmt.Errorf("none of %d worlds fails", mostWorlds)
}
