package paths

import (
	"cmp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/match"
)

// A token is a word that may be the name of something: a number, a word with digits, or a long random id.
type token struct {
	text   string
	part   *part
	column *column
}

// A part is a piece of an item that is about one thing: a row, a record, an element of a list, or all the rest.
type part struct {
	item    *flow.Item
	partner *part // It links the main parts of a request and its response, in both directions.
}

// A column has all tokens of a slot, in the order of their events.
type column struct {
	slot
	tokens []*token
}

// sample returns an item of the column's hop.
func (c *column) sample() *flow.Item { return c.tokens[0].part.item }

// A span is where a part lies in a field.
type span struct {
	field, begin, end int
	part              *part
}

// A vocabulary has the tokens of a run.
type vocabulary struct {
	columns []*column // They are in the order of their first tokens.
	bySlot  map[slot]*column
	byText  map[string][]*token
	// Each item has a main part, which covers all that lies outside its spans. The spans are in order.
	main  map[*flow.Item]*part
	spans map[*flow.Item][]span
	// Polling returns the same result many times, so only the first such response has tokens.
	repeats map[*flow.Item][]*flow.Item
}

func newVocabulary(run *flow.Run, withFiles bool) *vocabulary {
	v := &vocabulary{
		bySlot:  make(map[slot]*column),
		byText:  make(map[string][]*token),
		main:    make(map[*flow.Item]*part),
		spans:   make(map[*flow.Item][]span),
		repeats: make(map[*flow.Item][]*flow.Item),
	}
	type result struct{ from, to, request, data string }
	firsts := make(map[result]*flow.Item)
	for _, it := range run.Items {
		if len(it.Fields) == 0 || it.Kind == action.Write && !withFiles {
			continue
		}
		if data := it.Contents(); it.IsReadResult() && len(data) > 0 {
			key := result{it.From, it.To, it.Request.Text, strings.Join(data, "\n")}
			if first := firsts[key]; first != nil {
				v.repeats[first] = append(v.repeats[first], it)
				continue
			}
			firsts[key] = it
		}
		v.addParts(it)
		v.addTokens(it)
	}
	return v
}

func (v *vocabulary) withRepeats(it *flow.Item) []*flow.Item {
	return append([]*flow.Item{it}, v.repeats[it]...)
}

func (v *vocabulary) addParts(it *flow.Item) {
	main := &part{item: it}
	v.main[it] = main
	if request := v.main[it.Request]; request != nil && it.Request.Response == it {
		main.partner, request.partner = request, main
	}
	several := len(flow.Filter(it.Fields, beginsRecord)) > 1
	current := main
	for n, f := range it.Fields {
		text := flow.Unescaped(f)
		if several && beginsRecord(f) {
			current = &part{item: it}
		}
		if current != main {
			v.spans[it] = append(v.spans[it], span{n, 0, len(text), current})
		} else if it.Decoded != nil {
			for _, e := range match.Elements(text) {
				v.spans[it] = append(v.spans[it], span{n, e.Begin, e.End, &part{item: it}})
			}
		}
	}
}

func (v *vocabulary) addTokens(it *flow.Item) {
	hop := it.Hop()
	for n, f := range it.Fields {
		text := flow.Unescaped(f)
		depth, scanned := 0, 0
		for i, word := range match.Tokens(text) {
			depth += strings.Count(text[scanned:i], "{") - strings.Count(text[scanned:i], "}")
			scanned = i
			number := match.IsNumber(word)
			if !mayIdentify(it, f, number) {
				continue
			}
			s := slot{hop, f.Name, labelOf(it, n, text, i), isNested(it, text, i, depth), number}
			c := v.bySlot[s]
			if c == nil {
				c = &column{slot: s}
				v.bySlot[s] = c
				v.columns = append(v.columns, c)
			}
			t := &token{word, v.partAt(it, n, i), c}
			c.tokens = append(c.tokens, t)
			v.byText[word] = append(v.byText[word], t)
		}
	}
}

// partAt returns the part at a position of a field. It returns nil if the item has no tokens of its own.
func (v *vocabulary) partAt(it *flow.Item, field, i int) *part {
	spans := v.spans[it]
	n, found := slices.BinarySearchFunc(spans, i, func(s span, i int) int { return cmp.Or(s.field-field, s.begin-i) })
	if !found {
		n--
	}
	if n >= 0 && spans[n].field == field && i < spans[n].end {
		return spans[n].part
	}
	return v.main[it]
}
