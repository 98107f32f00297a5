package cause

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

func TestWindow(t *testing.T) {
	for _, c := range []struct {
		name, kind string
		// calls come at the times 10, 20 and so on. The one with a star is where the fault strikes, at the time struck.
		calls  string
		struck time.Duration
		// The fault does harm from one time until another.
		from, until time.Duration
		want        string
	}{
		{"a plain window", "kill", "read ack *poll store", 31, 20, 39, "ack poll"},
		{"a death in the middle of a call", "crash", "write *sync answer", 25, 25, 30, "sync answer"},
		{"a pause that harms a later call", "pause", "write *sync answer", 25, 25, 30, "answer"},
		{"the opening site is called again", "kill", "read ack compact ack *poll store", 51, 20, 59, "ack compact poll"},
		{"a stop before a harmless call", "stop", "read ack *store sync", 25, 20, 29, "ack store"},
		{"a stop that is harmless at each call", "stop", "read ack *store sync", 25, 21, 29, "stray store"},
		{"a fault that the failure does not need", "kill", "read *ack store", 21, 0, 99, "stray ack"},
	} {
		window := windowOf(c.kind, strings.Fields(c.calls), c.struck)
		run := func(t pool.Task) *pool.Outcome {
			at := t.Faults[0].When.At
			d := &results.Detail{Case: t.Case, Begun: []int{0}, Began: []time.Duration{at}}
			o := &pool.Outcome{Case: t.Case, Detail: func() *results.Detail { return d }}
			o.Window = window
			if t.Window != "" {
				at = 0
			}
			if c.from <= at && at <= c.until {
				o.Failure = &results.Failure{At: time.Hour}
			}
			return o
		}
		if got := causeIn(run, window); got != c.want {
			t.Errorf("%s: the window is %q, want %q", c.name, got, c.want)
		}
	}
}

// With other luck, the fault that waits for the import comes at the ack, where it does harm.
func TestWindowHasNoSiteThatItsFaultHasMissed(t *testing.T) {
	window := windowOf("kill", []string{"import", "*ack", "store"}, 20)
	run := func(t pool.Task) *pool.Outcome {
		d := &results.Detail{Case: t.Case, Begun: []int{0}, Began: []time.Duration{20}}
		o := &pool.Outcome{Case: t.Case, Detail: func() *results.Detail { return d }}
		o.Window = window
		if at := t.Faults[0].When.At; t.Window == "" && (at == 20 || at == 10 && t.Luck != 0) {
			o.Failure = &results.Failure{At: time.Hour}
			o.Hits = []faults.Hit{{Fault: t.Faults[0], Place: window.Struck.Place}}
		}
		return o
	}
	if got := causeIn(run, window); got != "ack" {
		t.Errorf("the window is %q, want only the ack", got)
	}
}

// windowOf returns the sites around a fault, as [TestWindow] writes them.
func windowOf(kind string, calls []string, struck time.Duration) *faults.Window {
	hit := func(at time.Duration, name string) faults.Hit {
		f := faults.Fault{Kind: kind, Groups: [][]string{{"a"}}, When: faults.When{At: at}, For: time.Second}
		name = strings.TrimPrefix(name, "*")
		return faults.Hit{Fault: f, At: at, Place: faults.Place{ID: name, Name: name}}
	}
	star := slices.IndexFunc(calls, func(name string) bool { return name[0] == '*' })
	w := &faults.Window{Struck: hit(struck, calls[star])}
	for i := star; i >= 0; i-- {
		at := hit(time.Duration(10*(i+1)), calls[i])
		if slices.ContainsFunc(w.Earlier, func(h faults.Hit) bool { return h.Place == at.Place }) {
			last := &w.Earlier[len(w.Earlier)-1]
			last.Repeats = append(last.Repeats, at)
		} else {
			w.Earlier = append(w.Earlier, at)
		}
	}
	for i := star + 1; i < len(calls); i++ {
		w.Later = append(w.Later, hit(time.Duration(10*(i+1)), calls[i]))
	}
	return w
}

// causeIn returns the sites at which the fault of a window makes a program fail.
func causeIn(run func(pool.Task) *pool.Outcome, w *faults.Window) string {
	smallest := run(pool.Task{Case: plan.Case{Given: true, Faults: []faults.Fault{w.Struck.Fault}}})
	q := &Inquiry{Smallest: smallest, Do: run, Late: func() bool { return false }}
	cause := q.Cause(func(f *results.Failure) bool { return f != nil }, time.Hour)
	var words []string
	if cause.Stray {
		words = append(words, "stray")
	}
	for _, at := range cause.Sites {
		words = append(words, at.Name)
	}
	return strings.Join(words, " ")
}
