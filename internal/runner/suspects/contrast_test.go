package suspects

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/explain/story"
	"github.com/terrella-go/terrella/internal/mutants"
	"github.com/terrella-go/terrella/internal/results"
	"github.com/terrella-go/terrella/internal/runner/cause"
	"github.com/terrella-go/terrella/internal/runner/report"
	"github.com/terrella-go/terrella/internal/runner/watched"
	"github.com/terrella-go/terrella/internal/search/pool"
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

func giveUp() {
	forget()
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
	return e
}

// world returns a world that came to the statements in some lines.
func (e *comparison) world(lines ...int) *pool.Outcome {
	o := &pool.Outcome{Outcome: results.Outcome{Seen: make([]byte, len(e.program.Points)), Failure: new(results.Failure)}}
	for _, line := range lines {
		for i, p := range e.program.Points {
			if p.Line == line && !p.If && !e.program.Points[i-1].If {
				o.Seen[i]++
			}
		}
	}
	return o
}

// said returns the suspects as a report has them.
func (e *comparison) said() (text string) {
	e.count()
	for _, p := range e.suspects() {
		_, line, _ := strings.Cut(report.Line((*story.Line)(&p)), "log.go:")
		text += line + "\n"
	}
	return text
}

// That only failing worlds take a branch proves nothing. A line is named once a mutant of it makes them pass.
func TestSuspectsNeedProof(t *testing.T) {
	e := watchText(t, watchedText)
	for range 4 {
		e.failing = append(e.failing, e.world(4, 5, 7, 13, 9))
		e.near = append(e.near, e.world(4, 5, 9), e.world(4))
	}
	if got := e.said(); got != "" {
		t.Errorf("without a mutant it says %s", got)
	}
	e.mended = []*mending{{Mutant: mutants.Mutant{Change: mutants.Skip}, place: &e.points[slices.Index(e.world(7).Seen, 1)]}}
	want := "7: if torn { … giveUp()    the test would pass without this statement\n"
	if got := e.said(); got != want {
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
	condition := e.world()
	for i, p := range e.program.Points {
		if p.If {
			condition.Seen[i+1]++ // it is true
		}
	}
	e.failing = append(e.failing, condition)
	e.count()
	if got := tried(); got != "" {
		t.Errorf("a condition that is always true is tried: %s", got)
	}
	for i, p := range e.program.Points {
		if p.If {
			e.points[i].near++ // in another world it is false
		}
	}
	if got := tried(); got != "5 "+changes[mutants.Never] {
		t.Errorf("tried is %s", got)
	}
	e.failing = append(e.failing, e.world(7))
	e.count()
	if got := tried(); !strings.Contains(got, "7 "+changes[mutants.Skip]) || strings.Contains(got, "9 ") {
		t.Errorf("tried is %s", got)
	}
}

func TestHarm(t *testing.T) {
	e := &comparison{program: &watched.Program{Program: mutants.Program{Points: []mutants.Point{{}, {}, {}, {Test: true}}}}}
	seen := func(s string) *pool.Outcome { return &pool.Outcome{Outcome: results.Outcome{Seen: []byte(s)}} }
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
	inquiry := &cause.Inquiry{Late: func() bool { return false }}
	e := &comparison{inquiry: &search{inquiry}, program: new(watched.Program)}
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
