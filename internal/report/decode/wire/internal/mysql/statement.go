package mysql

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// mostText is how many bytes of a statement are searched for its verb, and repeated by each execution.
const mostText = 16 << 10

type statement struct {
	text, verb   string
	begins, ends bool // a transaction
	changes      bool // rows
	secret       bool // it may hold a password

	parameters uint64
	types      []column          // of its last arguments
	long       map[uint64][]byte // arguments that were sent ahead
	columns    []column
}

const (
	comment = `/\*.*?\*/|(?:--\s|#)[^\n]*`
	literal = `'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"`
	quoted  = "`[^`]*`"
)

var (
	token   = regexp.MustCompile(`(?s)` + comment + `|` + literal + `|(?:` + quoted + `|[\pL\pN_.$@])+|[();]`)
	mark    = regexp.MustCompile(`(?s)` + comment + `|` + literal + `|` + quoted + `|\?|\$\d+`)
	heading = regexp.MustCompile(`(?s)^(?:\s|` + comment + `)+`)
	// credentials matches the statements that set or use the password of an account.
	credentials = regexp.MustCompile(`(?i)\bIDENTIFIED\s+(?:BY|WITH|VIA)\b|\b(?:MASTER|SOURCE)_PASSWORD\b|` +
		`(?:^|[;/\n'])\s*SET\s+PASSWORD\b|\bPASSWORD\s*\(\s*['"?]|\bPASSWORD\s+'|\bUSER\s*=\s*'[^']*'\s+PASSWORD\b`)
)

// before has the word that stands before the table of a statement.
var before = map[string]string{
	"SELECT": "FROM", "DELETE": "FROM", "INSERT": "INSERT", "REPLACE": "REPLACE", "UPDATE": "UPDATE", "LOAD": "TABLE",
}

// modifiers may stand between that word and the table.
var modifiers = []string{"LOW_PRIORITY", "HIGH_PRIORITY", "DELAYED", "IGNORE", "INTO"}

// newStatement reads a statement. A prepared one gets $1, $2 and so on for its question marks, because those are the
// names of its arguments, by which reports find the column of each.
func newStatement(text string, prepared bool) *statement {
	st := &statement{text: text, long: make(map[uint64][]byte), secret: credentials.MatchString(text)}
	st.classify(wordsOf(talk.Cut(text, mostText)))
	if st.secret {
		st.text = st.verb + " " + talk.Masked
	} else if n := 0; prepared {
		st.text = mark.ReplaceAllStringFunc(talk.Cut(text, mostText), func(found string) string {
			if found != "?" {
				return found
			}
			n++
			return "$" + strconv.Itoa(n)
		})
	}
	if !talk.IsText([]byte(st.text)) { // a driver has put binary arguments into it
		st.text = strings.ToValidUTF8(strings.ReplaceAll(st.text, "\x00", " "), " ")
	}
	return st
}

// wordsOf returns the words of the first statement of a text that stand outside of parentheses.
func wordsOf(text string) (words []string) {
	depth := 0
	for _, w := range token.FindAllString(text, -1) {
		switch {
		case w == ";" && len(words) > 0:
			return words
		case w == "(":
			depth++
		case w == ")":
			depth--
		case depth == 0 && !strings.ContainsAny(w[:1], `/-#'";`):
			words = append(words, w)
		}
	}
	return words
}

func (st *statement) classify(words []string) {
	find := func(word string) int {
		return slices.IndexFunc(words, func(w string) bool { return strings.EqualFold(w, word) })
	}
	main := slices.IndexFunc(words, func(w string) bool { return before[strings.ToUpper(w)] != "" })
	if find("WITH") == 0 && main > 0 {
		words = words[main:]
	} else if find("XA") == 0 && (find("COMMIT") == 1 || find("ROLLBACK") == 1) {
		words = words[1:]
	}
	if len(words) == 0 {
		st.verb = "query"
		return
	}
	st.verb = talk.Line(strings.ToUpper(words[0]))
	switch {
	case st.verb == "BEGIN" && find("NOT") != 1, st.verb == "START" && find("TRANSACTION") == 1:
		st.verb, st.begins = "BEGIN", true
	case st.verb == "COMMIT", st.verb == "ROLLBACK":
		st.ends = find("TO") < 0
	case before[st.verb] != "":
		st.changes = st.verb != "SELECT"
		i := find(before[st.verb]) + 1
		for i > 0 && i < len(words) && slices.Contains(modifiers, strings.ToUpper(words[i])) {
			i++
		}
		if i > 0 && i < len(words) {
			st.verb = talk.Line(st.verb + " " + strings.ReplaceAll(words[i], "`", ""))
		}
	}
}

// show puts the statement and its arguments into a message.
func (st *statement) show(m *talk.Message, arguments []value) {
	m.Add("statement", st.text)
	if st.secret {
		arguments = nil
	}
	literals := make(map[string]string)
	for i, v := range arguments {
		name := "$" + strconv.Itoa(i+1)
		m.Add(name, v.text)
		if literals[name] = v.text; v.quoted {
			literals[name] = "'" + talk.Line(v.text) + "'"
		}
	}
	text := heading.ReplaceAllString(talk.Cut(st.text, mostText), "")
	text = mark.ReplaceAllStringFunc(text, func(found string) string { return cmp.Or(literals[found], found) })
	m.Text = cmp.Or(talk.Line(text), st.verb)
}
