package pipeline

import (
	"cmp"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

var afterRemove = &plan.Cause{Class: "kill", Sites: []faults.Place{{ID: "1", Key: "1", Name: "remove"}}, Exact: true}

// failsAfter returns a world that fails after one fault, and accepts a file.
func failsAfter(kind string, f results.Failure, accepted string) *pool.Outcome {
	o := &pool.Outcome{Detail: func() *results.Detail {
		c := plan.Case{Faults: []faults.Fault{{Kind: kind}}}
		return &results.Detail{Case: c, Begun: []int{0}, Began: []time.Duration{time.Second}}
	}}
	o.Failure, o.Accepted = &f, []results.Accepted{{Name: accepted, File: true}}
	return o
}

// saveWithCause writes the file of a failure whose cause is afterRemove, and returns its name.
func saveWithCause(t *testing.T, f results.Failure) string {
	file := (&results.Outcome{Failure: &f}).File(plan.Plan{})
	file.Test, file.Cause = "TestIt", afterRemove
	name := filepath.Join(t.TempDir(), "accepted.json")
	if err := file.WriteFile(name); err != nil {
		t.Fatal(err)
	}
	return name
}

func isAccepted(first, smallest *pool.Outcome) bool {
	r := Result{Request: Request{First: first}, Reduction: Reduction{outcome: smallest}}
	return new(Pipeline).compareWithAccepted(r, afterRemove).AcceptedBy != ""
}

func TestAcceptedFileCoversNothingThatSpoilsLaterWorlds(t *testing.T) {
	for name, c := range map[string]struct {
		failure  results.Failure
		accepted bool
	}{
		"a failed check":         {results.Failure{Property: "all is done"}, true},
		"a refusal":              {results.Failure{Property: "all is done", Refusal: true}, false},
		"a limit of the machine": {results.Failure{Property: "all is done", Machine: true}, false},
		"a data race":            {results.Failure{Property: pool.DataRace}, false},
	} {
		o := failsAfter("kill", c.failure, saveWithCause(t, c.failure))
		if got := isAccepted(o, o); got != c.accepted {
			t.Errorf("%s is accepted: %v, want %v", name, got, c.accepted)
		}
	}
}

func TestFailureIsNotAcceptedForWhatMinimizingMakesOfIt(t *testing.T) {
	file := saveWithCause(t, results.Failure{Signature: []string{"litter"}})
	world := func(fault, signature string) *pool.Outcome {
		return failsAfter(fault, results.Failure{Signature: strings.Split(signature, "\n")}, file)
	}
	for what, c := range map[string]struct {
		first    *pool.Outcome
		accepted bool
	}{
		"a stronger fault": {world("crash", "litter"), true},
		"another fault":    {world("stall", "litter"), false},
		"a further error":  {world("kill", "litter\nno ledger"), false},
	} {
		if got := isAccepted(c.first, world("kill", "litter")); got != c.accepted {
			t.Errorf("after %s in the first run it is accepted: %v, want %v", what, got, c.accepted)
		}
	}
}

func TestFailureIsComparedWithTheFilesThatMinimizingHasLifted(t *testing.T) {
	failure := results.Failure{Property: "all is done"}
	file := saveWithCause(t, failure)
	first, smallest := failsAfter("kill", failure, file), failsAfter("kill", failure, file)
	smallest.Accepted[0].Lifted = true
	if !isAccepted(first, smallest) {
		t.Error("the failure of the accepted file counts as new")
	}
}

func TestReportNamesOneSimilarFile(t *testing.T) {
	failure := results.Failure{Property: "all is done"}
	o := failsAfter("kill", failure, saveWithCause(t, failure))
	o.Accepted = append(o.Accepted, results.Accepted{Name: saveWithCause(t, failure), File: true})
	elsewhere := &plan.Cause{Class: "kill", Sites: []faults.Place{{ID: "2", Key: "2", Name: "rename"}}}
	at := new(Pipeline).compareWithAccepted(Result{Request: Request{First: o}}, elsewhere)
	if at.AcceptedBy != "" || len(at.notes) != 1 || !strings.Contains(at.notes[0], o.Accepted[0].Name) {
		t.Errorf("it is accepted by %q, with the notes %q; want one note about the first file", at.AcceptedBy, at.notes)
	}
}

func TestFaultThatMinimizingMovesIntoAnotherWindowIsMovedBack(t *testing.T) {
	windows := map[time.Duration]string{time.Second: "letter", time.Minute: "letter", 2 * time.Minute: "payment"}
	run := func(task pool.Task) *pool.Outcome {
		kill := task.Faults[0]
		o := &pool.Outcome{Case: task.Case, Detail: func() *results.Detail {
			return &results.Detail{Case: task.Case, Begun: []int{0}, Began: []time.Duration{kill.When.At}}
		}}
		o.Failure = &results.Failure{Property: "all is done", At: time.Hour}
		if name := windows[kill.When.At]; task.Window != "" {
			hit := faults.Hit{Fault: kill, Place: faults.Place{ID: name, Path: name, Name: name}}
			o.Failure, o.Window = nil, &faults.Window{Struck: hit, Earlier: []faults.Hit{hit}}
		}
		return o
	}
	killAt := func(at time.Duration) plan.Case {
		kill := faults.Fault{Kind: "kill", Groups: [][]string{{"a"}}, When: faults.When{At: at}}
		return plan.Case{Given: true, Faults: []faults.Fault{kill}}
	}
	for at, want := range windows {
		v, r := confirmed(run, killAt(at))
		r.Reduction.outcome = run(pool.Task{Case: killAt(time.Second)})
		letter := v.causeOf(r, r.Smallest())
		o, cause := v.beforeSlip(r, letter)
		if slipped := o != nil; slipped != (want == "payment") || cmp.Or(cause, letter).Sites[0].Name != want {
			t.Errorf("a kill at %v has slipped: %v, from %v; want the cause of a %s", at, slipped, cause, want)
		}
	}
}
