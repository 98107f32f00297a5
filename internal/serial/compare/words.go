package compare

import (
	"iter"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// moment matches a date or a time of day, as RFC 3339, SQL, HTTP and package time write them.
const moment = `\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z| ?[+-]\d\d(?::?\d\d)?)?(?: UTC)?(?: m=\S+)?)?` +
	`|(?:(?:\pL{3}|\pL+day), )?(?:\d\d? ` + month + `|` + month + ` \d\d?,) \d{4}|\d\d:\d\d(?::\d\d(?:\.\d+)?)?\b`

const month = `(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)[a-z]*`

var (
	firstMoment = regexp.MustCompile(`^(?:` + moment + `)`).FindString
	isMoment    = regexp.MustCompile(`^(?:` + moment + `)$`).MatchString
)

// isNumber reports whether a text is a decimal number, such as -1.5.
func isNumber(text string) bool {
	if strings.HasPrefix(text, "+") || strings.HasPrefix(text, "-") {
		text = text[1:]
	}
	isDigits := func(part string) bool { return part != "" && strings.Trim(part, "0123456789") == "" }
	whole, fraction, hasPoint := strings.Cut(text, ".")
	return isDigits(whole) && (!hasPoint || isDigits(fraction))
}

// words yields the words of a value, each with the index at which it begins. A time is one word,
// and so is a token, whereas a path has a word for each of its parts.
func words(value string) iter.Seq2[int, string] { return roots(nil).words(value) }

// roots are the first segments of the paths that all references have, such as "/orders/". Only they tell a long path
// from a token in Base64.
type roots map[string]bool

// rootOf returns "" unless a chunk begins as a path or as the rest of a URL does.
func rootOf(chunk string) string {
	rest := strings.TrimLeft(chunk, "/")
	if end := strings.IndexByte(rest, '/'); rest != chunk && end > 0 {
		return chunk[:len(chunk)-len(rest)+end+1]
	}
	return ""
}

func (known roots) words(value string) iter.Seq2[int, string] {
	isWhole := func(chunk string) bool {
		return isToken(chunk) && !known[rootOf(chunk)] || isNumber(chunk) || isMoment(chunk)
	}
	return func(yield func(int, string) bool) {
		for first, text := range chunks(value) {
			start := first
			for text != "" {
				end := strings.IndexAny(text, "+/.=")
				if end < 0 || start == first && isWhole(text) {
					end = len(text)
				}
				if end > 0 && !yield(start, text[:end]) {
					return
				}
				start, text = start+end+1, text[min(end+1, len(text)):]
			}
		}
	}
}

// chunks yields the times in a value, and the runs of characters that an id or a token can consist of.
func chunks(value string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for rest := value; ; {
			rest = strings.TrimLeftFunc(rest, func(c rune) bool { return !inChunk(c) })
			if rest == "" {
				return
			}
			n := chunkLength(rest)
			if !yield(len(value)-len(rest), rest[:n]) {
				return
			}
			rest = rest[n:]
		}
	}
}

func inChunk(c rune) bool {
	return unicode.IsLetter(c) || unicode.IsNumber(c) || strings.ContainsRune("_+/.-", c)
}

// chunkLength returns the length of the chunk that a text begins with. Base64 may go on for several lines.
func chunkLength(text string) int {
	const maxMomentLen, fullLine = 64, 64
	if first := rune(text[0]); unicode.IsDigit(first) || unicode.IsUpper(first) {
		if m := firstMoment(text[:min(len(text), maxMomentLen)]); m != "" {
			return len(m)
		}
	}
	for line := text; ; {
		rest := strings.TrimLeftFunc(line, inChunk)
		next, breaks := strings.CutPrefix(strings.TrimPrefix(rest, "\r"), "\n")
		if !breaks || len(line)-len(rest) < fullLine || strings.HasPrefix(next, "--") {
			return len(text) - len(strings.TrimLeft(rest, "="))
		}
		line = next
	}
}

// isToken reports whether a chunk may be Base64, in which a slash comes by chance.
func isToken(text string) bool {
	const shortest = 20
	return len(text) >= shortest && strings.ContainsFunc(text, unicode.IsUpper) &&
		strings.ContainsFunc(text, unicode.IsLower)
}

// isTime reports whether a word is a time. A number is one if it is within a few years of the start
// of the worlds, in any of the usual units.
func isTime(word string, start time.Time) bool {
	if !isNumber(word) {
		return strings.ContainsAny(word, "-: ") && isMoment(word) // the pattern is slow
	}
	n, _ := strconv.ParseFloat(word, 64)
	return unitsPerSecond(n, start) > 0
}

// unitsPerSecond returns the unit in which a number is a Unix time near the start, or 0 if there is none.
func unitsPerSecond(n float64, start time.Time) float64 {
	const years = 1e8 // seconds
	for _, perSecond := range []float64{1, 1e3, 1e6, 1e9} {
		if math.Abs(n/perSecond-float64(start.Unix())) < years {
			return perSecond
		}
	}
	return 0
}

// isZeroTime reports whether a word is a time that Go, MySQL or Unix has in the place of none.
func isZeroTime(word string) bool {
	return strings.HasPrefix(word, "0001-01-01") || strings.HasPrefix(word, "0000-") && isMoment(word) ||
		strings.HasPrefix(word, "1970-01-01")
}

// isZeroID reports whether a word is what the zero value of an id looks like, such as 0 or the nil UUID.
func isZeroID(word string) bool { return strings.Trim(word, "0-") == "" }

// IsTime reports whether a value is written as a date or a time of day.
func IsTime(value string) bool { return isMoment(value) }

// Times returns the times in a value. For start, see [Options].
func Times(value string, start time.Time) (all []time.Time) {
	for _, word := range words(value) {
		if t, ok := parseTime(word, start); ok {
			all = append(all, t)
		}
	}
	return all
}
