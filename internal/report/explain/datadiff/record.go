package datadiff

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/changes"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/match"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A record is a row or a key as one run has left it.
type record struct {
	first  *changes.Change
	recent []*changes.Change // since the fork
	key    string
	old    bool // its key means the same in both runs
	// fields are its columns, or the entries of a key. They are empty once it is deleted.
	fields  []trace.Field
	unknown bool // the log does not say what it holds
}

func (r *record) applyToRow(c *changes.Change) {
	r.fields = c.Fields
	if c.Removes() {
		r.fields = nil
	}
}

func (r *record) exists() bool { return r != nil && len(r.fields) > 0 }

// collection names its table, or its kind of key.
func (r *record) collection() string {
	if r.first.OfKey() {
		return r.first.Log.Node + " " + numbers.ReplaceAllString(masked(r.key), "")
	}
	return r.first.Log.Node + " " + r.first.Table
}

// keyValue returns 18 for the row with id=18.
func (r *record) keyValue() string { return r.key[strings.LastIndexByte(r.key, '=')+1:] }

// statements returns those that have written a record since the fork. Of a key with many entries, it returns only those
// that are about an entry which differs from the other run. Both records may be nil.
func (r *record) statements(other *record) (all []*flow.Item) {
	if r == nil {
		return nil
	}
	var differing []trace.Field
	if r.first.OfKey() && other != nil && max(len(r.fields), len(other.fields)) > 1 {
		differing = slices.Concat(r.only(other), other.only(r))
	}
	isDiffering := func(argument trace.Field) bool {
		text := masked(argument.Value)
		return slices.ContainsFunc(differing, func(f trace.Field) bool { return text == cmp.Or(f.Name, f.Value) })
	}
	for _, c := range r.recent {
		if c.Statement == nil {
			continue
		}
		if differing == nil || !c.Statement.Confirmed() || slices.ContainsFunc(c.Fields, isDiffering) {
			all = append(all, c.Statement)
		}
	}
	return slices.Compact(all)
}

func (r *record) firstChange() time.Duration {
	if r == nil || r.recent == nil {
		return math.MaxInt64
	}
	return r.recent[0].At()
}

var (
	numbers = regexp.MustCompile(`\d+`)
	// generated matches a time, as a date or as a large number, and a long random id.
	generated = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ][\d:.]+(?:Z|[-+][\d:]+)?|[0-9a-fA-F-]{16,}|` +
		`[0-9A-Za-z+/]{20,}|\d{9,}(?:[-.]\d+)?`)
)

func masked(text string) string { return generated.ReplaceAllString(text, "…") }

// comparable returns the fields of a record without what the runs generate.
func (r *record) comparable() (all []trace.Field) {
	for _, f := range r.fields {
		all = append(all, trace.Field{Name: masked(f.Name), Value: masked(f.Value)})
	}
	if r.first.OfKey() {
		slices.SortFunc(all, func(a, b trace.Field) int { return strings.Compare(a.Name+a.Value, b.Name+b.Value) })
	}
	return all
}

// signature is the same for equal records.
func (r *record) signature() string {
	return r.collection() + " " + masked(r.key) + " " + textOf(r.comparable())
}

// ignoring returns a signature that leaves out some ids in a new row, since a sequence skips numbers after a rollback
// or a crash.
func ignoring(isIgnored func(column string) bool) func(*record) string {
	return func(r *record) string {
		if r.old {
			return r.signature()
		}
		return r.collection() + " " + textOf(slices.DeleteFunc(r.comparable(), func(f trace.Field) bool {
			return isIgnored(f.Name) && match.IsNumber(f.Value)
		}))
	}
}

func isOwnID(column string) bool { return column == "id" }
func isID(column string) bool    { return isOwnID(column) || strings.HasSuffix(column, "_id") }

// text returns the contents of a record in one line.
func (r *record) text() string { return textOf(r.fields) }

func textOf(fields []trace.Field) string {
	var parts []string
	for _, f := range fields {
		parts = append(parts, strings.Trim(f.Name+"="+f.Value, "="))
	}
	return strings.Join(parts, ", ")
}
