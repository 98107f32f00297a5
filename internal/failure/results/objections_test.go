package results

import (
	"testing"
	"time"
)

// reasonOf returns the first objection to some worlds, each of which edit fills in.
func reasonOf(worlds int, edit func(world int, o *Outcome)) Reason {
	var e Evidence
	for i := range worlds {
		o := new(Outcome)
		edit(i, o)
		e.Add(o)
	}
	if objections := e.Objections(); objections != nil {
		return objections[0].Reason
	}
	return ""
}

func TestFewUndecidedWorldsPass(t *testing.T) {
	for undecided, want := range map[int]Reason{0: "", 1: "", 2: TooManyUndecided, 32: TooManyUndecided} {
		got := reasonOf(32, func(world int, o *Outcome) {
			if world < undecided {
				o.Undecided = "Unknown"
			}
		})
		if got != want {
			t.Errorf("%d undecided worlds of 32 give %q; want %q", undecided, got, want)
		}
	}
}

func TestFaultsExplainAFewFailedTries(t *testing.T) {
	for _, c := range []struct {
		worlds, tries int // in each world
		hasFaults     bool
		want          Reason
	}{
		{1, 9, false, ""}, {1, 10, false, NeverSucceeded},
		{1, 99, true, ""}, {1, 100, true, NeverSucceeded},
		{9, 1, true, ""}, {10, 1, true, NeverSucceeded},
	} {
		got := reasonOf(c.worlds, func(_ int, o *Outcome) {
			o.Kinds = Actions{{Name: "write", Error: "no leader", Times: c.tries}}
			if c.hasFaults {
				o.Faults = map[string]int{"crash": 1}
			}
		})
		if got != c.want {
			t.Errorf("%+v gives %q", c, got)
		}
	}
}

func TestServiceThatNeverServes(t *testing.T) {
	for name, c := range map[string]struct {
		usually, once Service
		want          Reason
	}{
		"it is always stuck":    {Service{Stuck: true}, Service{Stuck: true}, StackNotUp},
		"it is up in one world": {Service{Stuck: true}, Service{}, ""},
		"a server exits at once": {Service{Exited: true, Closed: []int{80}},
			Service{Exited: true, Closed: []int{80}}, StackNotUp},
		"a job exits":              {Service{Exited: true}, Service{Exited: true}, ""},
		"a second port stays shut": {Service{Closed: []int{9090}}, Service{Closed: []int{9090}}, ""},
	} {
		got := reasonOf(3, func(world int, o *Outcome) {
			s := c.usually
			if world == 1 {
				s = c.once
			}
			s.Name, s.Composed = "api", true
			o.Services = []Service{s}
		})
		if got != c.want {
			t.Errorf("%s: the reason is %q; want %q", name, got, c.want)
		}
	}
}

func TestHardHistoriesCountAsWork(t *testing.T) {
	unchecked, ordinary, hard := Outcome{}, Outcome{CheckerSteps: 10_000}, Outcome{CheckerSteps: 50_000_000}
	if ordinary.Cost() != unchecked.Cost() {
		t.Errorf("an ordinary history costs %v; want %v", ordinary.Cost(), unchecked.Cost())
	}
	if hard.Cost() < time.Second || hard.Size() < 1_000_000 {
		t.Errorf("a hard history costs only %v, and has the size %d", hard.Cost(), hard.Size())
	}
}
