package postgres

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// mostText is how many bytes of a prepared statement each execution repeats.
const mostText = 16 << 10

type statement struct {
	text, verb   string
	begins, ends bool // a transaction
	routine      bool
	types        []uint32 // of its parameters
	columns      []pgproto3.FieldDescription
}

// A portal is a statement with its parameters.
type portal struct {
	*statement
	bind pgproto3.Bind
}

var (
	noise       = regexp.MustCompile(`(?s)--[^\n]*|/\*.*?\*/|'[^']*'`)
	token       = regexp.MustCompile(`[\pL_"][\pL\pN_."$]*|[();]`)
	placeholder = regexp.MustCompile(`\$\d+`)
)

// before has the word that stands before the table of a statement.
var before = map[string]string{
	"SELECT": "FROM", "DELETE": "FROM", "INSERT": "INTO", "MERGE": "INTO", "UPDATE": "UPDATE", "COPY": "COPY",
}

func newStatement(text string, types []uint32) *statement {
	st := &statement{text: text, types: types}
	var words []string // outside of parentheses
	depth := 0
	for _, w := range token.FindAllString(noise.ReplaceAllString(talk.Cut(text, mostText), " "), -1) {
		switch {
		case w == "(":
			depth++
		case w == ")":
			depth--
		case depth == 0 && (w != ";" || len(words) > 0):
			words = append(words, w)
		}
	}
	if len(words) == 0 {
		st.verb, st.routine = "ping", !strings.Contains(text, "(")
		return st
	}
	find := func(word string) int {
		return slices.IndexFunc(words, func(w string) bool { return strings.EqualFold(w, word) })
	}
	main := slices.IndexFunc(words, func(w string) bool { return before[strings.ToUpper(w)] != "" })
	if find("WITH") == 0 && main > 0 {
		words = words[main:]
	}
	st.verb = strings.ToUpper(words[0])
	switch st.verb {
	case "BEGIN", "START":
		st.verb, st.begins = "BEGIN", true
	case "COMMIT", "END":
		st.verb, st.ends = "COMMIT", find("CHAIN") < 0
	case "ROLLBACK", "ABORT":
		st.verb, st.ends = "ROLLBACK", find("TO") < 0 && find("CHAIN") < 0
	case "DEALLOCATE", "DISCARD":
		st.routine = true
	case "COPY":
		if find("TO") == 1 { // it copies a query, which is in parentheses
			return st
		}
		if find("BINARY") == 1 {
			words = slices.Delete(words, 1, 2)
		}
	}
	if i := find(before[st.verb]); i >= 0 && i+1 < len(words) && words[i+1] != ";" {
		st.verb += " " + strings.ReplaceAll(words[i+1], `"`, "")
	}
	return st
}

// learn reads what the server says of the types of a statement.
func (st *statement) learn(kind byte, body []byte) {
	var parameters pgproto3.ParameterDescription
	var rows pgproto3.RowDescription
	if kind == 't' && parameters.Decode(body) == nil {
		st.types = parameters.ParameterOIDs
	}
	if kind == 'T' && rows.Decode(body) == nil {
		st.columns = rows.Fields
	}
}

// show puts the statement and its parameters into a message.
func (p *portal) show(m *talk.Message) {
	text := p.text
	if len(p.bind.Parameters) > 0 {
		text = talk.Cut(text, mostText)
	}
	m.Add("statement", text)
	literals := make(map[string]string)
	for i, data := range p.bind.Parameters {
		name, oid := "$"+strconv.Itoa(i+1), uint32(0)
		if i < len(p.types) {
			oid = p.types[i]
		}
		v := value(oid, format(p.bind.ParameterFormatCodes, i), data)
		m.Add(name, v)
		if _, err := strconv.ParseFloat(v, 64); err != nil && data != nil {
			v = "'" + talk.Line(v) + "'"
		}
		literals[name] = v
	}
	m.Text = talk.Line(placeholder.ReplaceAllStringFunc(talk.Line(withoutHeading(text)), func(name string) string {
		return cmp.Or(literals[name], name)
	}))
	m.Text = cmp.Or(m.Text, p.verb)
}

// withoutHeading leaves out the comments before a statement.
func withoutHeading(text string) string {
	for text = strings.TrimSpace(text); strings.HasPrefix(text, "--"); text = strings.TrimSpace(text) {
		_, text, _ = strings.Cut(text, "\n")
	}
	return text
}

// row returns a row as "id=order-18, amount=3".
func (p *portal) row(body []byte) string {
	var row pgproto3.DataRow
	if row.Decode(body) != nil {
		return talk.Show(body)
	}
	return showRow(p.columns, p.bind.ResultFormatCodes, row.Values)
}

// showRow returns values with the names of their columns, as far as those are known.
func showRow(columns []pgproto3.FieldDescription, formats []int16, values [][]byte) string {
	parts := make([]string, len(values))
	for i, data := range values {
		name, oid := "", uint32(0)
		if i < len(columns) {
			name, oid = talk.Cut(string(columns[i].Name), 64)+"=", columns[i].DataTypeOID
		}
		parts[i] = name + value(oid, format(formats, i), data)
	}
	return strings.Join(parts, ", ")
}

// outcome says what statements have done, by the server's tags.
func outcome(tags []string, rows int) string {
	for i, tag := range tags {
		if n, err := strconv.Atoi(tag[strings.LastIndexByte(tag, ' ')+1:]); err == nil {
			tags[i] = talk.Count(n, "row")
		}
	}
	if len(tags) == 0 {
		return talk.Count(rows, "row")
	}
	return strings.Join(tags, "; ")
}

// format returns the format of a value. One code stands for all values.
func format(codes []int16, i int) int16 {
	if len(codes) == 0 {
		return pgtype.TextFormatCode
	}
	return codes[min(i, len(codes)-1)]
}
