package findings

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
)

// The JUnit XML that Jenkins, GitLab, Azure and GitHub actions read.
type (
	junitSuites struct {
		XMLName  xml.Name     `xml:"testsuites"`
		Name     string       `xml:"name,attr"`
		Tests    int          `xml:"tests,attr"`
		Failures int          `xml:"failures,attr"`
		Errors   int          `xml:"errors,attr"`
		Suites   []junitSuite `xml:"testsuite"`
	}
	junitSuite struct {
		Name     string      `xml:"name,attr"`
		Tests    int         `xml:"tests,attr"`
		Failures int         `xml:"failures,attr"`
		Errors   int         `xml:"errors,attr"`
		Skipped  int         `xml:"skipped,attr"`
		Cases    []junitCase `xml:"testcase"`
	}
	junitCase struct {
		Name      string      `xml:"name,attr"`
		ClassName string      `xml:"classname,attr"`
		File      string      `xml:"file,attr,omitempty"`
		Line      int         `xml:"line,attr,omitempty"`
		Failure   *junitFault `xml:"failure"`
		Error     *junitFault `xml:"error"`
		Out       string      `xml:"system-out,omitempty"`
	}
	junitFault struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr"`
		Text    string `xml:",chardata"`
	}
)

// WriteJUnit writes the report as JUnit XML. Each package is a suite. Each open bucket is a failed
// case, and each test without one is a passed case. Panics, unfinished worlds and nondeterminism
// are errors in terms of JUnit; the rest are failures.
func (r *Report) WriteJUnit(to io.Writer) error {
	suites := make(map[string]*junitSuite)
	failed := make(map[Ran]bool)
	suite := func(pkg string) *junitSuite {
		if suites[pkg] == nil {
			suites[pkg] = &junitSuite{Name: pkg}
		}
		suites[pkg].Tests++
		return suites[pkg]
	}
	for _, row := range r.Rows() {
		if row.State == Resolved {
			continue
		}
		f := row.Smallest
		failed[Ran{Package: f.Package, Test: f.Test}] = true
		s := suite(f.Package)
		c := junitCase{Name: fmt.Sprintf("%s: %s [%s]", f.Test, f.label(), row.ID), ClassName: f.Package, File: outside.Line(f.Path)}
		if f.Path != "" {
			c.Line = f.Site.Line
		}
		fault := &junitFault{Message: cmp.Or(oneLine(f.Message), f.Title()), Type: string(f.Kind), Text: row.text()}
		switch f.Kind {
		case Property, Unreached:
			c.Failure = fault
			s.Failures++
		default:
			c.Error = fault
			s.Errors++
		}
		s.Cases = append(s.Cases, c)
	}
	unjudged := r.Unjudged
	if r.Idle && len(suites)+len(unjudged) == 0 {
		unjudged = []Untested{{Why: NothingRan}}
	}
	for _, u := range unjudged {
		u.Package = cmp.Or(u.Package, "terrella")
		failed[Ran{Package: u.Package, Test: u.Test}] = true
		s := suite(u.Package)
		s.Errors++
		fault := &junitFault{Message: oneLine(u.Why), Type: "unjudged"}
		if fault.Message != u.Why {
			fault.Text = outside.Lines(u.Why)
		}
		s.Cases = append(s.Cases, junitCase{Name: cmp.Or(u.Test, u.Package), ClassName: u.Package, Error: fault})
	}
	for _, ran := range SumRan(r.Ran) {
		if !failed[Ran{Package: ran.Package, Test: ran.Test}] {
			s := suite(ran.Package)
			s.Cases = append(s.Cases, junitCase{Name: ran.Test, ClassName: ran.Package, Out: source.Count(ran.Seeds, "seed")})
		}
	}
	all := junitSuites{Name: "terrella"}
	for _, s := range suites {
		all.Tests += s.Tests
		all.Failures += s.Failures
		all.Errors += s.Errors
		all.Suites = append(all.Suites, *s)
	}
	slices.SortFunc(all.Suites, func(a, b junitSuite) int { return strings.Compare(a.Name, b.Name) })
	if _, err := io.WriteString(to, xml.Header); err != nil {
		return err
	}
	e := xml.NewEncoder(to)
	e.Indent("", "  ")
	if err := e.Encode(all); err != nil {
		return err
	}
	_, err := io.WriteString(to, "\n")
	return err
}

// text returns everything that is known about a row's failure.
func (row *Row) text() string {
	f := row.Smallest
	var b strings.Builder
	for _, part := range []string{f.Story, f.Message} {
		if part != "" {
			fmt.Fprintf(&b, "%s\n\n", strings.TrimSpace(outside.Lines(part)))
		}
	}
	if where := f.Where(); where != "" {
		fmt.Fprintf(&b, "found at %s\n", where)
	}
	if f.hasPlan() {
		fmt.Fprintf(&b, "faults: %s; %s\n", f.faultText(), f.Size())
	}
	if text := row.history(); text != "" {
		fmt.Fprintf(&b, "%s\n", text)
	}
	fmt.Fprintf(&b, "to see it again:\n%s\n", f.Replay())
	return b.String()
}
