package search

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

func site(name string) faults.Place { return faults.Place{ID: name, Path: name, Name: name} }

func failing(signature string) *results.Failure {
	return &results.Failure{Property: "p", Signature: []string{signature}}
}

// lostAfter returns a bug whose kill does harm at one site.
func lostAfter(name string) Bug {
	cause := &plan.Cause{Class: "kill", Sites: []faults.Place{site(name)}, Exact: true}
	return Bug{Failure: failing("lost").With(cause)}
}

func TestTriage(t *testing.T) {
	storm := func(signature string) *results.Outcome { return &results.Outcome{Failure: failing(signature)} }
	swept := func(name string) *results.Outcome {
		o := storm("lost")
		o.Sweep = &faults.Sweep{Struck: &faults.Hit{Fault: faults.Fault{Kind: "kill"}, Place: site(name)}}
		return o
	}
	two, often := Known{lostAfter("ack"), lostAfter("commit")}, slices.Repeat(Known{lostAfter("ack")}, 4)
	for name, c := range map[string]struct {
		known Known
		world *results.Outcome
		want  Novelty
		like  int
	}{
		"another message":              {often, storm("duplicated"), NewSymptom, 0},
		"a sweep in a known window":    {two, swept("commit"), Explained, 1},
		"a sweep elsewhere":            {often, swept("rename"), NewSite, 0},
		"a storm after different bugs": {two, storm("lost"), Repetition, 0},
		"a storm after one bug, often": {often, storm("lost"), Frequent, 0},
	} {
		if got, like := c.known.Triage(c.world); got != c.want || like != c.like {
			t.Errorf("%s: novelty %d, like bug %d; want %d and %d", name, got, like, c.want, c.like)
		}
	}
}

func TestSubtractLeavesTheSecondBug(t *testing.T) {
	// Each kill meets the site that its victim is named after, and only one of them is harmless.
	run := pool.Serial(func(t pool.Task) *pool.Outcome {
		o := &pool.Outcome{Case: t.Case, Detail: func() *results.Detail { return &results.Detail{Case: t.Case} }}
		for _, f := range t.Faults {
			if slices.Contains(t.Withheld, f.String()) {
				continue
			}
			o.Hits = append(o.Hits, faults.Hit{Fault: f, Place: site(f.Victims()[0])})
			if f.Victims()[0] != "poll" {
				o.Failure = failing("lost")
			}
		}
		return o
	})
	killsAt := func(sites ...string) *pool.Outcome {
		var task pool.Task
		for _, name := range sites {
			task.Faults = append(task.Faults, faults.Fault{Kind: "kill", Groups: [][]string{{name}}})
		}
		return run(task)
	}
	known := Known{lostAfter("ack")}
	if explains, _ := known.Judge(run, killsAt("poll", "ack")); explains != 0 {
		t.Error("the known bug does not explain a world that has no other")
	}
	explains, rest := known.Judge(run, killsAt("ack", "commit"))
	if explains >= 0 || len(rest.Case.Faults) != 1 || rest.Case.Faults[0].Victims()[0] != "commit" {
		t.Errorf("a world with a second bug is explained by %d, and leaves %+v", explains, rest)
	}
}
