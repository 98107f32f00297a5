package postgres

// This file reads what the plugin test_decoding prints, such as:
//
//	BEGIN 735
//	table public.orders: UPDATE: id[integer]:18 state[text]:'paid'
//	COMMIT 735 (at 2000-01-01 00:00:13.712+00)

import (
	"bytes"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A database is what the server says of one.
type database struct {
	Name   string
	Tables map[string]table // by the names that the lines have
	Lines  []string

	rows  map[[2]string]*row // that are there now, by their table and key
	count int                // of all rows so far
}

type table struct {
	Name string // as statements have it; a partition has that of its root
	Key  []string
}

type row struct {
	number int
	fields []trace.Field
}

// readLogs returns a log for each database. The text may speak of one several times, for one stretch of the log after
// the other. Whole says that no stretch is missing.
func readLogs(text []byte, whole bool) (logs []trace.ChangeLog) {
	var all []*database
	for in := json.NewDecoder(bytes.NewReader(text)); in.More(); {
		var part database
		if err := in.Decode(&part); err != nil {
			return []trace.ChangeLog{{Protocol: "postgres", Unread: err.Error()}}
		}
		whole = whole && len(part.Lines) < trace.MostChanges
		i := slices.IndexFunc(all, func(d *database) bool { return d.Name == part.Name })
		if i < 0 {
			i, all = len(all), append(all, &database{Name: part.Name, rows: make(map[[2]string]*row)})
			logs = append(logs, trace.ChangeLog{Protocol: "postgres"})
		}
		all[i].Tables, all[i].Lines = part.Tables, part.Lines
		logs[i].Commits = append(logs[i].Commits, all[i].commits()...)
	}
	for i := range logs {
		logs[i].Whole = whole
	}
	return logs
}

const name = `(?:"(?:[^"]|"")*"|[^\s".:,\[]+)`

var (
	commitLine = regexp.MustCompile(`^COMMIT (\d+) \(at (.*)\)$`)
	changeLine = regexp.MustCompile(`^table ((?:` + name + `\.` + name + `(?:, )?)+): ([A-Z]+):`)
	tableName  = regexp.MustCompile(name + `\.` + name)
	column     = regexp.MustCompile(`^ (` + name + `)\[(?:"[^"]*"|[^"])*?\]:(B?'(?:[^']|'')*'|\S+)`)
)

func (d *database) commits() (all []trace.Commit) {
	var changes []trace.Change
	for _, line := range d.Lines {
		if m := changeLine.FindStringSubmatch(line); m != nil {
			for _, name := range tableName.FindAllString(m[1], -1) {
				changes = append(changes, d.apply(name, m[2], line[len(m[0]):])...)
			}
		} else if m := commitLine.FindStringSubmatch(line); m != nil && changes != nil {
			clock, _ := time.Parse("2006-01-02 15:04:05.999999-07", m[2]) // else no moment of the run fits
			all, changes = append(all, trace.Commit{ID: m[1], Clock: clock, Changes: changes}), nil
		}
	}
	return all
}

// apply returns the changes of one line, and keeps the rows up to date.
func (d *database) apply(name, verb, rest string) (changes []trace.Change) {
	t, ok := d.Tables[name]
	if !ok { // it was dropped or renamed
		t.Name = strings.TrimPrefix(name, "public.")
	}
	if verb == "TRUNCATE" {
		byAge := func(a, b [2]string) int { return d.rows[a].number - d.rows[b].number }
		for _, id := range slices.SortedFunc(maps.Keys(d.rows), byAge) {
			if r := d.rows[id]; id[0] == name {
				changes = append(changes, trace.Change{Verb: verb, Table: t.Name, Key: id[1], Row: r.number, Fields: r.fields})
				delete(d.rows, id)
			}
		}
		return changes
	}
	var oldKey []trace.Field
	if after, ok := strings.CutPrefix(rest, " old-key:"); ok {
		oldKey, rest = columns(after)
		rest = strings.TrimPrefix(rest, " new-tuple:")
	}
	c := trace.Change{Verb: verb, Table: t.Name}
	c.Fields, _ = columns(rest)
	if c.Key = t.keyOf(c.Fields); c.Key == "" {
		return []trace.Change{c}
	}
	id := [2]string{name, c.Key}
	was := id
	if key := t.keyOf(oldKey); key != "" {
		was[1] = key
	}
	r := d.rows[was]
	if delete(d.rows, was); r == nil {
		d.count++
		r = &row{number: d.count}
	}
	if c.Row = r.number; verb == "DELETE" {
		if r.fields != nil {
			c.Fields = r.fields
		}
		return []trace.Change{c}
	}
	for i, f := range c.Fields {
		switch j := slices.IndexFunc(r.fields, func(old trace.Field) bool { return old.Name == f.Name }); {
		case j < 0:
		case f.Value == "unchanged-toast-datum":
			c.Fields[i] = r.fields[j]
		case f != r.fields[j]:
			c.Old = append(c.Old, r.fields[j])
		}
	}
	r.fields, d.rows[id] = c.Fields, r
	return []trace.Change{c}
}

// columns reads the columns at the beginning of a text.
func columns(text string) (fields []trace.Field, rest string) {
	for m := column.FindStringSubmatch(text); m != nil; m = column.FindStringSubmatch(text) {
		value := unquote(m[2], "'")
		if m[2] == "null" {
			value = "NULL"
		}
		fields, text = append(fields, trace.Field{Name: unquote(m[1], `"`), Value: value}), text[len(m[0]):]
	}
	return fields, text
}

func unquote(text, quote string) string {
	if len(text) < 2 || !strings.HasPrefix(text, quote) || !strings.HasSuffix(text, quote) {
		return text
	}
	return strings.ReplaceAll(text[1:len(text)-1], quote+quote, quote)
}

// keyOf returns the key of a row as "id=18", or "" if a part of it is missing.
func (t table) keyOf(fields []trace.Field) string {
	var parts []string
	for _, name := range t.Key {
		i := slices.IndexFunc(fields, func(f trace.Field) bool { return f.Name == name })
		if i < 0 {
			return ""
		}
		parts = append(parts, name+"="+fields[i].Value)
	}
	return strings.Join(parts, ", ")
}
