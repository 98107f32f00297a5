package pipeline

import (
	"fmt"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// describeReplacement returns the note for a report that shows a replay instead of the run that found the failure.
func (p *Pipeline) describeReplacement(found, replayed *pool.Outcome) string {
	text := "The first run, which found the failure, differs from the second run, which replayed it.\n" +
		"The replay fails too and repeats itself, so this report and the failure file are based on the replay.\n"
	if !samebug.Reproduces(found.Failure, replayed.Failure) {
		text += "The first run failed in another way, which may be another bug: " + report.Title(found.Failure) + "\n"
	}
	parting := p.compareSteps(found, replayed)
	if parting == "" {
		parting = compareEnds(found, replayed)
	}
	return strings.TrimSuffix(text+parting+report.Leaks(found), "\n")
}

// compareSteps runs both worlds again with their steps recorded, and describes their first difference.
// It returns "" if this process can't repeat the first run.
func (p *Pipeline) compareSteps(found, replayed *pool.Outcome) string {
	if p.Test.Fresh || found.Died || found.SpoilsProcess() || p.Host.Late() {
		return ""
	}
	p.Observer.Step("comparing the failure with its replay")
	a, b, parting := p.Host.Compare(taskOf(found), replayTask(replayed.Case))
	if !found.RepeatedBy(a) || pool.Compare(a, b) == pool.Identical {
		return ""
	}
	return masked("The two runs differ "+parting, a, b, replayed)
}

// taskOf returns the task that a search gave a world, as far as the outcome shows its options.
func taskOf(o *pool.Outcome) pool.Task {
	t := pool.Task{Case: o.Case}
	t.Cover = o.Handlers != nil
	if o.Sweep != nil {
		t.ListCallSites = &worker.Survey{Operations: o.Operations != nil}
	}
	return t
}

// compareEnds describes the difference between two failed runs by their last events, which is all that they keep.
func compareEnds(found, replayed *pool.Outcome) string {
	text := fmt.Sprintf("The first run could not be repeated step by step, so the runs may part earlier than this shows.\n"+
		"It failed in step %d at %v, and the second run in step %d at %v.\n",
		found.Failure.Step, found.Failure.At, replayed.Failure.Step, replayed.Failure.At)
	events := report.FirstEvents(found.Trace(trace.Meta{}), replayed.Trace(trace.Meta{}), "first run: ", "second run:")
	return text + masked(events, found, replayed)
}

// masked hides the secrets of some worlds in a text that quotes their events.
func masked(text string, worlds ...*pool.Outcome) string {
	for _, o := range worlds {
		text = o.Trace(trace.Meta{}).Secrets.Mask(text)
	}
	return text
}
