package postgres

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// Sample data may have 100,000 rows that no request touches. Each row has the number of the transaction that wrote it
// (xmin), so the server can tell the recent rows from the old ones. The old rows of a large table are fetched once, and
// are not even parsed. Later readings only count them.

// A tracker knows the old rows of the large tables of a server. Its methods do nothing if it is nil.
type tracker struct {
	// horizon is the oldest transaction that had not ended at the first reading.
	horizon uint32
	started bool // that reading is complete
	// old has the texts of the old rows, by their keys. Without a primary key, the text is the key.
	old map[string]*oldRows // by the IDs of their tables
}

type oldRows struct {
	byKey map[string][]string
	count int
}

// begin is called before a reading, with the result of txid_current_snapshot.
func (t *tracker) begin(snapshot string) {
	if t == nil || t.started {
		return
	}
	oldest, _, _ := strings.Cut(snapshot, ":")
	number, _ := strconv.ParseUint(oldest, 10, 64) // with 0, no row is old
	t.horizon = uint32(number & math.MaxUint32)
	t.old = make(map[string]*oldRows)
}

func (t *tracker) end(err error) {
	if t != nil && err == nil {
		t.started = true
	}
}

// A tableReader reads one table. Each line that it selects is a row, a key or a count:
//
//	n KEY⇥ROW   a recent row, where KEY is empty unless the table is large
//	o KEY⇥ROW   an old row, at the first reading
//	k KEY       an old row that is still there
//	c COUNT     how many old rows are still there
type tableReader struct {
	table   *state.Table
	name    string // as SQL has it
	tracker *tracker
	old     *oldRows // nil unless the table is large
	// needsKeys says that the count of the old rows was not enough to tell which are gone.
	needsKeys bool
}

// reader returns the reader for a table whose name is still as the server has quoted it.
func (t *tracker) reader(table *state.Table) *tableReader {
	if table.Name == largeObjects { // the server would have quoted the name of a user's table
		return &tableReader{table: table, name: "(select lo_get(oid) as data from pg_largeobject_metadata)"}
	}
	r := &tableReader{table: table, name: table.Name, tracker: t}
	table.Name = strings.ReplaceAll(table.Name, `"`, "")
	if t != nil && t.started {
		r.old = t.old[table.ID()]
	}
	return r
}

// query returns the SQL for the lines of the table, each after its number.
func (r *tableReader) query(number int) string {
	const row = "row_to_json(t.*)::text"
	selectLines := func(line, where string) string {
		return fmt.Sprintf("select '%d ' || %s from %s t where %s", number, line, r.name, where)
	}
	if r.tracker == nil || r.tracker.started && r.old == nil {
		return selectLines(`E'n \t' || `+row, "true")
	}
	key, keyIfAny := row, "''"
	if len(r.table.Key) > 0 {
		var columns []string
		for _, name := range r.table.Key {
			columns = append(columns, `t."`+strings.ReplaceAll(name, `"`, `""`)+`"`)
		}
		key = "json_build_array(" + strings.Join(columns, ", ") + ")::text"
		keyIfAny = key
	}
	keyAndRow := keyIfAny + ` || E'\t' || ` + row
	isOld := fmt.Sprintf("age(t.xmin) > (select age('%d'::xid))", r.tracker.horizon)
	if !r.tracker.started {
		return selectLines("case when "+isOld+" then 'o ' else 'n ' end || "+keyAndRow, "true")
	}
	remaining := selectLines("'c ' || count(*)", isOld)
	if r.needsKeys {
		remaining = selectLines("'k ' || "+key, isOld)
	}
	return selectLines("'n ' || "+keyAndRow, "not "+isOld) + " union all " + remaining
}

// fill sets the rows of the table. It reports false if it needs another query for that.
func (r *tableReader) fill(lines []string) (complete bool) {
	t := r.table
	t.Rows, t.Revealed = nil, nil
	old := &oldRows{byKey: make(map[string][]string)}
	isLarge := len(lines) > state.MaxEarlierRows
	var recentKeys []string
	remaining, count := make(map[string]int), 0
	for _, line := range lines {
		key, text, _ := strings.Cut(line[2:], "\t")
		switch kind := line[0]; {
		case kind == 'c':
			count, _ = strconv.Atoi(key)
		case kind == 'k':
			remaining[line[2:]]++
		case kind == 'o' && isLarge:
			if key == "" {
				key = text
			}
			old.byKey[key] = append(old.byKey[key], text)
			old.count++
		default:
			recentKeys = append(recentKeys, key)
			t.Rows = append(t.Rows, parseRow(text))
		}
	}
	if old.count > 0 {
		r.tracker.old[t.ID()] = old
	}
	if r.old == nil {
		return true
	}
	gone := recentKeys // most often, old rows have only been updated
	if r.needsKeys {
		gone = slices.Sorted(maps.Keys(r.old.byKey))
	}
	for _, key := range gone {
		texts := r.old.byKey[key]
		for _, text := range texts[min(remaining[key], len(texts)):] {
			t.Revealed = append(t.Revealed, parseRow(text))
		}
	}
	complete = r.needsKeys || count+len(t.Revealed) == r.old.count
	r.needsKeys = r.needsKeys || !complete
	return complete
}
