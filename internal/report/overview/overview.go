// Package overview shows the state of one test with workload.Serial at a glance: its requests and jobs, how much of
// their sweeps has run, and their findings. It writes a page, and the same as Markdown for the summary of a CI job.
package overview

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/github"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// A Test is all that an overview shows.
type Test struct {
	Package, Name string
	// Failed says that the test has failed, by a finding or otherwise.
	Failed bool
	// IsUnfinished says that the search was still running, or was cut short.
	IsUnfinished bool
	Rows         []Row
	// Entries has the new findings first.
	Entries []Entry
	// Notes are the lines that say what was compared, and what was not.
	Notes []string
	// Directory has the page and the reports. Artifacts is the address at which CI offers it, or is empty.
	Directory, Artifacts string
}

// A Row is a request or a job.
type Row struct {
	results.Subject
	// Ran and Planned count its worlds. IsComplete says that the sweep would plan no more.
	Ran, Planned int
	IsComplete   bool
}

// An Entry is a finding.
type Entry struct {
	plan.Anomaly
	// Known says that the baseline has it, and Met that a world of this run had it.
	Known, Met bool
	// Comments are what the user has written about it in the baseline.
	Comments []string
	// Page is the name of its HTML report in the directory, and Report is its timeline. Both may be empty.
	Page, Report string
}

// State says whether the finding fails the test.
func (e Entry) State() string {
	switch {
	case !e.Known:
		return "new"
	case e.Met:
		return "known"
	}
	return "known, not met in this run"
}

// Sweep says how much of the row's sweep has run.
func (r Row) Sweep() string {
	switch {
	case r.IsComplete && r.Planned == 0:
		return "compared after each write"
	case r.IsComplete && r.Ran == r.Planned:
		return "all " + source.Count(r.Ran, "world")
	case r.Planned == 0:
		return "no world of its own"
	}
	return fmt.Sprintf("%d of at least %s", r.Ran, source.Count(r.Planned, "world"))
}

// Verdict sums up the test.
func (t *Test) Verdict() string {
	known := len(slices.DeleteFunc(slices.Clone(t.Entries), func(e Entry) bool { return !e.Known }))
	text := "passed"
	if t.Failed {
		text = "failed"
	} else if t.IsUnfinished {
		text = "has not come to its end"
	}
	if fresh := len(t.Entries) - known; fresh > 0 {
		text += " with " + source.Count(fresh, "new finding")
	}
	if known > 0 {
		text += "; the baseline has " + source.Count(known, "known finding")
	}
	return text
}

// NumbersOf returns the numbers of the findings that are about a request or a job. They count from 1.
func (t *Test) NumbersOf(r Row) (numbers []int) {
	for i, e := range t.Entries {
		if e.Request == r.Name || e.With == r.Name {
			numbers = append(numbers, i+1)
		}
	}
	return numbers
}

// Markdown returns the overview in at most room bytes. The reports are the first to be left out.
func (t *Test) Markdown(room int) []byte {
	const cut = "\nThe rest is left out, because a summary can't be longer.\n"
	var b bytes.Buffer
	for _, part := range t.markdownParts() {
		if b.Len()+len(part)+len(cut) > room {
			b.WriteString(cut)
			break
		}
		b.WriteString(part)
	}
	return b.Bytes()
}

func (t *Test) markdownParts() (parts []string) {
	add := func(format string, args ...any) { parts = append(parts, fmt.Sprintf(format, args...)) }
	text := github.Markdown
	add("\n## Terrella: %s %s\n\n%s\n\n", text(t.Name), t.Verdict(), text(t.Package))
	add("| request or job | writes | sweep | findings |\n| --- | --- | --- | --- |\n")
	for _, r := range t.Rows {
		writes := strings.Join(r.Writes, ", ")
		if r.Problem != "" {
			writes = "it " + r.Problem
		}
		numbers := strings.ReplaceAll(strings.Trim(fmt.Sprint(t.NumbersOf(r)), "[]"), " ", ", ")
		add("| %s | %s | %s | %s |\n", text(r.Name), text(writes), r.Sweep(), numbers)
	}
	if t.Entries != nil {
		add("\n| | state | finding | differences | report |\n| ---: | --- | --- | --- | --- |\n")
	}
	for i, e := range t.Entries {
		link := ""
		if e.Page != "" {
			link = text(t.Directory + "/" + e.Page)
		}
		if link != "" && t.Artifacts != "" {
			link = fmt.Sprintf("[%s](%s)", link, t.Artifacts)
		}
		details := strings.Join(e.Details(), "; ")
		add("| %d | %s | %s | %s | %s |\n", i+1, e.State(), text(e.Title()), text(details), link)
	}
	parts = append(parts, github.Details("What was compared, and what was not", strings.Join(t.Notes, "\n")))
	for i, e := range t.Entries {
		if e.Report != "" {
			parts = append(parts, github.Details(github.HTML(fmt.Sprintf("%d. %s", i+1, e.Title())), e.Report))
		}
	}
	return parts
}
