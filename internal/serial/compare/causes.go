package compare

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"
)

// A word is an id or a time only if a twin of its run has another one in its place. A word that differs between runs,
// but that all twins have, follows from the schedule or from the timing. No pattern hides that.

// patternOf returns the pattern of some samples, and reports whether it covers all words that vary between them.
func (l *learner) patternOf(groups [][]sample) (p pattern, coversAll bool) {
	p.constant, p.roots = make(map[string]bool), rootsIn(groups)
	varying, unexplained := make(map[string]bool), make(map[string]bool)
	var ofVariations []string
	for _, samples := range groups {
		p.hasUnixTimes = p.hasUnixTimes || l.movesWithClock(samples)
		counts := samplesByWord(samples, p.words)
		inTwins, twins := wordsOfTwins(samples, p.words)
		hasUnexplained := false
		for word, n := range inTwins {
			if n == twins && counts[word] < len(samples) && !l.counted[word] {
				unexplained[word], hasUnexplained = true, true
			}
		}
		for word, n := range counts {
			switch {
			case l.counted[word]:
				varying[word] = true
			case n == len(samples):
				p.constant[word] = p.constant[word] || n > 1
			case unexplained[word]:
			case hasUnexplained && inTwins[word] == 0: // a variation may have it in the place of the unexplained word
				ofVariations = append(ofVariations, word)
			default:
				varying[word] = true
			}
		}
	}
	coversAll = len(unexplained) == 0
	amounts, fixed := amountsIn(groups), fixedLength(varying)
	for word := range varying {
		delete(p.constant, word)
		switch {
		case p.isTime(word, l.Start):
		case l.counted[word], l.keyValues[word] && len(word) >= minIDLen, isUnique(word) && !amounts[word]:
			length := max(len(word)*3/4, minIDLen) // another run may draw a shorter one
			p.idLength = min(cmp.Or(p.idLength, length), length)
		case fixed > 0:
			p.idLength = min(cmp.Or(p.idLength, fixed), fixed)
		default:
			coversAll = false
		}
	}
	p.foreign = foreignLetters(slices.Concat(slices.Collect(maps.Keys(varying)), ofVariations))
	for _, word := range ofVariations {
		delete(p.constant, word)
	}
	for word := range unexplained {
		p.constant[word] = true
	}
	p.unexplained = unexplained
	return p, coversAll
}

// foreignLetters returns pattern.foreign for some ids, so that a word such as "unavailable" does
// not pass for a number or a UUID. The letters of hexadecimal numbers are never foreign, since a
// counter may take long to reach them.
func foreignLetters(ids []string) (letters string) {
	const enough = 15 // characters; so many in Base62 have both groups in all but 0.6% of cases
	all := strings.Join(ids, "")
	for _, group := range []string{"ghijklmnopqrstuvwxyz", "GHIJKLMNOPQRSTUVWXYZ"} {
		if len(all) >= enough && !strings.ContainsAny(all, group) {
			letters += group
		}
	}
	return letters
}

// wordsOfTwins is samplesByWord for the original of a group and its twins, and also returns how many those are. It
// returns nothing unless there are both.
func wordsOfTwins(samples []sample, words splitter) (counts map[string]int, all int) {
	own := slices.DeleteFunc(slices.Clone(samples), func(s sample) bool { return s.role == variation })
	if len(own) < 2 || own[0].role != original {
		return nil, 0
	}
	return samplesByWord(own, words), len(own)
}

// rootsIn returns those that all samples of some group have.
func rootsIn(groups [][]sample) roots {
	all := make(roots)
	rootsOf := func(value string) iter.Seq2[int, string] {
		return func(yield func(int, string) bool) {
			for at, chunk := range chunks(value) {
				if root := rootOf(chunk); root != "" && !yield(at, root) {
					return
				}
			}
		}
	}
	for _, samples := range groups {
		for root, n := range samplesByWord(samples, rootsOf) {
			all[root] = all[root] || n > 1 && n == len(samples)
		}
	}
	return all
}

// A splitter is a function like [words].
type splitter func(value string) iter.Seq2[int, string]

// samplesByWord counts how many of some samples have each word.
func samplesByWord(samples []sample, words splitter) map[string]int {
	counts := make(map[string]int)
	for _, s := range samples {
		seen := make(map[string]bool)
		for v := range s.values {
			for _, word := range words(v.text) {
				seen[word] = true
			}
		}
		for word := range seen {
			counts[word]++
		}
	}
	return counts
}

// amountsIn returns the numbers that have replaced another number. If their start is random, they are still no ids.
func amountsIn(groups [][]sample) map[string]bool {
	amounts := make(map[string]bool)
	for _, s := range slices.Concat(groups...) {
		for v := range s.values {
			amounts[v.text] = amounts[v.text] || v.isAmount()
		}
	}
	return amounts
}

// movesWithClock reports whether the numbers of a twin are ahead of the original's by about as much as its clock is.
func (l *learner) movesWithClock(samples []sample) bool {
	const rounding = 24 * time.Hour
	if samples[0].role != original {
		return false
	}
	first := l.latestUnixTime(samples[0])
	return slices.ContainsFunc(samples, func(s sample) bool {
		if s.role != twin || first.IsZero() {
			return false
		}
		moved := l.latestUnixTime(s).Sub(first)
		return moved > 0 && moved <= s.began.Sub(samples[0].began)+rounding
	})
}

// latestUnixTime returns the zero time if no number of a sample could be one.
func (l *learner) latestUnixTime(s sample) (latest time.Time) {
	for v := range s.values {
		for _, word := range words(v.text) {
			if !isNumber(word) {
				continue
			}
			if at, ok := parseTime(word, l.Start); ok && at.After(latest) {
				latest = at
			}
		}
	}
	return latest
}

// fixedLength returns the length that some words all have, if that shows a generator of short ids.
// Otherwise it returns 0.
func fixedLength(words map[string]bool) (length int) {
	const fewest, shortest = 3, 4
	onlyNumbers := true // an amount may have fewer digits next time
	for word := range words {
		if length = cmp.Or(length, len(word)); len(word) != length {
			return 0
		}
		onlyNumbers = onlyNumbers && isNumber(word)
	}
	if onlyNumbers || len(words) < fewest || length < shortest {
		return 0
	}
	return length
}

// minIDLen is the length below which two runs would often draw the same value.
const minIDLen = 5

// isUnique reports whether a word is too unlikely to be drawn twice. It masks nothing. It only says whether a word that
// is known to be random can be followed from row to row, and has to keep its length. A code of four digits or a random
// name can't.
func isUnique(word string) bool {
	const longNumber, longWord = 9, 12
	switch {
	case len(word) < minIDLen:
		return false
	case isNumber(word):
		return len(word) >= longNumber && !strings.Contains(word, ".")
	case strings.ContainsFunc(word, unicode.IsDigit):
		return true
	}
	hasOneCase := word[1:] == strings.ToLower(word[1:]) || word == strings.ToUpper(word)
	return !hasOneCase || len(word) >= longWord
}
