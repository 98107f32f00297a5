package sight

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A recording is all that the report of a failure is written from.
type recording struct {
	Case    plan.Case
	Failing *worker.Answer
	Twin    []byte // the trace of a similar run that passes; nil if there is none
	// Unpreempted is the trace of the same run without its last preemption; nil if the failure needs none.
	Unpreempted []byte
	// Chain and Controls have the traces of those runs of story.Known.
	Chain, Controls [][]byte
}

// report returns what go test prints of the failure, apart from its plan and its suspect lines. If without is
// not empty, it names a section to leave out.
func (r *recording) report(without string) (string, error) {
	run, err := trace.ReadRun(bytes.NewReader(r.Failing.Trace))
	if err != nil {
		return "", err
	}
	known := story.Known{Without: without}
	if r.Twin != nil {
		if known.Passing, err = trace.ReadRun(bytes.NewReader(r.Twin)); err != nil {
			return "", err
		}
	}
	if r.Unpreempted != nil {
		if known.Unpreempted, err = trace.ReadRun(bytes.NewReader(r.Unpreempted)); err != nil {
			return "", err
		}
		known.Passing = cmp.Or(known.Passing, known.Unpreempted)
	}
	if known.Chain, err = readRuns(r.Chain); err != nil {
		return "", err
	}
	if known.Controls, err = readRuns(r.Controls); err != nil {
		return "", err
	}
	o := &pool.Outcome{Outcome: r.Failing.Outcome, Case: r.Case, Detail: func() *results.Detail { return r.Failing.Detail }}
	return report.Failure(o, story.Of(run, known), report.Screen), nil
}

func readRuns(traces [][]byte) (runs []*trace.Run, err error) {
	for _, data := range traces {
		run, err := trace.ReadRun(bytes.NewReader(data))
		if err != nil {
			return nil, err
		}
		runs = append(runs, run)
	}
	return runs, nil
}

// A tired reader looks at one screen, and opens a few of the places there. Each shows some lines around it.
const (
	screenLines = 40
	placesTried = 10
	linesAround = 10
)

var placeInText = regexp.MustCompile(`[\w.-]+\.go:\d+`)

// inSight returns the first place of a report at which such a reader sees the culprit, or "". Places in tests don't count.
func inSight(report string, near func(place string, lines int) bool) string {
	lines := strings.Split(report, "\n")
	var tried []string
	for _, place := range placeInText.FindAllString(strings.Join(lines[:min(len(lines), screenLines)], "\n"), -1) {
		switch {
		case strings.Contains(place, "_test.go:") || slices.Contains(tried, place):
		case len(tried) == placesTried:
			return ""
		case near(place, linesAround):
			return place
		default:
			tried = append(tried, place)
		}
	}
	return ""
}
