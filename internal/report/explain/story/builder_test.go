package story

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

func TestTwinIsDescribedAsItWasRun(t *testing.T) {
	for want, known := range map[string]Known{
		"The same run passes without the fault at 1.000s.":                        {},
		"The same run passes without the fault at 1.000s, at least until 3.000s.": {StoppedAt: 3 * time.Second},
		// In that schedule, the call that the fault targets is never made.
		"The same run passes in another schedule.": {Rescheduled: true},
	} {
		s := newScript()
		s.at = time.Second
		s.fault("kill a", "a is killed")
		s.Add(trace.LogLine, "a", "giving up")
		known.Passing = newScript().twin().Passing
		if got := Of(s.fail("it is wrong"), known).Twin; !strings.HasPrefix(got, want) {
			t.Errorf("got %q; want %q", got, want)
		}
	}
}

func TestWaitThatTheTwinHasTooIsNotTold(t *testing.T) {
	waitingAt := func(place string) *trace.Code {
		frames := []trace.Frame{{Func: "work", Place: place, Own: true}}
		g := trace.Goroutine{Number: 2, Node: "a", State: "chan receive", Since: time.Second, Frames: frames}
		return &trace.Code{End: time.Minute, Left: []trace.Goroutine{g}}
	}
	for place, shown := range map[string]bool{"work.go:1": false, "work.go:2": true} {
		s := newScript()
		s.fault("pause a", "a is paused")
		s.at = time.Minute
		run, known := s.fail("it is wrong"), newScript().twin()
		run.Code, known.Passing.Code = waitingAt("work.go:1"), waitingAt(place)
		if got := Of(run, known).Stuck; strings.Contains(got, "Nothing waits there") != shown {
			t.Errorf("the twin waits at %s, and the report says %q", place, got)
		}
	}
}

func TestConcurrentOperationsAreNotPutInOrder(t *testing.T) {
	s := newScript()
	write, read := s.Add(trace.Call, "a", "write"), s.Add(trace.Call, "b", "read")
	s.AddCaused(write, trace.Return, "a", "write")
	end := s.AddCaused(read, trace.Return, "b", "read")
	s.Attach(end, trace.AttachedFinding, fmt.Appendf(nil, `{"suspects":[%d,%d]}`, write, read))
	if shown := Of(s.fail("it is wrong"), Known{}); len(shown.Events) != 3 || shown.Contradiction != "" {
		t.Errorf("want both operations, and no sentence on their order:\n%s", shown.Timeline())
	}
}

func TestWideRowKeepsTheColumnThatDiffers(t *testing.T) {
	const wide = "id=7, name=Ann Lee, phone=+3110000, language=en, newsletter=true, city=Oslo"
	const narrow = "id=7, language=en"
	for text, want := range map[string]string{wide: "a row with language=en", narrow: narrow} {
		if got := shortRow(text, []string{"language"}); got != want {
			t.Errorf("%q is shortened to %q; want %q", text, got, want)
		}
	}
}

func TestChangedColumns(t *testing.T) {
	const fresh = "id=1, made=2026-06-15 12:00:00.2+00, used=NULL"
	got := changedColumns(fresh, "id=1, made=2026-06-15 12:00:01.7+00, used=2026-06-15 12:00:03+00")
	if len(got) != 1 || got[0] != "used" {
		t.Errorf("the changed columns are %q; want only used", got)
	}
	if got := changedColumns(fresh, "0 rows"); got != nil {
		t.Errorf("beside no row, the changed columns are %q; want none", got)
	}
}
