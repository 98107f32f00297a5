package follow

import (
	"cmp"
	"iter"
	"slices"
	"strings"
)

// A token is a word that may be the name of something: a number, a word with digits, or a long random id.
type token struct {
	text   string
	part   *part
	column *column
}

// A part is a piece of a carrier that is about one thing: a row, a record, an element of a list, or all the rest.
type part struct {
	by      *carrier
	partner *part // the part of the answer for that of a request, and the other way round
}

// A slot is a place where tokens of one kind stand: after a label, in a field of the carriers of one hop.
type slot struct {
	hop          hop
	field, label string
	nested       bool // it is inside a document, so a label such as id says nothing about the table or route
	number       bool
}

// A column has all tokens of a slot, in the order of their events.
type column struct {
	slot
	tokens []*token
}

// A span is where a part lies in a field.
type span struct {
	field, begin, end int
	part              *part
}

// A vocabulary has the tokens of a run.
type vocabulary struct {
	columns []*column // in the order of their first tokens
	bySlot  map[slot]*column
	byText  map[string][]*token
	main    map[*carrier]*part
	spans   map[*carrier][]span     // of the other parts, by field and then by beginning
	repeats map[*carrier][]*carrier // later answers that say the same, and have no tokens of their own
}

// vocabulary returns the tokens of the run. Those in files are needed only to follow a number.
func (r *record) vocabulary(files bool) *vocabulary {
	if v := r.vocabularies[files]; v != nil {
		return v
	}
	v := &vocabulary{
		bySlot: make(map[slot]*column), byText: make(map[string][]*token), main: make(map[*carrier]*part),
		spans: make(map[*carrier][]span), repeats: make(map[*carrier][]*carrier),
	}
	type saying struct{ to, question, data string }
	said := make(map[saying]*carrier)
	for _, c := range r.carriers {
		if len(c.Fields) == 0 || c.kind == File && !files {
			continue
		}
		if data := contents(c); c.reads() && len(data) > 0 {
			key := saying{c.To, c.From + " " + c.request.Text, strings.Join(data, "\n")}
			if first := said[key]; first != nil {
				v.repeats[first] = append(v.repeats[first], c)
				continue
			}
			said[key] = c
		}
		v.add(c)
	}
	r.vocabularies[files] = v
	return v
}

// add splits a carrier into its parts, and notes their tokens.
func (v *vocabulary) add(c *carrier) {
	main := &part{by: c}
	if v.main[c] = main; c.request != nil && c.request.reply == c && v.main[c.request] != nil {
		main.partner = v.main[c.request]
		main.partner.partner = main
	}
	items := 0
	for _, f := range c.Fields {
		if beginsItem(f) {
			items++
		}
	}
	h, current := c.hop(), main
	for n, f := range c.Fields {
		text := searched(f)
		if items > 1 && beginsItem(f) {
			current = &part{by: c}
		}
		if current != main {
			v.spans[c] = append(v.spans[c], span{n, 0, len(text), current})
		} else if c.Decoded != nil {
			for _, e := range elements(text) {
				v.spans[c] = append(v.spans[c], span{n, e[0], e[1], &part{by: c}})
			}
		}
		depth, scanned := 0, 0
		for i, word := range tokens(text) {
			depth += strings.Count(text[scanned:i], "{") - strings.Count(text[scanned:i], "}")
			scanned = i
			s := slot{hop: h, field: f.Name, number: strings.Trim(word, "0123456789") == ""}
			if s.number && !holdsNumbers(c, f) || !s.number && c.kind == File {
				continue
			}
			s.label, s.nested = labelOf(c, n, text, i), nested(c, text, i, depth)
			col := v.bySlot[s]
			if col == nil {
				col = &column{slot: s}
				v.bySlot[s], v.columns = col, append(v.columns, col)
			}
			t := &token{word, v.partAt(c, n, i), col}
			col.tokens, v.byText[word] = append(col.tokens, t), append(v.byText[word], t)
		}
	}
}

// partAt returns the part that has a position of a field. It is nil if the carrier only repeats an earlier one.
func (v *vocabulary) partAt(c *carrier, field, i int) *part {
	spans := v.spans[c]
	n, found := slices.BinarySearchFunc(spans, i, func(s span, i int) int { return cmp.Or(s.field-field, s.begin-i) })
	if !found {
		n--
	}
	if n >= 0 && spans[n].field == field && i < spans[n].end {
		return spans[n].part
	}
	return v.main[c]
}

// longID is the length from which a word counts as a token even without a digit.
const longID = 20

// tokens yields the tokens of a text with their positions. Parts of times and of fractions are none.
func tokens(text string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for i := 0; i < len(text); i++ {
			if !wordy(text[i]) {
				continue
			}
			begin, digits := i, false
			for ; i < len(text) && (wordy(text[i]) || text[i] == '-' && joined(text, i-1, +1)); i++ {
				digits = digits || digit(text[i])
			}
			whole := !joined(text, begin, -1) && !joined(text, i-1, +1)
			if whole && (digits || i-begin >= longID) && !yield(begin, text[begin:i]) {
				return
			}
		}
	}
}

// elements returns where the elements of the outermost lists of documents begin and end, as in [{…}, {…}] and
// [[…], […]]. A list with only one element is not split.
func elements(text string) (all [][2]int) {
	type bracket struct {
		begin    int
		plain    bool // it is no list, or holds something else than documents
		children [][2]int
	}
	var open []bracket
	for i := range len(text) {
		switch c := text[i]; {
		case c == '[' || c == '{':
			open = append(open, bracket{begin: i, plain: c == '{'})
		case len(open) == 0:
		case c == ']' || c == '}':
			b := open[len(open)-1]
			if open = open[:len(open)-1]; len(open) > 0 {
				parent := &open[len(open)-1]
				parent.children = append(parent.children, [2]int{b.begin, i + 1})
			}
			if !b.plain && len(b.children) > 1 {
				for len(all) > 0 && all[len(all)-1][0] > b.begin {
					all = all[:len(all)-1]
				}
				all = append(all, b.children...)
			}
		case wordy(c):
			open[len(open)-1].plain = true
		}
	}
	return all
}
