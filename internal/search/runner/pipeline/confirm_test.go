package pipeline

import (
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// changedBySurvey is a program that sends other data, and fails in another way, when its call sites are listed.
func changedBySurvey(t pool.Task) *pool.Outcome {
	o := new(fake).Run(t)
	o.Trace = func(trace.Meta) *trace.Run { return &trace.Run{Meta: trace.Meta{Failure: "p"}} }
	o.Sends = []pool.Send{{From: "app", To: "db", Size: 8, Place: "store.go:12"}}
	if t.ListCallSites != nil {
		o.Sweep = new(faults.Sweep)
		o.Schedule++
		o.Sends[0].Size++
		o.Failure.Property = "only in the sweep"
	}
	return o
}

func TestReplayThatRepeatsItselfReplacesTheFirstRun(t *testing.T) {
	found := changedBySurvey(pool.Task{Case: crashes(), Options: worker.Options{ListCallSites: new(worker.Survey)}})
	r := pipelineOf(changedBySurvey).Investigate(Request{First: found, Dir: t.TempDir()})
	if r.Saved.Name == "" || r.Explanation.Story == nil {
		t.Fatalf("the failure has the file %q and the timeline %v; want both", r.Saved.Name, r.Explanation.Story)
	}
	replayed := changedBySurvey(pool.Task{Case: crashes()})
	if file := r.Saved.File; file.Found.Schedule != replayed.Schedule || !file.Swept {
		t.Errorf("the file has the schedule %#x and Swept=%t; want %#x and true",
			file.Found.Schedule, file.Swept, replayed.Schedule)
	}
	for _, want := range []string{"only in the sweep", "app sent 9 bytes to db, from store.go:12", "app sent 8 bytes"} {
		if !strings.Contains(r.Text(), want) {
			t.Errorf("the report lacks %q:\n%s", want, r.Text())
		}
	}
}

func TestFailureThatDiffersEachTimeIsNotSaved(t *testing.T) {
	var runs plan.Number
	run := func(t pool.Task) *pool.Outcome {
		o := new(fake).Run(t)
		runs++
		o.Schedule = runs
		return o
	}
	found := run(pool.Task{Case: crashes()})
	r := pipelineOf(run).Investigate(Request{First: found, Dir: t.TempDir()})
	if r.Saved.Name != "" || r.First != found {
		t.Errorf("the result has the file %q, and shows run %d; want no file and run 1", r.Saved.Name, r.First.Schedule)
	}
}

func TestAcceptedReplayDoesNotCoverAnotherRun(t *testing.T) {
	failure := results.Failure{Property: "all is done"}
	r := Result{Request: Request{First: failsAfter("kill", failure, saveWithCause(t, failure))}}
	for _, replaced := range []bool{false, true} {
		r.Confirmation.replaced = replaced
		accepted := new(Pipeline).compareWithAccepted(r, afterRemove).AcceptedBy != ""
		if accepted == replaced {
			t.Errorf("the first run was replaced: %t, and the failure is accepted: %t", replaced, accepted)
		}
	}
}
