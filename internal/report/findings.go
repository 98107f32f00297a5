package report

import (
	"flag"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// A List has the findings of workload.Serial that fail a test.
type List struct {
	Test     string
	Findings []Listed
	// Worlds is how many have run, and IsPartial says that the sweep has more.
	Worlds    int
	IsPartial bool
	// ExplainsAll says that the user has asked for a report of each finding.
	ExplainsAll bool
	// Known is a sentence about the baseline, or empty.
	Known string
}

// Listed is one finding of a list.
type Listed struct {
	plan.Anomaly
	results.Advice
	Worlds int
	// File names its failure file, or is empty.
	File string
}

func (l List) String() string {
	var b strings.Builder
	what := "finding"
	if l.Known != "" {
		what = "new finding"
	}
	fmt.Fprintf(&b, "sim: %s has %s", l.Test, source.Count(len(l.Findings), what))
	if l.Worlds > 0 {
		b.WriteString(" in " + source.Count(l.Worlds, "world"))
	}
	if l.IsPartial {
		b.WriteString(", and its complete sweep may have more")
	}
	b.WriteString(":\n\n" + l.entries())
	if len(l.Findings) > 1 && !l.ExplainsAll {
		b.WriteString("\nFor a report of each, add -sim.keepgoing.\n")
	}
	if l.Known != "" {
		b.WriteString("\n" + l.Known + ".\n")
	}
	b.WriteString("\nIf you can't fix these now, write them to the test's baseline. ")
	b.WriteString("It then fails only for new findings:\n")
	b.WriteString("    " + UpdateCommand(l.Test) + "\n")
	if entries := l.ignoreEntries(); entries != nil {
		b.WriteString("Some differences only add to the data, as a count of attempts does.\n")
		b.WriteString("If this is harmless, add to workload.Serial: " + outside.Line(results.IgnoreLine(entries)) + "\n")
	}
	for _, option := range l.Findings[0].Options {
		b.WriteString(outside.Line(option) + "\n")
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// Interrupted returns what a search for races says when it is interrupted, since the reports would only come at its
// end.
func (l List) Interrupted() string {
	return "It has " + source.Count(len(l.Findings), "finding") + " so far:\n\n" + l.entries() +
		"\nFor a report, give such a file to terrella replay. To continue the search:\n    " + FuzzCommand(l.Test)
}

func (l List) entries() string {
	var b strings.Builder
	for i, f := range l.Findings {
		fmt.Fprintf(&b, "%d. %s", i+1, describeFinding(f.Anomaly, "   "))
		if f.File != "" {
			b.WriteString("   " + UsersPath(f.File) + "\n")
		}
	}
	return b.String()
}

// describeFinding returns its title, and below that its differences.
func describeFinding(a plan.Anomaly, indent string) string {
	text := outside.Line(a.Title()) + "\n"
	for _, phrase := range a.Details() {
		text += indent + outside.Line(source.Shorten(phrase, 2*lineWidth, 0)) + "\n"
	}
	return text
}

// ignoreEntries returns the entries of Ignore for all findings that look like bookkeeping. It leaves out the entries of
// a finding if one of them would also hide a part of any other finding.
func (l List) ignoreEntries() (entries []string) {
	hidesOther := func(entry string) bool {
		return slices.ContainsFunc(l.Findings, func(f Listed) bool {
			isHidden := func(d plan.Difference) bool { return d.Where == entry || d.IsIn(entry) }
			return f.Ignore == nil && slices.ContainsFunc(f.Differences, isHidden)
		})
	}
	for _, f := range l.Findings {
		if !slices.ContainsFunc(f.Ignore, hidesOther) {
			entries = append(entries, f.Ignore...)
		}
	}
	entries = slices.Compact(slices.Sorted(slices.Values(entries)))
	return slices.DeleteFunc(slices.Clone(entries), func(entry string) bool {
		return slices.ContainsFunc(entries, func(wider string) bool { return strings.HasPrefix(entry, wider+".") })
	})
}

// UpdateCommand returns the command that writes the baseline of a test.
func UpdateCommand(test string) string {
	return TestCommand(test, "-timeout=0 -sim.baseline=update"+deployFlag())
}

// deployFlag repeats -sim.deployfrom, without which a run lacks the worlds of the deploy.
func deployFlag() string {
	if f := flag.Lookup("sim.deployfrom"); f != nil && f.Value.String() != "" {
		return " -sim.deployfrom=" + shell.Quote(f.Value.String())
	}
	return ""
}

// An Update says what has become of a baseline.
type Update struct {
	File string
	// Findings is how many it has now. Unmet has the findings that the run neither met nor disproved.
	Findings              int
	Added, Dropped, Unmet []plan.Anomaly
	// Broken has a sentence for each request that no longer works.
	Broken []string
}

func (u Update) String() string {
	text := fmt.Sprintf("wrote %s, which has %s; review it, and commit it\n",
		u.File, source.Count(u.Findings, "finding"))
	list := func(label string, findings []plan.Anomaly) {
		for _, a := range findings {
			text += "    " + label + ": " + describeFinding(a, "        ")
		}
	}
	list("added", u.Added)
	list("dropped, since it no longer occurs", u.Dropped)
	list("kept, since this run could not disprove it", u.Unmet)
	for _, sentence := range u.Broken {
		text += "    no longer works: " + outside.Line(sentence) + "\n"
	}
	if u.Added != nil {
		text += "For a report of each finding, run the test with -sim.overview=DIR.\n"
	}
	return strings.TrimSuffix(text, "\n")
}
