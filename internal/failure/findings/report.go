package findings

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
)

// A Report is what one run found, and how that compares to earlier runs if there is a record.
type Report struct {
	// Found is what the run found. It may be nil.
	Found *Set
	// Record is the record after the run was entered. It may be nil.
	Record *Record
	// Ran are the tests that ran with new seeds, as far as that is known.
	Ran []Ran
	// Unjudged are tests and packages that came to no result, or failed without a failure file.
	Unjudged []Untested
	// Idle says that no failure file was read, and that no world ran.
	Idle bool
	// IsKnown, unless it is nil, reports whether a baseline has a finding. The record's buckets for such findings are
	// left out.
	IsKnown func(*Finding) bool
	// Command is how the user calls terrella. It is "terrella" if this is empty.
	Command string
}

// Again returns the command that shows a failure of the report again.
func (r *Report) Again(f *Finding) string {
	line := f.Replay()
	if rest, ok := strings.CutPrefix(line, "terrella "); ok && r.Command != "" {
		return r.Command + " " + rest
	}
	return line
}

// A Row is a bucket in a report: found by this run, open in the record, or resolved by this run.
type Row struct {
	ID    string `json:"bucket"`
	State State  `json:"state,omitempty"` // empty without a record
	Count int    `json:"count"`           // in this run
	// Smallest is the smallest failure of this run, or the one that is kept.
	Smallest *Finding `json:"smallest"`
	// Others are those of Bucket.Others.
	Others []*Finding `json:"others,omitempty"`
	// Bucket is nil if this run did not find it. Entry is nil without a record.
	Bucket *Bucket `json:"-"`
	Entry  *Entry  `json:"-"`
}

// Rows returns the buckets of the report: new ones first, then regressed, ongoing and resolved
// ones, each sorted by their keys.
func (r *Report) Rows() []Row {
	var rows []Row
	listed := make(map[string]bool)
	if r.Found != nil {
		for _, b := range r.Found.Buckets() {
			row := Row{ID: b.Key.ID, Count: b.Count, Smallest: b.Smallest[0], Others: b.Others(), Bucket: b}
			if r.Record != nil {
				if row.Entry = r.Record.Entry(b.Key); row.Entry != nil {
					row.State = row.Entry.State
				}
			}
			rows = append(rows, row)
			listed[b.Key.Text] = true
		}
	}
	if r.Record != nil {
		for _, e := range r.Record.Entries {
			isKnown := r.IsKnown != nil && r.IsKnown(e.finding())
			if !listed[e.Key] && !isKnown && (e.Open() || e.Resolved == r.Record.Last) {
				rows = append(rows, Row{ID: e.ID, State: e.State, Smallest: e.finding(), Entry: e})
			}
		}
	}
	order := []State{New, Regressed, "", Ongoing, Resolved}
	slices.SortStableFunc(rows, func(a, b Row) int { return slices.Index(order, a.State) - slices.Index(order, b.State) })
	return rows
}

func (e *Entry) finding() *Finding {
	if e.Smallest != nil {
		return e.Smallest
	}
	return &Finding{Kind: e.Kind, Package: e.Package, Test: e.Test, Property: e.Property, Site: e.Site, Path: e.Path}
}

// String returns the name of the test, or of the package, and why nothing is known of it.
func (u Untested) String() string {
	return outside.Line(strings.TrimPrefix(strings.TrimSpace(u.Package+" "+u.Test)+": "+u.Why, ": "))
}

// Open reports whether a bucket of the report is not resolved.
func (r *Report) Open() bool {
	return slices.ContainsFunc(r.Rows(), func(row Row) bool { return row.State != Resolved })
}

// Where returns the place of the failure, as file:line if the line is known.
func (f *Finding) Where() string {
	file := outside.Line(cmp.Or(f.Path, f.Site.File))
	switch {
	case file == "":
		return ""
	case f.Site.Line > 0:
		return fmt.Sprintf("%s:%d", file, f.Site.Line)
	}
	return file
}

// hasPlan reports whether the failure is that of one world, which has a plan.
func (f *Finding) hasPlan() bool { return f.Kind != Nondeterminism && f.Kind != Unreached }

// faultText returns the kinds of faults for a reader.
func (f *Finding) faultText() string {
	switch {
	case !f.hasPlan():
		return "–"
	case !f.Shrunk && f.Faults > 0:
		return fmt.Sprintf("%d, not shrunk", f.Faults)
	case len(f.FaultKinds) == 0:
		return "none"
	}
	return outside.Line(strings.Join(f.FaultKinds, ", "))
}

// NothingRan is what an idle report says in place of "no failures".
const NothingRan = "nothing to judge: no failure file was read, and no world ran"

func (r *Report) summary() string {
	text := r.found()
	if r.Idle && len(r.Unjudged) == 0 && len(r.Rows()) == 0 {
		return NothingRan
	}
	if len(r.Unjudged) > 0 {
		text += ", but not everything was judged"
	}
	return text
}

func (r *Report) found() string {
	rows := r.Rows()
	if len(rows) == 0 {
		return "no failures"
	}
	counts := make(map[State]int)
	found := 0
	for _, row := range rows {
		counts[row.State]++
		found += row.Count
	}
	text := fmt.Sprintf("%s in %s", source.Count(found, "failure"), source.Count(len(rows), "bucket"))
	if r.Record == nil {
		return text
	}
	var parts []string
	for _, s := range []State{New, Regressed, Ongoing, Resolved} {
		if counts[s] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", counts[s], s))
		}
	}
	return text + ": " + strings.Join(parts, ", ")
}

func (row *Row) history() string { return outside.Line(row.past()) }

func (row *Row) past() string {
	e := row.Entry
	if e == nil {
		return ""
	}
	switch {
	case e.State == New:
		return "first seen in " + e.First
	case e.State == Regressed:
		return fmt.Sprintf("first seen in %s, was resolved, came back in %s", e.First, e.Seen)
	case e.State == Resolved:
		return fmt.Sprintf("first seen in %s, last seen in %s, resolved in %s", e.First, e.Seen, e.Resolved)
	case e.Quiet > 0:
		return fmt.Sprintf("first seen in %s, last seen in %s, quiet for %d seeds of %d", e.First, e.Seen, e.Quiet, e.Enough())
	}
	return fmt.Sprintf("first seen in %s, last seen in %s", e.First, e.Seen)
}

// WriteTable writes the report for a terminal: a line for each bucket, then the command that shows
// each again.
func (r *Report) WriteTable(to io.Writer) error {
	rows := r.Rows()
	var b strings.Builder
	if len(rows) > 0 {
		w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
		if r.Record != nil {
			fmt.Fprint(w, "STATE\t")
		}
		fmt.Fprintln(w, "BUCKET\tCOUNT\tTEST\tFAILURE\tFAULTS\tWHERE")
		for _, row := range rows {
			f := row.Smallest
			if r.Record != nil {
				fmt.Fprintf(w, "%s\t", row.State)
			}
			fmt.Fprintf(w, "%s\t%d\t%s\t%s\t%s\t%s\n", row.ID, row.Count, f.Test, f.label(), f.faultText(), f.Where())
		}
		if err := w.Flush(); err != nil {
			return err
		}
	}
	fmt.Fprintf(&b, "%s\n", r.summary())
	for _, u := range r.Unjudged {
		fmt.Fprintf(&b, "    %v\n", u)
	}
	for _, row := range rows {
		if row.State == Resolved {
			continue
		}
		f := row.Smallest
		fmt.Fprintf(&b, "\n%s  %s: %s\n", row.ID, f.Test, f.label())
		if f.hasPlan() {
			fmt.Fprintf(&b, "    %s\n", f.Size())
		}
		b.WriteString(f.remarks())
		if text := row.history(); text != "" {
			fmt.Fprintf(&b, "    %s\n", text)
		}
		fmt.Fprintf(&b, "    %s\n", r.Again(f))
		for _, other := range row.Others {
			fmt.Fprintf(&b, "    it also fails as: %s\n%s    %s\n", other.label(), other.remarks(), r.Again(other))
		}
	}
	_, err := io.WriteString(to, b.String())
	return err
}

// remarks returns the lines that say what a failure needs.
func (f *Finding) remarks() (text string) {
	if f.Cause != nil && f.Cause.HasWindow() && f.Cause.Placed() {
		text = "    cause: " + outside.Line(f.Cause.String()) + "\n"
	}
	if f.Kind == Unreached && f.Message != "" {
		text = "    " + outside.Line(f.Message) + "\n"
	}
	if f.StrictDisk {
		text += "    it needs a disk that is stricter than ext4\n"
	}
	return text
}

// label returns the title, after the kind if the title does not say it.
func (f *Finding) label() string {
	switch f.Kind {
	case Property, Nondeterminism:
		return f.Title()
	}
	return string(f.Kind) + ": " + f.Title()
}
