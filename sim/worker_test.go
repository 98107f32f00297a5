package sim_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// planted returns the program of planted failures, with more variables in its environment.
func plantedProgram(t *testing.T, env ...string) *worker.Program {
	t.Helper()
	binary, err := plantedBinary()
	if err != nil {
		t.Fatal(err)
	}
	return &worker.Program{Binary: binary, Dir: filepath.Join("testdata", "planted"), Env: append(os.Environ(), env...)}
}

// What came of a replay is told by a value: whether the failure is there, and whether the run is
// the recorded one.
func TestReplayIsAnsweredByAVerdict(t *testing.T) {
	_, name := savedWords(t)
	file := readFile(t, name)
	for _, tt := range []struct {
		name   string
		env    []string
		replay worker.Replay
		want   worker.Verdict
	}{
		{"as it was", nil, worker.Replay{File: name}, worker.Same},
		{"repaired", []string{"WORDS_FIXED=1"}, worker.Replay{File: name}, worker.Passes},
		{"program changed", []string{"WORDS_EDITED=1"}, worker.Replay{File: name}, worker.Changed},
		{"another failure", []string{"WORDS_EDITED=1"},
			worker.Replay{File: edited(t, name, `"property": "`, `"property": "another `)}, worker.Different},
		{"a plan", nil, worker.Replay{Case: &file.Plan, Verify: true}, worker.Same},
	} {
		t.Run(tt.name, func(t *testing.T) {
			a, err := plantedProgram(t, tt.env...).Ask(context.Background(), file.Test, worker.Request{Replay: &tt.replay}, nil)
			if err != nil {
				t.Fatal(err)
			}
			if a.Verdict != tt.want || (a.Failure == nil) != (tt.want == worker.Passes) || a.Report == "" {
				t.Errorf("the verdict is %q; want %q. The failure is %+v, and the report\n%s", a.Verdict, tt.want, a.Failure, a.Report)
			}
			if same := a.Schedule == file.Found.Schedule && a.Events == file.Found.Events; same != (tt.want == worker.Same) {
				t.Errorf("%q, and the hashes are the recorded ones: %t", a.Verdict, same)
			}
		})
	}
	t.Run("two runs differ", func(t *testing.T) {
		q := worker.Request{Replay: &worker.Replay{Case: worker.SeedCase(7), Verify: true}}
		a, err := plantedProgram(t).Ask(context.Background(), "TestNondeterminism", q, nil)
		if err != nil || a.Verdict != worker.Diverges || a.Divergence == "" {
			t.Errorf("%v, %+v", err, a)
		}
	})
	t.Run("trace", func(t *testing.T) {
		q := worker.Replay{File: name, Trace: filepath.Join(t.TempDir(), "run.trace")}
		if _, err := plantedProgram(t).Ask(context.Background(), file.Test, worker.Request{Replay: &q}, nil); err != nil {
			t.Fatal(err)
		}
		f, err := os.Open(q.Trace)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		if run, err := trace.ReadRun(f); err != nil || run.Failed() == nil {
			t.Errorf("%v; want the events of a world that fails", err)
		}
	})
	t.Run("step", func(t *testing.T) {
		q := worker.Request{Replay: &worker.Replay{File: name, Step: file.Found.Step}}
		a, err := plantedProgram(t).Ask(context.Background(), file.Test, q, nil)
		if err != nil || a.Verdict != "" || !strings.Contains(a.Report, "goroutine ") {
			t.Errorf("%v, %+v", err, a)
		}
	})
}

// Why there is no answer is an error.
func TestRequestsThatCannotBeAnswered(t *testing.T) {
	_, name := savedWords(t)
	for _, tt := range []struct{ test, file, want string }{
		{"TestNobody", name, "there is no test TestNobody that runs worlds"},
		{"TestInvariant", name, "is a failure of TestWords, and this test is TestInvariant"},
		{"TestWords", name + "x", "no such file"},
		{"TestPatched", name, "there is no test TestPatched that runs worlds"},
	} {
		a, err := plantedProgram(t).Ask(context.Background(), tt.test, worker.Request{Replay: &worker.Replay{File: tt.file}}, nil)
		if err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s of %s: %v, %+v; want %q", tt.file, tt.test, err, a, tt.want)
		}
	}
}

// A failure is minimized in a worker, which says how far it has come.
func TestKeep(t *testing.T) {
	_, name := savedWords(t)
	file := readFile(t, name)
	dir, steps := t.TempDir(), 0
	q := worker.Request{Keep: &worker.Keep{Case: file.Original.Plan, Dir: dir, Work: 30 * time.Second}}
	a, err := plantedProgram(t).Ask(context.Background(), file.Test, q, func(worker.Progress) { steps++ })
	if err != nil {
		t.Fatal(err)
	}
	k := a.Kept
	if k == nil || !k.Repeats || k.Trouble != "" || k.Report == "" || steps == 0 {
		t.Fatalf("after %d steps: %+v", steps, k)
	}
	small := readFile(t, filepath.Join(dir, k.File))
	if len(*small.Plan.Faults) != len(*file.Plan.Faults) {
		t.Errorf("%d faults are left; want %d", len(*small.Plan.Faults), len(*file.Plan.Faults))
	}
	for _, name := range []string{k.Trace, k.Page} {
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			t.Error(err)
		}
	}
}

// The checks and marked points of the source are listed with their places.
func TestSource(t *testing.T) {
	a, err := plantedProgram(t).Ask(context.Background(), "TestReach", worker.Request{Source: true}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range a.Source.Checks {
		if c.Name == "the impossible" && c.Kind == "Reachable" && strings.Contains(c.Where, "storm_test.go:") {
			return
		}
	}
	t.Errorf("%+v", a.Source)
}
