// Package match finds values such as order-18 in texts whose format is unknown. It matches only whole tokens, so
// order-1 is not found in order-18, and 18 is not found in 12:18:00.
package match

import (
	"iter"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/terrella-go/terrella/internal/base/source"
)

// A Pattern finds a value, and other values of the same shape. Two values have the same shape if they differ only in
// their numbers, or if both are random ids of the same length. The zero Pattern finds nothing.
type Pattern struct {
	Value string
	// Noun says what a number stands for, in lower case. It may be empty.
	Noun string
	// Number says that the value consists of digits, and Random that it looks like a random id.
	Number, Random bool
}

var (
	nounAndNumber = regexp.MustCompile(`^(?:([A-Za-z_]+) )?([0-9]+)$`)
	randomID      = regexp.MustCompile(`^(?:[0-9a-f-]{16,}|[0-9A-Z-]{16,})$`)
)

// Parse returns the pattern for a value as a user names it, such as "order-18" or "order 18".
func Parse(value string) Pattern {
	if m := nounAndNumber.FindStringSubmatch(value); m != nil {
		return Pattern{Value: m[2], Noun: strings.ToLower(m[1]), Number: true}
	}
	return Pattern{Value: value, Random: randomID.MatchString(value)}
}

// Contains reports whether a text has a value as a whole token.
func Contains(text, value string) bool { return Pattern{Value: value}.In(text) }

// In reports whether a text has the value itself.
func (p Pattern) In(text string) bool { return p.Index(text) >= 0 }

// Index returns the first position at which a text has the value itself, or -1.
func (p Pattern) Index(text string) int {
	for i, value := range p.All(text) {
		if value == p.Value {
			return i
		}
	}
	return -1
}

// All yields each whole token of the pattern's shape, with its position in the text.
func (p Pattern) All(text string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		if p.Value == "" {
			return
		}
		literal := !p.Random && !isDigit(p.Value[0])
		for i := 0; i < len(text); i++ {
			if literal {
				n := strings.IndexByte(text[i:], p.Value[0])
				if n < 0 {
					return
				}
				i += n
			}
			if joined(text, i, -1) {
				continue
			}
			if end := p.end(text, i); end > i && !joined(text, end-1, +1) {
				if !yield(i, text[i:end]) {
					return
				}
				i = end - 1
			}
		}
	}
}

// end returns where a token of the shape ends that begins at i, or 0 if none begins there.
func (p Pattern) end(text string, i int) int {
	for j := 0; j < len(p.Value); j++ {
		c := p.Value[j]
		switch {
		case i == len(text):
			return 0
		case p.Random && c != '-':
			if !isDigit(text[i]) && !isLetter(text[i]) {
				return 0
			}
			i++
		case isDigit(c):
			if !isDigit(text[i]) {
				return 0
			}
			for j+1 < len(p.Value) && isDigit(p.Value[j+1]) {
				j++
			}
			for i < len(text) && isDigit(text[i]) {
				i++
			}
		case text[i] == c:
			i++
		default:
			return 0
		}
	}
	return i
}

// IsNoun reports whether a label such as orders, order_id or OrderID is the pattern's noun.
func (p Pattern) IsNoun(label string) bool {
	rest, ok := strings.CutPrefix(strings.ToLower(label), p.Noun)
	switch strings.TrimPrefix(rest, "_") {
	case "", "s", "es", "id", "no", "number":
		return ok
	}
	return false
}

// ExcerptWidth is about how many bytes an excerpt has.
const ExcerptWidth = 56

// maxPrefix is how long an excerpt may grow in order to keep the beginning of its data, which often has an id.
const maxPrefix = 74

// Excerpt returns the part of some data around the value, or else its beginning, as one line.
func (p Pattern) Excerpt(data string) string {
	valueBegin := max(0, p.Index(data))
	valueEnd := valueBegin + len(p.Value)
	end := min(len(data), max(ExcerptWidth, valueEnd+ExcerptWidth/4))
	begin := min(valueBegin, max(0, end-ExcerptWidth))
	if valueEnd <= maxPrefix && begin > 0 {
		begin, end = 0, min(end, maxPrefix)
	}
	begin = min(valueBegin, source.WordStart(data, begin))
	end = max(min(len(data), valueEnd), source.WordEnd(data, end))
	text := strings.Join(strings.FieldsFunc(data[begin:end], unreadable), " ")
	if begin > 0 {
		text = "…" + text
	}
	if end < len(data) {
		text += "…"
	}
	return text
}

func unreadable(c rune) bool { return c == utf8.RuneError || unicode.IsSpace(c) || !unicode.IsPrint(c) }
