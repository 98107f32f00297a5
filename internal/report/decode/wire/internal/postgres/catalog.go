package postgres

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// A catalog has the columns of tables that the server has described on a connection. Binary COPY needs it, because
// its data names no types. A client has to know them too, so pgx prepares "select a, b from t" before it copies into
// those columns.
type catalog map[selection][]pgproto3.FieldDescription

// A selection is a table with a list of its columns, or with "*" for all. It is the same for all their spellings.
type selection struct{ table, columns string }

const (
	identifier = `(?:"(?:[^"]|"")*"|[\pL_][\pL\pN_$]*)`
	tableName  = `(` + identifier + `(?:\.` + identifier + `)*)`
	columnList = identifier + `(?:\s*,\s*` + identifier + `)*`
)

var (
	namePart    = regexp.MustCompile(identifier)
	plainSelect = regexp.MustCompile(
		`(?i)^select\s+(\*|` + columnList + `)\s+from\s+` + tableName + `(?:\s*;?$|\s+(?:where|order|limit)\b)`)
	plainCopy = regexp.MustCompile(
		`(?i)^copy\s+(?:binary\s+)?` + tableName + `\s*(?:\(\s*(` + columnList + `)\s*\))?\s*(?:from|to)\s+std`)
)

// learn notes the columns of a described statement, if it only selects columns of one table.
func (c catalog) learn(st *statement) {
	if m := plainSelect.FindStringSubmatch(withoutHeading(talk.Cut(st.text, mostText))); m != nil {
		c[selectionOf(m[2], m[1])] = st.columns
	}
}

// copied returns the columns of the COPY with which a text begins, or nil if the server has not described them.
func (c catalog) copied(text string) []pgproto3.FieldDescription {
	if m := plainCopy.FindStringSubmatch(withoutHeading(talk.Cut(text, mostText))); m != nil {
		return c[selectionOf(m[1], m[2])]
	}
	return nil
}

func selectionOf(table, columns string) selection {
	return selection{quoted(table), cmp.Or(quoted(columns), "*")}
}

// quoted returns the identifiers of a text, each in quotes. One that had none stands for its name in lower case.
func quoted(text string) string {
	names := namePart.FindAllString(text, -1)
	for i, name := range names {
		if name[0] != '"' {
			names[i] = `"` + strings.ToLower(name) + `"`
		}
	}
	return strings.Join(names, " ")
}
