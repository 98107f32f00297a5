package footprint

import (
	"regexp"
	"slices"
	"strings"
)

// No statement is parsed. It touches each table that any of its words names, and it writes all of those if any of its
// keywords may write. That is too much for some statements, but too little for none.

// A Catalog has the user's objects in a server of PostgreSQL, by the first word of their names.
type Catalog map[string][]Object

// An Object is one thing that happens if a statement has some name.
type Object struct {
	Name string
	Kind Kind
	// SQL need not be a statement, since only its words count.
	SQL string
}

// A Kind says how an object is used.
type Kind string

const (
	Table Kind = "table" // or a view, or a sequence
	// Alias reads or writes the names in its SQL along with its own, as a view and a partition do.
	Alias Kind = "alias"
	// Runs is SQL that runs each time, such as the body of a function, or a policy.
	Runs Kind = "runs"
	// RunsOnWrite is SQL for a trigger, a default value or a foreign key.
	RunsOnWrite Kind = "runs on write"
	// Opaque may do anything, as a function in Python or a foreign table may.
	Opaque Kind = "opaque"
)

// Add adds an object.
func (c Catalog) Add(o Object) {
	key := anyStatement
	if name := words(o.Name); len(name) > 0 {
		key = name[0]
	}
	c[key] = append(c[key], o)
}

// anyStatement is the key of the objects whose names have no word.
const anyStatement = ""

var (
	// plainStatements leave nothing in their session that a later request could meet, once their transaction has ended.
	plainStatements = []string{
		"select", "with", "values", "table", "insert", "update", "delete", "merge", "copy", "truncate", "lock", "call",
		"begin", "start", "commit", "end", "rollback", "abort", "savepoint", "release", "show", "deallocate", "discard",
		"set local", "set transaction", "set constraints",
	}
	// writingWords also have those that lock rows, as in FOR UPDATE and FOR SHARE.
	writingWords = []string{
		"insert", "update", "delete", "merge", "copy", "truncate", "lock", "share", "refresh", "into",
		"nextval", "setval",
	}
	opaqueWords = []string{
		"execute", "create", "alter", "drop", "grant", "revoke", "notify", "set_config", "lowrite", "loread",
	}
)

// isOpaque also has the server's own functions and tables, such as pg_advisory_lock, and those of large objects.
func isOpaque(word string) bool {
	isOfServer := strings.HasPrefix(word, "pg_") && word != "pg_catalog" || strings.HasPrefix(word, "lo_")
	return isOfServer || slices.Contains(opaqueWords, word)
}

// Touches returns the footprint of some statements, which semicolons divide.
func (c Catalog) Touches(sql string) Set {
	if c == nil || slices.ContainsFunc(statements(sql), isUnusual) {
		return Anything()
	}
	w := walk{Catalog: c, seen: make(map[use]bool), set: Set{Places: make(map[string]bool)}}
	w.text(sql, false)
	return Union(w.set)
}

// OnlyReads reports whether some statements neither write nor commit.
func (c Catalog) OnlyReads(sql string) bool {
	commits := func(statement []string) bool { return statement[0] == "commit" || statement[0] == "end" }
	return c.Touches(sql).Writes().IsEmpty() && !slices.ContainsFunc(words(keywords(sql)), isWriting) &&
		!slices.ContainsFunc(statements(sql), commits)
}

func isWriting(word string) bool { return slices.Contains(writingWords, word) }

func isUnusual(statement []string) bool {
	firstTwo := strings.Join(statement[:min(2, len(statement))], " ")
	return !slices.Contains(plainStatements, statement[0]) && !slices.Contains(plainStatements, firstTwo)
}

// A walk follows the names of a statement through the catalog.
type walk struct {
	Catalog
	seen map[use]bool
	set  Set
}

type use struct {
	name   string
	writes bool
}

func (w *walk) text(sql string, writes bool) {
	for _, word := range words(keywords(sql)) {
		writes = writes || isWriting(word)
		w.set.IsUnknown = w.set.IsUnknown || isOpaque(word)
	}
	for _, word := range append(words(sql), anyStatement) { // a literal may name a table too
		w.name(use{word, writes})
	}
}

func (w *walk) name(u use) {
	if w.seen[u] {
		return
	}
	w.seen[u] = true
	for _, o := range w.Catalog[u.name] {
		switch o.Kind {
		case Table:
			place := "table " + u.name
			w.set.Places[place] = w.set.Places[place] || u.writes
		case Alias:
			w.text(o.SQL, u.writes)
		case Runs:
			w.text(o.SQL, false)
		case RunsOnWrite:
			if u.writes {
				w.text(o.SQL, false)
			}
		default:
			w.set.IsUnknown = true
		}
	}
}

var (
	quoted = regexp.MustCompile(`(?s)--[^\n\r]*|/\*.*?\*/|'[^']*'|"[^"]*"`)
	// hardToRead matches an escape, a dollar quote, and a comment within a comment.
	hardToRead = regexp.MustCompile(`(?s)\\|\$(?:[^\s\d$,)][^\s$]*)?\$|/\*(?:[^*]|\*+[^*/])*/\*`)
)

// keywords returns SQL without its comments, literals and quoted names, if it is certain where those end.
func keywords(sql string) string {
	if hardToRead.MatchString(sql) {
		return sql
	}
	return quoted.ReplaceAllStringFunc(sql, func(text string) string {
		if text[0] == '"' && isOpaqueName(text) {
			return text
		}
		return " "
	})
}

// isOpaqueName reports whether a quoted name is one of the server's own, such as "pg_notify".
func isOpaqueName(text string) bool {
	isOpaqueFunction := func(word string) bool { return strings.Contains(word, "_") && isOpaque(word) }
	return slices.ContainsFunc(words(text), isOpaqueFunction)
}

// statements returns the keywords of each statement that has any.
func statements(sql string) (all [][]string) {
	for statement := range strings.SplitSeq(keywords(sql), ";") {
		if list := words(statement); len(list) > 0 {
			all = append(all, list)
		}
	}
	return all
}

// words returns all that may be a name or a keyword, in lower case and no longer than the server keeps it.
func words(sql string) []string {
	const maxName = 60 // bytes; the server may cut a name there to keep a character whole
	all := strings.FieldsFunc(sql, func(r rune) bool {
		isLetter := 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || r >= 0x80
		return !isLetter && r != '_' && (r < '0' || r > '9')
	})
	for i, word := range all {
		all[i] = strings.ToLower(word[:min(len(word), maxName)])
	}
	return all
}
