package serial

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Finding is a kind of difference that a world has shown.
type Finding struct {
	// Kind is the name of the property. Headline states the first difference.
	Kind, Headline string
	Rows           []trace.RowDifference
	// Signature has a line for each column or table that differs, without any value.
	Signature []string
	// Anomalies say the same as data.
	Anomalies []plan.Anomaly
	results.Advice
	// Remark, unless it is empty, is a sentence that follows the headline.
	Remark string
	// Seen is when the difference was read, if it was gone in the end.
	Seen time.Time
	// OfReferences says that the references alone have shown it, and not the data of the world.
	OfReferences bool

	marks       []mark
	ofResponses bool
	// ofReads says that the stored data is right, and only the result of a GET request is not.
	ofReads bool
}

// A mark says where a difference is.
type mark struct {
	spot
	// got and want are the masked values of its column.
	got, want string
}

// isAmong reports whether other marks have the same difference, or what has become of it. A row that lags behind its
// reference is not the same as another row that is ahead of it.
func (m mark) isAmong(others []mark) bool {
	return slices.ContainsFunc(others, func(other mark) bool {
		isReversed := m.got != m.want && m.got == other.want && m.want == other.got
		return other.spot == m.spot && !isReversed
	})
}

// A spot is a mark without its values.
type spot struct {
	table, column  string
	missing, extra bool
	// unasked says that the run has changed an earlier row, which the reference has left as it was.
	unasked bool
	// removed says that the run has deleted an earlier row, which the reference has only changed.
	removed bool
	// undeleted says that the run has kept an earlier row, which the reference has deleted.
	undeleted bool
}

// isDeletedIn reports whether later marks show that the table has lost a row which the reference has written.
func (m mark) isDeletedIn(later []mark) bool {
	isLoss := func(other mark) bool { return other.table == m.table && other.missing && !other.unasked }
	return slices.ContainsFunc(later, isLoss)
}

// mayBeAging reports whether the mark is about an earlier row, which time alone may have changed or deleted.
func (m mark) mayBeAging() bool { return m.unasked || m.removed }

func marksOf(d compare.Difference) (marks []mark) {
	m := mark{spot: spot{table: d.Table().FullName(), unasked: d.Want != nil && d.Want.IsUntouched()}}
	if d.Columns == nil {
		m.missing, m.extra = d.Got == nil, d.Want == nil
		m.removed = m.missing && d.Want.IsEarlier() && !m.unasked
		m.undeleted = m.extra && d.Got.IsEarlier()
		return []mark{m}
	}
	for _, m.column = range d.Columns {
		m.got, _ = d.Got.Value(m.column)
		m.want, _ = d.Want.Value(m.column)
		marks = append(marks, m)
	}
	return marks
}

// Limits of what a finding shows.
const maxRows, maxColumns, maxValueLen = 20, 2, 48

// describeAll returns a finding with the rows and the signature of some differences.
func describeAll(kind string, all []compare.Difference) Finding {
	f := Finding{Kind: kind}
	for i, d := range all {
		if i < maxRows {
			f.Rows = append(f.Rows, sideBySide(d))
		}
		f.Signature = append(f.Signature, signature(d)...)
		f.marks = append(f.marks, marksOf(d)...)
	}
	return f
}

// finding describes some differences. If although is not empty, it is appended to the headline.
func (j *judge) finding(kind string, got state.Changes, all []compare.Difference, although string) Finding {
	f := describeAll(kind, all)
	f.Anomalies = j.anomalies(kind, got, all)
	f.Lead = j.lead(j.nearest(got))
	reference := "any serial order"
	for _, o := range j.allowed {
		alike := func(d compare.Difference) bool { return describe(d, "") == describe(all[0], "") }
		if !slices.ContainsFunc(j.diffWithResponses(got, o), alike) {
			reference = "the closest serial order"
		}
	}
	f.Headline = describe(all[0], reference)
	if although != "" {
		f.Headline += ", although " + although
	}
	return f
}

// addOtherPart tells what a request that is half done has done.
func (f *Finding) addOtherPart(done []compare.Difference) {
	if done == nil {
		return
	}
	row := sideBySide(done[0])
	row.Text = describe(done[0], "a run without the request")
	isSame := func(other trace.RowDifference) bool { return other.Text == describe(done[0], "the serial order") }
	f.Rows = slices.Concat(f.Rows[:1], []trace.RowDifference{row}, slices.DeleteFunc(f.Rows[1:], isSame))
	f.Headline += ", although the request has had its effect on " + row.Table
}

// completeByRetry turns a partial effect into the milder finding for a request that a retry completes.
func (f *Finding) completeByRetry(request string) {
	f.Kind = results.UnfinishedRequest
	f.Minor = true
	for i := range f.Anomalies {
		f.Anomalies[i].Kind = f.Kind
	}
	f.Options = append(f.Options, fmt.Sprintf("The client's retry of %s completed the work. "+
		"If your clients always retry, add to the test: w.Accept(%q, \"clients retry\")", request, f.Kind))
}

// FocusOn makes the headline state one of the differences of some anomalies, if it states another.
func (f *Finding) FocusOn(anomalies []plan.Anomaly) {
	isAmongThem := func(row trace.RowDifference) bool {
		own := differencesOf(row.Table, row.Columns, row.Got == nil)
		return slices.ContainsFunc(anomalies, func(a plan.Anomaly) bool {
			return slices.ContainsFunc(own, func(d plan.Difference) bool { return slices.Contains(a.Differences, d) })
		})
	}
	if i := slices.IndexFunc(f.Rows, isAmongThem); i > 0 {
		f.Rows = slices.Concat(f.Rows[i:i+1], f.Rows[:i], f.Rows[i+1:])
		f.Headline = f.Rows[0].Text
	}
}

// describe says what differs from some reference. It shows no generated value of the reference, so
// that the words don't depend on which process has run that.
func describe(d compare.Difference, reference string) string {
	table := d.Table().Name
	list, aRow, inRow, inOwner := table, "a row", " in the row", ""
	if d.Table().List != "" {
		owner := cmp.Or(d.Got, d.Want).Owner()
		if text := label(owner, owner.Masked, nil); text != "" {
			inOwner = " in the row" + text
		}
		list, aRow, inRow = nameIn(table, d.Table().ListName())+inOwner, "an element", " in the element"
	}
	switch {
	case d.Got == nil:
		return fmt.Sprintf("%s lacks %s%s that it has in %s", list, aRow, label(d.Want, d.Want.Masked, nil), reference)
	case d.Repeats:
		return fmt.Sprintf("%s has %s%s more often than in %s", list, aRow, label(d.Got, d.Got.Masked, nil), reference)
	case d.Want == nil:
		return fmt.Sprintf("%s has %s%s that it lacks in %s", list, aRow, label(d.Got, d.Got.Raw, nil), reference)
	}
	column, row := d.Columns[0], label(d.Got, d.Got.Raw, d.Columns)
	if row != "" {
		row = inRow + row
	}
	row += inOwner
	if header, ok := compare.HeaderIn(column); ok {
		return fmt.Sprintf("the header %s of %s%s is missing, or has another value than in %s",
			header, table, row, reference)
	}
	cell := nameIn(table, column)
	switch l := d.Link; {
	case column == outcomeColumn:
		return fmt.Sprintf("a %s says that it is accepted, but it is refused in %s", table, reference)
	case d.Unchanged:
		return fmt.Sprintf("%s%s has kept its old value, but gets a new one in %s", cell, row, reference)
	case d.Reordered && d.Table().Origin == state.Read:
		return fmt.Sprintf("%s has its elements in their old order, unlike in %s", list, reference)
	case d.Reordered:
		return fmt.Sprintf("%s has its elements in another order than in %s", list, reference)
	case d.Moved:
		return fmt.Sprintf("%s has a change of %s%s that belongs to another row in %s",
			list, aRow, label(d.Got, d.Got.Masked, nil), reference)
	case d.Later != 0:
		direction := "later"
		if d.Later < 0 {
			direction = "earlier"
		}
		return fmt.Sprintf("%s%s is %s %s than in %s", cell, row, source.Span(d.Later), direction, reference)
	case l != nil && l.Shared:
		value := source.Shorten(shown(d.Got.Raw, column), maxValueLen, 0)
		return fmt.Sprintf("%s is %s in several rows, but each has its own in %s", cell, value, reference)
	case l != nil && l.CopyOf != "":
		return fmt.Sprintf("%s%s does not match %s, although it does in %s",
			cell, row, nameIn(l.Want.Table.Name, l.CopyOf), reference)
	case l != nil && l.Got != nil && l.Want != nil && l.Got.Same(l.Want):
		return fmt.Sprintf("%s%s refers to another row of %s than in %s", cell, row, l.Got.Table.FullName(), reference)
	case l != nil:
		return fmt.Sprintf("%s%s refers to %s, but to %s in %s", cell, row, target(l.Got), target(l.Want), reference)
	}
	got, want := source.Apart(shown(d.Got.Masked, column), shown(d.Want.Masked, column), maxValueLen)
	return fmt.Sprintf("%s is %s%s, but %s in %s", cell, got, row, want, reference)
}

// nameIn returns the name of a column or a list for a sentence.
func nameIn(table, name string) string {
	switch {
	case name == "":
		return table
	case strings.Contains(table, " "): // such as GET /orders
		return name + " of " + table
	}
	return table + "." + name
}

func target(row *compare.Row) string {
	if row == nil {
		return "nothing"
	}
	return "the row of " + row.Table.FullName() + label(row, row.Masked, nil)
}

// shown returns the value of a column for a sentence.
func shown(row state.Row, column string) string {
	value, ok := row.Value(column)
	by, isRelative := compare.Increase(value)
	switch {
	case !ok:
		return "NULL"
	case isRelative:
		return "changed by " + by
	case value == compare.Blank:
		return "set"
	case value == "" || strings.ContainsAny(value, " \t\r\n"):
		return strconv.Quote(value)
	default:
		return value
	}
}

// label returns words such as " with sku=mug", which identify a row by some of its cells, or "".
func label(row *compare.Row, cells state.Row, except []string) string {
	if row.Table.Origin == state.Response && row.Table.List == "" {
		return ""
	}
	except = append(slices.Clip(except), callerColumn)
	var parts []string
	columns := identifying(row, cells, except)
	prefix := cmp.Or(commonFields(columns), row.Table.ListName()+".")
	for _, column := range columns {
		value := source.Shorten(shown(cells, column), maxValueLen, 0)
		parts = append(parts, strings.TrimPrefix(column, prefix)+"="+value)
	}
	if parts == nil {
		return ""
	}
	return " with " + strings.Join(parts, ", ")
}

// commonFields returns the path in JSON that all of some columns begin with, such as "data.items.".
func commonFields(columns []string) (prefix string) {
	if len(columns) < 2 {
		return ""
	}
	for _, field := range strings.SplitAfter(columns[0], ".") {
		lacks := func(column string) bool { return !strings.HasPrefix(column, prefix+field) }
		if !strings.HasSuffix(field, ".") || slices.ContainsFunc(columns, lacks) {
			break
		}
		prefix += field
	}
	return prefix
}

// identifying returns the columns that identify a row best: its key, or else those with the longest of the
// short values that are the same in each run. A value that all rows have comes last.
func identifying(row *compare.Row, cells state.Row, except []string) []string {
	length := func(cells state.Row, column string) int {
		value, _ := cells.Value(column)
		if value == compare.Blank || len(value) > maxValueLen || slices.Contains(except, column) {
			return 0
		}
		if compare.IsTime(value) || inAllRows(row.Table, column, value) {
			return 1
		}
		return len(value)
	}
	key := row.Table.Key
	if len(key) > 0 && !slices.ContainsFunc(key, func(column string) bool { return length(cells, column) == 0 }) {
		return key
	}
	columns := slices.DeleteFunc(state.Columns(cells), func(column string) bool { return length(row.Masked, column) == 0 })
	slices.SortStableFunc(columns, func(a, b string) int { return length(row.Masked, b) - length(row.Masked, a) })
	return columns[:min(len(columns), maxColumns)]
}

// inAllRows reports whether a run has written several rows of a table, of which the first ones all have one value in
// a column.
func inAllRows(t *state.Delta, column, value string) bool {
	lacks := func(row state.Row) bool { return !row.Set()[state.Cell{Column: column, Value: value}] }
	rows := t.Written()
	return len(rows) > 1 && !slices.ContainsFunc(rows[:min(len(rows), maxRows)], lacks)
}

// sideBySide returns a difference as a recorded run keeps it.
func sideBySide(d compare.Difference) trace.RowDifference {
	const maxCellLen = 400
	t := d.Table()
	out := trace.RowDifference{
		Server: t.Server, Table: t.Name, Text: describe(d, "the serial order"), Columns: d.Fields(),
	}
	fields := func(row state.Row) (all []trace.Field) {
		for _, column := range state.Columns(row) {
			value, _ := row.Value(column)
			all = append(all, trace.Field{Name: column, Value: source.Shorten(value, maxCellLen, 0)})
		}
		return all
	}
	if d.Got != nil {
		out.Got = fields(d.Got.Raw)
	}
	if d.Want != nil {
		out.Want = fields(d.Want.Masked)
	}
	return out
}

func signature(d compare.Difference) []string {
	switch {
	case d.IsOfElement():
	case d.Got == nil:
		return []string{d.Table().Name + " lacks a row"}
	case d.Want == nil:
		return []string{d.Table().Name + " has an extra row"}
	}
	return ignoreEntries([]compare.Difference{d})
}

// ignoreEntries returns the narrowest entries of Ignore that cover some differences.
func ignoreEntries(all []compare.Difference) (entries []string) {
	for _, d := range all {
		if d.Fields() == nil && !d.Copy {
			entries = append(entries, d.Table().Name)
		}
	}
	tables := distinct(entries)
	for _, d := range all {
		if slices.Contains(tables, d.Table().Name) {
			continue
		}
		if d.Copy && !d.IsOfElement() {
			entries = append(entries, compare.RepeatsOf(d.Table().Name))
		}
		for _, column := range d.Fields() {
			entries = append(entries, d.Table().Name+"."+column)
		}
	}
	return distinct(entries)
}

// namesOf returns the tables and columns that differ, for a sentence.
func namesOf(all []compare.Difference) (names []string) {
	for _, entry := range ignoreEntries(all) {
		names = append(names, strings.TrimPrefix(entry, compare.RepeatsOf("")))
	}
	return distinct(names)
}

// Message returns the text of a finding. Waited says in a sentence how long the difference has lasted.
func (f *Finding) Message(waited string) string {
	const maxShown = 3
	lines := []string{f.Headline, f.Lead, f.Remark}
	if f.Rows != nil {
		sameText := func(a, b trace.RowDifference) bool { return a.Text == b.Text }
		repeatsHeadline := func(row trace.RowDifference) bool { return sameText(row, f.Rows[0]) }
		others := slices.CompactFunc(slices.DeleteFunc(slices.Clone(f.Rows), repeatsHeadline), sameText)
		for _, row := range others[:min(len(others), maxShown)] {
			lines = append(lines, "Also, "+row.Text+".")
		}
	}
	if f.marks != nil && f.Kind != results.OrderMatters {
		lines = append(lines, waited)
	}
	return strings.Join(slices.DeleteFunc(lines, func(line string) bool { return line == "" }), "\n")
}
