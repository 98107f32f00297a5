package match

import (
	"iter"
	"regexp"
	"strings"
)

// LongID is the length from which a word counts as a token even without a digit.
const LongID = 20

// Tokens yields the words of a text that may identify something, with their positions: numbers, words with digits, and
// long ids. It skips the parts of times and fractions.
func Tokens(text string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for begin := 0; begin < len(text); begin++ {
			if !isWordByte(text[begin]) {
				continue
			}
			end := wordEnd(text, begin)
			word := text[begin:end]
			whole := !joined(text, begin, -1) && !joined(text, end-1, +1)
			identifies := hasDigit(word) || len(word) >= LongID
			if whole && identifies && !yield(begin, word) {
				return
			}
			begin = end
		}
	}
}

// wordEnd returns the end of the word that begins at i, including any parts after hyphens.
func wordEnd(text string, i int) int {
	for ; i < len(text); i++ {
		hyphen := text[i] == '-' && joined(text, i-1, +1)
		if !isWordByte(text[i]) && !hyphen {
			break
		}
	}
	return i
}

// IsNumber reports whether a word has nothing but digits.
func IsNumber(word string) bool { return strings.Trim(word, "0123456789") == "" }

func hasDigit(word string) bool { return strings.ContainsAny(word, "0123456789") }

// joined reports whether the token that has byte i goes on in a direction. A hyphen joins words. A point or a colon
// joins digits, as in 1.18 and 12:18:00.
func joined(text string, i, direction int) bool {
	at := func(n int) byte {
		if j := i + n*direction; j >= 0 && j < len(text) {
			return text[j]
		}
		return 0
	}
	switch next := at(1); {
	case !isWordByte(text[i]):
		return false
	case next == '-':
		return isWordByte(at(2))
	case next == '.' || next == ':':
		return isDigit(text[i]) && isDigit(at(2))
	default:
		return isWordByte(next)
	}
}

func isDigit(c byte) bool    { return '0' <= c && c <= '9' }
func isLetter(c byte) bool   { return 'a' <= c|0x20 && c|0x20 <= 'z' }
func isWordByte(c byte) bool { return isDigit(c) || isLetter(c) || c == '_' }

// WordBefore returns the word that precedes position i, as in /orders/18, "order":18 and order=18. It is empty if
// there is none.
func WordBefore(text string, i int) string {
	for n := 0; i > 0 && n < 4 && strings.IndexByte(`/":= #'\`, text[i-1]) >= 0; n++ {
		i--
	}
	end := i
	for i > 0 && isWordByte(text[i-1]) {
		i--
	}
	if hasDigit(text[i:end]) {
		return ""
	}
	return text[i:end]
}

// named matches a quoted string, a word before a number, or a token such as order-18.
var named = regexp.MustCompile(`"([^"\\]*)"|\b([A-Za-z_]{3,}) #?(\d+)(?:[^\w.:-]|[.:](?:\s|$)|$)|\w+(?:-\w+)*`)

// Candidates returns the values that the message of a failure may name, from left to right.
func Candidates(message string) (values []string) {
	for _, m := range named.FindAllStringSubmatch(message, -1) {
		switch token := m[0]; {
		case len(m[1]) >= 3 && !IsNumber(m[1]):
			values = append(values, m[1])
		case m[2] != "":
			values = append(values, m[2]+" "+m[3], m[2]+"-"+m[3])
		case isLetter(token[0]) && hasDigit(token) || randomID.MatchString(token):
			values = append(values, token)
		}
	}
	return values
}

// A Span is a part of a text, in bytes.
type Span struct{ Begin, End int }

// Elements returns the elements of the outermost lists of documents, as in [{…}, {…}] and [[…], […]]. A list with only
// one element is not split.
func Elements(text string) (all []Span) {
	type bracket struct {
		begin    int
		plain    bool // It is not a list, or it holds something other than documents.
		children []Span
	}
	var open []bracket
	for i := range len(text) {
		switch c := text[i]; {
		case c == '[' || c == '{':
			open = append(open, bracket{begin: i, plain: c == '{'})
		case len(open) == 0:
		case c == ']' || c == '}':
			closed := open[len(open)-1]
			open = open[:len(open)-1]
			if len(open) > 0 {
				parent := &open[len(open)-1]
				parent.children = append(parent.children, Span{closed.begin, i + 1})
			}
			if !closed.plain && len(closed.children) > 1 {
				for len(all) > 0 && all[len(all)-1].Begin > closed.begin {
					all = all[:len(all)-1]
				}
				all = append(all, closed.children...)
			}
		case isWordByte(c):
			open[len(open)-1].plain = true
		}
	}
	return all
}
