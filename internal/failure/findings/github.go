package findings

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/terrella-go/terrella/internal/base/github"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
)

// WriteAnnotations writes a workflow command of GitHub for each open bucket. GitHub shows it at the
// line of the program that found the failure. If there are too many, the last one says how many are
// missing.
func (r *Report) WriteAnnotations(to io.Writer) error {
	var rows []Row
	for _, row := range r.Rows() {
		if row.State != Resolved {
			rows = append(rows, row)
		}
	}
	var b strings.Builder
	for i, row := range rows {
		if i == github.MaxAnnotations-1 && len(rows) > github.MaxAnnotations {
			title := fmt.Sprintf("Terrella: %d more buckets", len(rows)-i)
			more := github.Annotation{Title: title, Message: "The summary of the job lists all of them."}
			b.WriteString(more.String())
			break
		}
		b.WriteString(row.annotation())
	}
	_, err := io.WriteString(to, b.String())
	return err
}

func (row *Row) annotation() string {
	f := row.Smallest
	a := github.Annotation{File: outside.Line(f.Path), Line: f.Site.Line, Title: f.Test + ": " + f.label()}
	if row.State != "" {
		a.Title += " (" + string(row.State) + ")"
	}
	a.Message, a.Tail = strings.TrimSpace(row.text()), len(f.Replay())
	return a.String()
}

// WriteSummary writes the report in Markdown: a table, and a section for each bucket.
func (r *Report) WriteSummary(to io.Writer) error {
	_, err := to.Write(r.markdown(github.MaxSummary))
	return err
}

// markdown returns the report in at most room bytes.
func (r *Report) markdown(room int) []byte {
	markdown := github.Markdown
	rows := r.Rows()
	var b bytes.Buffer
	fmt.Fprintf(&b, "## Terrella: %s\n\n", markdown(r.summary()))
	if ran := SumRan(r.Ran); len(ran) > 0 {
		seeds := 0
		for _, x := range ran {
			seeds += x.Seeds
		}
		fmt.Fprintf(&b, "%s, %s.\n\n", source.Count(len(ran), "test"), source.Count(seeds, "seed"))
	}
	for _, u := range r.Unjudged {
		fmt.Fprintf(&b, "- %s\n", markdown(u.String()))
	}
	if len(r.Unjudged) > 0 {
		b.WriteString("\n")
	}
	if len(rows) > 0 {
		b.WriteString("| state | bucket | count | test | failure | faults | where |\n| --- | --- | ---: | --- | --- | --- | --- |\n")
	}
	for _, row := range rows {
		f := row.Smallest
		state := cmp.Or(row.State, "found")
		fmt.Fprintf(&b, "| %s | `%s` | %d | %s | %s | %s | %s |\n", state, row.ID, row.Count,
			markdown(f.Test), markdown(f.label()), markdown(f.faultText()), markdown(f.Where()))
	}
	const cut = "\nThe rest is left out: a summary can't be longer.\n"
	for _, row := range rows {
		if row.State == Resolved {
			continue
		}
		if section := row.section(); b.Len()+len(section)+len(cut) <= room {
			b.WriteString(section)
			continue
		}
		b.WriteString(cut)
		break
	}
	out := b.Bytes()
	if len(out) > room { // the table alone is too long: whole lines of it
		out = out[:bytes.LastIndexByte(out[:max(0, room-len(cut))], '\n')+1]
		out = append(out, cut...)
	}
	return out
}

func (row *Row) section() string {
	heading := fmt.Sprintf("<code>%s</code> %s", row.ID, github.HTML(row.Smallest.Test+": "+row.Smallest.label()))
	return github.Details(heading, strings.TrimSpace(row.text()))
}

// AppendSummary appends the report in Markdown to a file, such as the one that GITHUB_STEP_SUMMARY
// names.
func (r *Report) AppendSummary(name string) error { return github.AppendSummary(name, r.markdown) }
