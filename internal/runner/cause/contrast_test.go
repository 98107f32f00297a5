package cause

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/mutants"
	"github.com/terrella-go/terrella/internal/runner/pool"
	"github.com/terrella-go/terrella/internal/runner/report"
	"github.com/terrella-go/terrella/internal/runner/watched"
	"github.com/terrella-go/terrella/internal/trace/story"
	"github.com/terrella-go/terrella/internal/worker"
)

// watchedText is a program in which a torn log is given up, or not.
const watchedText = `package store

func open(torn bool) {
	check()
	if torn {
		// a comment
		giveUp()
	}
	retry()
}
`

// watchText returns a comparison of worlds of a program with these lines.
func watchText(t *testing.T, text string) *comparison {
	t.Helper()
	name := filepath.Join(t.TempDir(), "log.go")
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	e := &comparison{program: new(watched.Program)}
	if _, _, err := e.program.Add(name, []byte(text), true); err != nil {
		t.Fatal(err)
	}
	e.points = make([]place, len(e.program.Points))
	for i := range e.points {
		e.points[i].point = i
	}
	return e
}

// seen returns what a world reports that came to some lines.
func (e *comparison) seen(lines ...int) []byte {
	out := make([]byte, len(e.program.Points))
	for i, p := range e.program.Points {
		for _, line := range lines {
			if p.Line == line && !p.If {
				out[i]++
			}
		}
	}
	return out
}

// The place that all failing worlds come to, and no passing one, is first. What both come to is not named.
func TestContrast(t *testing.T) {
	e := watchText(t, watchedText)
	for range 4 {
		e.count(e.seen(4, 5, 7, 9), &e.fails, func(p *place) *int { return &p.fails })
		e.count(e.seen(4, 9), &e.passes, func(p *place) *int { return &p.passes })
		e.count(e.seen(4), &e.passes, func(p *place) *int { return &p.passes })
	}
	e.rank()
	parts := e.parts()
	if len(parts) != 1 {
		t.Fatalf("%d places; want 1", len(parts))
	}
	want := "log.go:7: if torn { … giveUp()    in 4 of 4 runs that fail, and 0 of 8 that pass"
	if got := report.Line((*story.Line)(&parts[0])); !strings.HasSuffix(got, want) {
		t.Errorf("it says %s", got)
	}
	parts[0].Mended = "without this statement"
	want = "log.go:7: if torn { … giveUp()    the test would pass without this statement"
	if got := report.Line((*story.Line)(&parts[0])); !strings.HasSuffix(got, want) {
		t.Errorf("it says %s", got)
	}
}

// What is tried is what the failing worlds came to. A condition that always comes out the same is a setting.
func TestMutantsWorthATry(t *testing.T) {
	e := watchText(t, watchedText)
	tried := func() string {
		var s []string
		for _, m := range e.mutants() {
			where, _ := e.program.Quote(m.place.point)
			s = append(s, where[strings.LastIndexByte(where, ':')+1:]+" "+changes[m.Change])
		}
		return strings.Join(s, "\n")
	}
	condition := e.seen()
	for i, p := range e.program.Points {
		if p.If {
			condition[i+1]++ // it is true
		}
	}
	e.count(condition, &e.fails, func(p *place) *int { return &p.fails })
	if got := tried(); got != "" {
		t.Errorf("a condition that is always true is tried: %s", got)
	}
	for i, p := range e.program.Points {
		if p.If {
			e.points[i].passes++ // in another world it is false
		}
	}
	if got := tried(); got != "5 "+changes[mutants.Never] {
		t.Errorf("tried is %s", got)
	}
	e.count(e.seen(7), &e.fails, func(p *place) *int { return &p.fails })
	if got := tried(); !strings.Contains(got, "7 "+changes[mutants.Skip]) || strings.Contains(got, "9 ") {
		t.Errorf("tried is %s", got)
	}
}

func TestHarm(t *testing.T) {
	e := &comparison{program: &watched.Program{Program: mutants.Program{Points: []mutants.Point{{}, {}, {}, {Test: true}}}}}
	seen := func(s string) *pool.Outcome { return &pool.Outcome{Outcome: worker.Outcome{Seen: []byte(s)}} }
	for _, test := range []struct {
		mutant, program string
		want            int
	}{
		{"\x01\x02\x03", "\x01\x03\x02", 0},
		{"\x00\x01", "\x01\x01", 4},
		{"\x01\x01", "\x00\x01", 1},
		{"\x04\x14", "\x0a\x08", 2},
		{"\x01\x01\x01\x00", "\x01\x01\x01\x01", 16}, // the test sees it
	} {
		if got := e.harm(seen(test.mutant), seen(test.program), mendTest); got != test.want {
			t.Errorf("%q in place of %q does harm of %d, want %d", test.mutant, test.program, got, test.want)
		}
	}
}

// A mutant that ends its process costs the start of another. So a program that most mutants end is
// soon left alone.
func TestDeadMutants(t *testing.T) {
	var runs atomic.Int32
	e := &comparison{inquiry: &Inquiry{Late: func() bool { return false }}, program: new(watched.Program)}
	e.Add(func(_ context.Context, t pool.Task) *pool.Outcome {
		runs.Add(1)
		return pool.Dead(t, "it has called os.Exit")
	})
	list := make([]*mending, 1000)
	for i := range list {
		list[i] = new(mending)
	}
	kept, left := e.try(list, new(pool.Outcome), int64(time.Second), mendsAll)
	if len(kept) > 0 || left >= 0 || runs.Load() > 20 {
		t.Errorf("%d mutants were kept, %v is left, and %d processes have ended", len(kept), time.Duration(left), runs.Load())
	}
}

func mendsAll(_ *mending, o *pool.Outcome) bool { return o.Failure == nil }
