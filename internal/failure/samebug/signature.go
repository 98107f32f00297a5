package samebug

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

var (
	uuid     = regexp.MustCompile(`[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}`)
	word     = regexp.MustCompile(`[\pL\pN]+`)
	digits   = regexp.MustCompile(`\d+`)
	numbered = regexp.MustCompile(`^(\pL{3,})\d+$`)
	// compound matches what is left of a date, an address or a signed number once its parts are masked.
	compound = regexp.MustCompile(`(\B[-+])?#([-+.:/]+#)*`)
)

// WrongValue is the signature of a check that names its value as data, unless that value is missing or doubled.
const WrongValue = "(a wrong value)"

// Signature returns the distinct lines of a message without what usually varies between the failures
// of one bug: numbers, generated ids, single letters such as the names of replicas, and the length of a
// list. For example, "orders [order-7, order-12] are missing on b" becomes "orders order-# are missing
// on #". All other words stay, because only they tell a lost newsletter from a lost payment.
//
// Signatures are stored, so a message must keep its signature in later releases.
func Signature(message string) (lines []string) {
	seen := make(map[string]bool)
	for line := range strings.Lines(strings.ToValidUTF8(message, "?")) {
		line = uuid.ReplaceAllString(line, "#")
		line = word.ReplaceAllStringFunc(line, mask)
		line = compound.ReplaceAllString(line, "#")
		line = strings.Join(slices.Compact(strings.FieldsFunc(line, separatesItems)), " ")
		if line != "" && !seen[line] {
			seen[line] = true
			lines = append(lines, line)
		}
	}
	return lines
}

func separatesItems(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",[]{}", r) }

// mask returns a word as a signature has it. A name with a number, such as "payment7", keeps the name.
func mask(word string) string {
	if m := numbered.FindStringSubmatch(word); m != nil && strings.Trim(m[1], "abcdefABCDEF") != "" {
		return m[1] + "#"
	}
	if len(word) == 1 || strings.ContainsFunc(word, unicode.IsDigit) && isAlphabetic(word) {
		return "#"
	}
	return digits.ReplaceAllString(word, "#")
}

// isAlphabetic reports whether a word is written in an alphabet. In scripts without spaces, what looks
// like one word with a digit may be a whole sentence.
func isAlphabetic(word string) bool {
	return !strings.ContainsFunc(word, func(r rune) bool { return unicode.Is(unicode.Lo, r) })
}
