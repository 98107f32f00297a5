package findings

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// caused returns a minimized finding whose window has some sites. Its seed orders it.
func caused(seed plan.Number, property, message, kind string, sites ...string) *Finding {
	f := &Finding{
		Kind: Property, Test: "TestA", Property: property, Message: message, Seed: seed, Schedule: seed,
		Shrunk: true, FaultKinds: []string{kind},
	}
	f.Cause = &plan.Cause{Class: (&faults.Fault{Kind: kind}).Class(), Exact: true}
	for _, key := range sites {
		f.Cause.Sites = append(f.Cause.Sites, faults.Place{Key: key})
	}
	return f
}

func lostAt(seed plan.Number, sites ...string) *Finding {
	f := caused(seed, "all is done", "a job is lost", "kill", sites...)
	f.Wrong = "lost"
	return f
}

func TestWhichFindingsAreOneBug(t *testing.T) {
	inexact := lostAt(2, "b")
	inexact.Cause.Exact = false
	for what, c := range map[string]struct {
		a, b *Finding
		one  bool
	}{
		"two names of one cause": {caused(1, "p", "", "kill", "a"), caused(2, "q", "", "crash", "a", "b"), true},
		"two names, two windows": {caused(1, "p", "", "kill", "a", "b"), caused(2, "q", "", "kill", "b"), false},
		"one error at two sites": {caused(1, "", "log 1 is empty", "kill", "a"),
			caused(2, "", "log 7 is empty", "crash", "b"), true},
		"two errors of one check": {caused(1, "", "log 1 is empty", "kill", "a"),
			caused(2, "", "no such table", "kill", "b"), false},
		"two classes of faults":    {caused(1, "p", "", "kill", "a"), caused(2, "p", "", "pause", "b"), false},
		"two faults in one window": {caused(1, "p", "", "kill", "a"), caused(2, "p", "", "pause", "a"), true},
		"lost in two windows":      {lostAt(1, "a", "poll"), lostAt(2, "b", "poll"), false},
		"lost in one window":       {lostAt(1, "a", "b"), lostAt(2, "b"), true},
		"lost at an unclear place": {lostAt(1, "a"), inexact, true},
	} {
		if Join([]*Finding{c.b, c.a}, nil, nil); (c.a.Key() == c.b.Key()) != c.one || c.a.Joins != "" {
			t.Errorf("%s: the keys are %q and %q", what, c.a.Key().Text, c.b.Key().Text)
		}
	}
}

// Two bugs have one key of their own. Each keeps its bucket and its counts from run to run, and the
// first takes over that of a release which knew no causes.
func TestBugsKeepTheirBuckets(t *testing.T) {
	record := new(Record)
	run := func(id string, found ...*Finding) (keys []string) {
		var counted []Counted
		for _, f := range found {
			counted = append(counted, Counted{f.Key().Text, f.Schedule, 1})
		}
		Join(found, counted, record)
		set := new(Set)
		for i, f := range found {
			if keys = append(keys, f.Key().Text); counted[i].Key != keys[i] {
				t.Errorf("in run %s the failures of %q count for %q", id, keys[i], counted[i].Key)
			}
			set.Add(f)
		}
		record.Update(Run{ID: id, Found: set})
		return keys
	}
	old := lostAt(9)
	old.Cause, old.Wrong = nil, ""
	released := run("1", old)
	first := run("2", lostAt(10, "a"), lostAt(11, "b"))
	second := run("3", lostAt(13, "a"), lostAt(12, "b"))
	if first[0] != released[0] || first[0] == first[1] || !slices.Equal(first, second) {
		t.Errorf("the keys are\n%q\n%q\n%q", released, first, second)
	}
	if alone := run("4", lostAt(14, "b")); alone[0] != first[1] {
		t.Errorf("alone, the second bug has the key %q; want %q", alone[0], first[1])
	}
}
