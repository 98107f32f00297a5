package follow

import (
	"iter"
	"regexp"
	"strings"
)

// A pattern finds a value in texts, and the values of the same shape. Two values have the same shape if they differ
// only in their numbers, or if both are random ids of the same length.
type pattern struct {
	value  string
	noun   string // what a number stands for, in lower case
	number bool
	random bool
}

var (
	nounAndNumber = regexp.MustCompile(`^(?:([A-Za-z_]+) )?([0-9]+)$`)
	digits        = regexp.MustCompile(`[0-9]+`)
	randomID      = regexp.MustCompile(`^(?:[0-9a-f-]{16,}|[0-9A-Z-]{16,})$`)
)

func parse(value string) pattern {
	if m := nounAndNumber.FindStringSubmatch(value); m != nil {
		return pattern{value: m[2], noun: strings.ToLower(m[1]), number: true}
	}
	return pattern{value: value, random: randomID.MatchString(value)}
}

// shape returns what the patterns of similar values have in common. Which slots a number has depends on that number.
func (p pattern) shape() string {
	if p.number || p.random {
		return p.noun + " " + p.value
	}
	return digits.ReplaceAllString(p.value, "0")
}

// in yields each whole token of the pattern's shape, with its position in the text.
func (p pattern) in(text string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		if p.value == "" {
			return
		}
		literal := !p.random && !digit(p.value[0])
		for i := 0; i < len(text); i++ {
			if literal {
				n := strings.IndexByte(text[i:], p.value[0])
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
func (p pattern) end(text string, i int) int {
	for j := 0; j < len(p.value); j++ {
		c := p.value[j]
		switch {
		case i == len(text):
			return 0
		case p.random && c != '-':
			if !digit(text[i]) && !letter(text[i]) {
				return 0
			}
			i++
		case digit(c):
			if !digit(text[i]) {
				return 0
			}
			for j+1 < len(p.value) && digit(p.value[j+1]) {
				j++
			}
			for i < len(text) && digit(text[i]) {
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

// joined reports whether the token that has byte i goes on in a direction. A hyphen joins words. A point or a colon
// joins digits, as in 1.18 and 12:18:00.
func joined(text string, i, direction int) bool {
	at := func(n int) byte {
		if n = i + n*direction; n >= 0 && n < len(text) {
			return text[n]
		}
		return 0
	}
	switch next := at(1); {
	case !wordy(text[i]):
		return false
	case next == '-':
		return wordy(at(2))
	case next == '.' || next == ':':
		return digit(text[i]) && digit(at(2))
	default:
		return wordy(next)
	}
}

func digit(c byte) bool  { return '0' <= c && c <= '9' }
func letter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }
func wordy(c byte) bool  { return digit(c) || letter(c) || c == '_' }

// wordBefore returns the word that leads to position i, as in /orders/18, "order":18 and order=18. It is empty if
// there is none.
func wordBefore(text string, i int) string {
	for n := 0; i > 0 && n < 4 && strings.IndexByte(`/":= #'\`, text[i-1]) >= 0; n++ {
		i--
	}
	end := i
	for i > 0 && wordy(text[i-1]) {
		i--
	}
	if strings.ContainsAny(text[i:end], "0123456789") {
		return ""
	}
	return text[i:end]
}

// names reports whether a label such as orders, order_id or OrderID is the pattern's noun.
func (p pattern) names(label string) bool {
	rest, ok := strings.CutPrefix(strings.ToLower(label), p.noun)
	switch strings.TrimPrefix(rest, "_") {
	case "", "s", "es", "id", "no", "number":
		return ok
	}
	return false
}
