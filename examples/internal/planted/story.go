package planted

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/follow"
	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Story is what the report of a bug has to tell about a value.
type Story struct {
	// Test is the name of the test. Env is the variable, as NAME=1, that plants the bug, if it needs one.
	Test, Env string
	// Binary is the test binary that has the test. Empty means this one.
	Binary string
	// Value is a pattern. Its first match in the failure's message is the value that has to be followed.
	Value string
	// Finding is what has happened to the value, such as "lost". If it is empty, the value need not be followed, and the
	// story has to show a request of the hop as repeated.
	Finding follow.Finding
	// Hop is a pattern for a step that is marked as wrong: "edge → leader", or "server → disk" for a write.
	Hop string
}

// stories is how many failures are looked at. PLANTED_STORIES asks for more.
var stories = setting("PLANTED_STORIES", 1)

// mostOthers is how many failures may name no such value.
const mostOthers = 20

// Tells finds a failure of a test, minimizes it for a moment, and checks its story.
func Tells(t *testing.T, s Story) {
	t.Helper()
	p := pair{binary: s.Binary, test: s.Test, env: s.Env}
	for n, other, from := 0, 0, uint64(0); n < stories; {
		failed, err := p.run(t.Context(), s.Env, worker.Run{First: from, Stride: 1, Count: seeds})
		if err != nil || failed == nil || other == mostOthers {
			t.Fatalf("%s finds no failure that names %s: %v", s.Test, s.Value, err)
		}
		if from = failed.Number + 1; !regexp.MustCompile(s.Value).MatchString(failed.Failure.Title()) {
			other++ // the bug has another symptom here
			continue
		}
		n++
		run, err := s.record(t.Context(), t.TempDir(), uint64(failed.Seed))
		if err != nil {
			t.Fatal(err)
		}
		told := story.Kept(run)
		if err := s.check(told); err != nil {
			t.Errorf("seed %#x: %v:\n%s\n%s", uint64(failed.Seed), err, told.Headline, told.Timeline())
		} else if told.Followed != nil {
			t.Logf("seed %#x: %s", uint64(failed.Seed), told.Followed.Summary)
		}
	}
}

// record minimizes the failure of a seed, and returns its run.
func (s *Story) record(ctx context.Context, dir string, seed uint64) (*trace.Run, error) {
	keep := &worker.Keep{Case: *worker.SeedCase(seed), Dir: dir, Work: time.Second, Brief: true}
	a, err := program(s.Binary, s.Env).Ask(ctx, s.Test, worker.Request{Keep: keep}, nil)
	if err != nil {
		return nil, err
	}
	if a.Kept.File == "" {
		return nil, fmt.Errorf("the failure of %s at seed %#x was not kept: %+v", s.Test, seed, *a.Kept)
	}
	replay := &worker.Replay{File: filepath.Join(dir, a.Kept.File), Trace: filepath.Join(dir, "story.trace")}
	if _, err := program(s.Binary, s.Env).Ask(ctx, s.Test, worker.Request{Replay: replay}, nil); err != nil {
		return nil, err
	}
	f, err := os.Open(replay.Trace)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return trace.ReadRun(f)
}

func (s *Story) check(told *story.Story) error {
	trail, value := told.Followed, regexp.MustCompile(s.Value).FindString(told.Headline)
	hop := regexp.MustCompile("^(?:" + s.Hop + ")$")
	repeats := func(e story.Event) bool {
		return e.Note != "" && strings.Contains(e.Text, value) && hop.MatchString(e.Node+" → "+e.Peer)
	}
	wrong := func(step follow.Step) bool {
		if step.Kind == follow.File {
			step.To = "disk"
		}
		return step.Wrong && hop.MatchString(step.From+" → "+step.To)
	}
	switch {
	case s.Finding == "" && !slices.ContainsFunc(told.Events, repeats):
		return fmt.Errorf("the story shows no repeat of %q on the hop %s", value, s.Hop)
	case s.Finding == "":
	case trail == nil || trail.Value != value:
		return fmt.Errorf("the story is not about %q", value)
	case trail.Finding != s.Finding:
		return fmt.Errorf("the finding is %q; want %q", trail.Finding, s.Finding)
	case !slices.ContainsFunc(trail.Steps, wrong):
		return fmt.Errorf("the story does not mark the hop %s", s.Hop)
	}
	return nil
}
