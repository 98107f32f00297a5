// Package sqltext reads what reports need to know from the text of an SQL statement.
//
// It uses patterns instead of a grammar, because it has to accept the dialects of PostgreSQL and MySQL, and statements
// that the recorder has cut short. The price is that a keyword inside a string literal or a comment can mislead it.
package sqltext

import (
	"regexp"
	"strings"
)

// A Statement is what the text of a statement says. A field is zero if the text does not have the form that it needs.
type Statement struct {
	// Targets are the tables that the statement changes, in the form of [TableName].
	Targets []string
	// Operations lists which of INSERT, UPDATE, DELETE and TRUNCATE the text mentions.
	Operations []string
	// Upsert says that an INSERT may update an existing row instead.
	Upsert bool
	// MayCall says that the text has a parenthesis, so it may call a function.
	MayCall bool

	// Where has the conditions of a WHERE clause that consists only of equalities.
	Where []Equality
	// Assigned has the columns that an UPDATE with such a clause sets to values from the client, in lower case.
	// A column that is set to an expression such as "n + 1" is not among them.
	Assigned []string

	// HasParameters says that the data is sent apart from the text.
	HasParameters bool
	// Columns maps a parameter such as "$1" to the column that it is compared with or stored in.
	Columns map[string]string

	// ToSavepoint says that a ROLLBACK undoes only a part of its transaction.
	ToSavepoint bool
	// Durability says that the statement mentions the setting synchronous_commit.
	Durability bool

	// State is the kind of session state that the statement creates, uses or releases.
	State State
	// Releases says that the session no longer has that state afterwards.
	Releases bool
	// ResetsSession says that the statement is DISCARD ALL.
	ResetsSession bool
}

// An Equality compares a column with either a parameter, such as "$1", or a literal, which is given without quotes.
type Equality struct{ Column, Parameter, Literal string }

// A State is something that outlasts a transaction in a session of PostgreSQL.
type State int

// These are the kinds of state that PgBouncer's table of features lists.
const (
	NoState State = iota
	AdvisoryLock
	PreparedStatement
	Setting
	Subscription
	TemporaryTable
)

var states = []struct {
	state   State
	pattern *regexp.Regexp
}{
	{AdvisoryLock, regexp.MustCompile(`PG_(?:TRY_)?ADVISORY_(?:UN)?LOCK(?:_SHARED|_ALL)?\s*\(`)},
	{PreparedStatement, regexp.MustCompile(`^\s*(?:PREPARE\s+\S+\s*(?:\(|AS\b)|DEALLOCATE\b|EXECUTE\b)`)},
	{Setting, regexp.MustCompile(`^\s*(?:SET\s+(?:SESSION\s+)?[\w.]+\s*(?:=|TO\b)|SET\s+ROLE\b|RESET\b)`)},
	{Subscription, regexp.MustCompile(`^\s*(?:UN)?LISTEN\b`)},
	{TemporaryTable, regexp.MustCompile(`^\s*CREATE\s+TEMP(?:ORARY)?\s`)},
}

var (
	releases    = regexp.MustCompile(`\bPG_ADVISORY_UNLOCK|^\s*(?:DEALLOCATE|RESET|UNLISTEN)\b|\bON\s+COMMIT\s+DROP\b`)
	toSavepoint = regexp.MustCompile(`ROLLBACK\s+(?:\w+\s+)?TO\s`)
)

// Parse reads a statement. It accepts any text.
func Parse(text string) Statement {
	upper := strings.ToUpper(text)
	s := Statement{
		Targets:       targets(text),
		Upsert:        strings.Contains(upper, "DO UPDATE"),
		MayCall:       strings.Contains(text, "("),
		HasParameters: strings.Contains(text, "$1"),
		ToSavepoint:   toSavepoint.MatchString(upper),
		Durability:    strings.Contains(upper, "SYNCHRONOUS_COMMIT"),
		ResetsSession: strings.HasPrefix(upper, "DISCARD ALL"),
	}
	for _, operation := range []string{"INSERT", "UPDATE", "DELETE", "TRUNCATE"} {
		if strings.Contains(upper, operation) {
			s.Operations = append(s.Operations, operation)
		}
	}
	if strings.Contains(upper, "WHERE") {
		s.Where, s.Assigned = whereAndSet(text)
	}
	if s.HasParameters {
		s.Columns = parameterColumns(text)
	}
	for _, kind := range states {
		if kind.pattern.MatchString(upper) {
			s.State, s.Releases = kind.state, releases.MatchString(upper)
			break
		}
	}
	return s
}

// TableName returns a name in the form in which tables are compared: in lower case, without schema and quotes.
func TableName(name string) string {
	return strings.ToLower(withoutQuotes.Replace(name[strings.LastIndexByte(name, '.')+1:]))
}

var withoutQuotes = strings.NewReplacer(`"`, "", "`", "")

var target = regexp.MustCompile(`(?i)\b(?:(?:INSERT|IGNORE|REPLACE|MERGE)\s+INTO|(FOR\s+|KEY\s+|DO\s+)?UPDATE|` +
	`DELETE\s+FROM|COPY|TRUNCATE(?:\s+TABLE)?)\s+(?:ONLY\s+)?([\pL\pN_."\x60]+)`)

func targets(text string) (tables []string) {
	for _, m := range target.FindAllStringSubmatch(text, -1) {
		if m[1] == "" { // The word after FOR UPDATE, KEY UPDATE or DO UPDATE is not a table.
			tables = append(tables, TableName(m[2]))
		}
	}
	return tables
}

var (
	clauses = regexp.MustCompile(
		`(?is)(?:\sSET\s(.*?))?\sWHERE\s(.*?)(?:\s(?:FOR|RETURNING|LIMIT|ORDER)\s.*|;\s*)?$`)
	and      = regexp.MustCompile(`(?i)\s+AND\s+`)
	equality = regexp.MustCompile(`^\s*"?(?:\w+\.)?(\w+)"?\s*=\s*(?:(\$\d+)|('[^']*'|-?\d+))\s*$`)
)

func whereAndSet(text string) (where []Equality, assigned []string) {
	found := clauses.FindStringSubmatch(strings.ReplaceAll(text, "`", ""))
	if found == nil {
		return nil, nil
	}
	for _, condition := range and.Split(found[2], -1) {
		m := equality.FindStringSubmatch(condition)
		if m == nil {
			return nil, nil
		}
		where = append(where, Equality{Column: m[1], Parameter: m[2], Literal: strings.Trim(m[3], "'")})
	}
	for assignment := range strings.SplitSeq(found[1], ",") {
		if m := equality.FindStringSubmatch(assignment); m != nil {
			assigned = append(assigned, strings.ToLower(m[1]))
		}
	}
	return where, assigned
}

var (
	inserted = regexp.MustCompile(`(?is)\(([^()]*)\)\s*VALUES\s*\(([^()]*)\)`)
	compared = regexp.MustCompile(`([A-Za-z_]\w*)["\x60]?\s*(?:=\s*(?i:ANY\s*\(\s*)?|\s(?i:IN)\s*\(\s*)(\$\d+|'[^']*')`)
)

func parameterColumns(text string) map[string]string {
	columns := make(map[string]string)
	add := func(operand, column string) {
		if strings.HasPrefix(operand, "$") && columns[operand] == "" {
			columns[operand] = column
		}
	}
	for _, m := range compared.FindAllStringSubmatch(text, -1) {
		add(m[2], m[1])
	}
	if m := inserted.FindStringSubmatch(text); m != nil {
		names, values := strings.Split(m[1], ","), strings.Split(m[2], ",")
		for i := range min(len(names), len(values)) {
			add(strings.TrimSpace(values[i]), strings.Trim(names[i], " \t\n\"`"))
		}
	}
	return columns
}
