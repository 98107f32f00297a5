package findings

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// A testedPackage is what the output of go test -json says of a package.
type testedPackage struct {
	path   string
	failed []string // tests
	why    string   // what went wrong outside of tests
	ended  string   // pass, fail or skip; empty if the output ends before
}

// A testLog is the output of go test -json, as far as it was read.
type testLog struct {
	Summary
	events   int
	packages map[string]*testedPackage
	// Of each test that runs, without Seeds: whether it has set the attribute, and the worlds that its
	// output tells of. Release aeab153 sets no attribute.
	attributed map[Ran]bool
	printed    map[Ran]int
}

func newTestLog() *testLog {
	return &testLog{
		Summary: Summary{Schema: summarySchema}, packages: make(map[string]*testedPackage),
		attributed: make(map[Ran]bool), printed: make(map[Ran]int),
	}
}

var (
	errNoLog   = errors.New("holds neither the summary of a campaign nor what go test -json prints")
	errNoEvent = errors.New("no event of go test -json")
)

// readTestLog reads the output of `go test -json`, in which package sim says how many worlds a test
// has run.
func readTestLog(text []byte) (*Summary, error) {
	l := newTestLog()
	if outside.JSONValues(bytes.NewReader(text), func(_ int, value []byte) error { return l.take(value) }) != nil {
		// What the go command prints on the standard error may stand between the events.
		l = newTestLog()
		if err := l.takeLines(text); err != nil {
			return nil, err
		}
	}
	if l.events == 0 {
		return nil, errNoLog
	}
	for test := range l.printed {
		l.end(test)
	}
	s := &l.Summary
	s.Ran = SumRan(s.Ran)
	for _, p := range l.packages {
		s.Failed = append(s.Failed, p.failures()...)
	}
	slices.SortFunc(s.Failed, func(a, b Untested) int {
		return cmp.Or(cmp.Compare(a.Package, b.Package), cmp.Compare(a.Test, b.Test))
	})
	return s, nil
}

func (l *testLog) takeLines(text []byte) error {
	n := 0
	for line := range bytes.Lines(text) {
		n++
		switch err := l.take(line); {
		case err != nil && err != errNoEvent:
			return fmt.Errorf("line %d: %w", n, err)
		case err != nil && len(l.Failed) == 0 && bytes.Contains(line, []byte(`"Action":`)):
			l.Failed = []Untested{{Why: fmt.Sprintf("line %d of the output of go test -json is damaged", n)}}
		}
	}
	return nil
}

// worldsLine matches what package sim prints at the end of a test, or when a seed fails.
var worldsLine = regexp.MustCompile(`^\s*(?:\S+\.go:\d+: )?sim: (\S+?)` +
	`(?:: (\d{1,18}) seeds?, \d+ steps?, | failed at seed 0x[0-9a-f]+ \((\d{1,18}) of \d+\))`)

func (l *testLog) take(event []byte) error {
	var e struct{ Action, Package, Test, Key, Value, Output, FailedBuild string }
	if json.Unmarshal(event, &e) != nil || e.Action == "" {
		return errNoEvent
	}
	l.events++
	switch test := (Ran{Package: e.Package, Test: e.Test}); {
	case e.Action == "run":
		l.end(test)
	case e.Action == "attr" && e.Key == worker.WorldsKey:
		seeds, err := strconv.Atoi(e.Value)
		if err != nil || seeds < 0 {
			return fmt.Errorf("the attribute %s of %s is %q; want a number of worlds", e.Key, e.Test, e.Value)
		}
		l.attributed[test] = true
		l.Ran = append(l.Ran, Ran{e.Package, e.Test, seeds})
	case e.Action == "output":
		if m := worldsLine.FindStringSubmatch(e.Output); m != nil && outside.CheckTest(m[1]) == nil {
			seeds, _ := strconv.Atoi(m[2] + m[3])
			l.printed[Ran{Package: e.Package, Test: m[1]}] += seeds
		}
	}
	if e.Package != "" {
		if l.packages[e.Package] == nil {
			l.packages[e.Package] = &testedPackage{path: e.Package}
		}
		l.packages[e.Package].take(e.Action, e.Test, e.Output, e.FailedBuild)
	}
	return nil
}

// end ends a run of a test.
func (l *testLog) end(test Ran) {
	if seeds, ok := l.printed[test]; ok && !l.attributed[test] {
		l.Ran = append(l.Ran, Ran{test.Package, test.Test, seeds})
	}
	delete(l.printed, test)
	delete(l.attributed, test)
}

func (p *testedPackage) take(action, test, output, failedBuild string) {
	switch {
	case action == "fail" && test != "":
		p.failed = append(p.failed, test)
	case action == "output" && strings.HasPrefix(output, "panic: "):
		p.why = cmp.Or(p.why, strings.TrimSpace(output))
	case test != "":
	case action == "pass" || action == "fail" || action == "skip":
		p.ended = action
		if failedBuild != "" {
			p.why = "it can't be built"
		}
	}
}

// failures returns the tests that failed, without those that did so because of a subtest. If there
// are none, but the package failed, it returns that.
func (p *testedPackage) failures() []Untested {
	var all []Untested
	for _, test := range p.failed {
		if !slices.ContainsFunc(p.failed, func(t string) bool { return strings.HasPrefix(t, test+"/") }) {
			all = append(all, Untested{Package: p.path, Test: test, Why: "it failed, and left no failure file"})
		}
	}
	switch {
	case p.ended == "":
		all = append(all, Untested{Package: p.path, Why: "the output ends before its tests do"})
	case p.ended == "fail" && len(all) == 0:
		all = append(all, Untested{Package: p.path, Why: cmp.Or(p.why, "it failed outside of its tests")})
	}
	return all
}
