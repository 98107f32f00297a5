package source

import "unicode/utf8"

// Shorten cuts a text down to at most so many characters, of which some are its last. It cuts between words.
func Shorten(text string, most, last int) string {
	r := []rune(text)
	if len(r) <= most {
		return text
	}
	head, tail := len(string(r[:most-last-1])), len(text)-len(string(r[len(r)-last:]))
	if end := WordEnd(text, head); end > 0 { // else nothing would be left
		head, tail = end, WordStart(text, tail)
	}
	return text[:head] + "…" + text[tail:]
}

// WordEnd moves the end of a piece of text back, out of a word.
func WordEnd(text string, i int) int { return outOfWord(text, i, -1) }

// WordStart moves the beginning of a piece of text forward, out of a word.
func WordStart(text string, i int) int { return outOfWord(text, i, +1) }

// longestWord is the length up to which a word is kept whole or left out. A longer one is data, and no name.
const longestWord = 72

func outOfWord(text string, i, direction int) int {
	for n := range longestWord {
		if at := i + n*direction; !inWord(text, at) {
			return at
		}
	}
	for i > 0 && !utf8.RuneStart(text[i]) {
		i--
	}
	return i
}

// inWord reports whether a cut before byte i would split a word.
func inWord(text string, i int) bool {
	part := func(c byte) bool {
		return 'a' <= c|0x20 && c|0x20 <= 'z' || '0' <= c && c <= '9' || c == '_' || c == '-' || c == '.' || c >= utf8.RuneSelf
	}
	return i > 0 && i < len(text) && part(text[i-1]) && part(text[i])
}

// Apart returns about so many bytes of two texts, from the word in which they first differ.
func Apart(a, b string, most int) (string, string) {
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	from := 0
	if max(len(a), len(b)) > most {
		from = min(WordEnd(a, same), WordEnd(b, same))
	}
	part := func(text string) string {
		if text = Shorten(text[from:], most, 0); from > 0 {
			return "…" + text
		}
		return text
	}
	return part(a), part(b)
}
