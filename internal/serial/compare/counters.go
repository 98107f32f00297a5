package compare

import (
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// A counter that no store can move gives out the same ids in each run, so they don't vary between references. But two
// workers may well draw them in either order.

// findCounters returns the values of the columns in which the inserted rows of each run have consecutive numbers. A short
// number is left out, since it could not be told from an amount where other rows refer to it.
func (l *learner) findCounters() map[string]bool {
	values, isCounter := make(map[column][]string), make(map[column]bool)
	for _, p := range l.parts {
		for _, rows := range p.runs {
			for name, own := range insertedValues(rows) {
				c := column{p.table, name}
				values[c] = append(values[c], own...)
				if soFar, known := isCounter[c]; len(own) > 1 && (soFar || !known) {
					isCounter[c] = l.areConsecutive(own)
				}
			}
		}
	}
	counted := make(map[string]bool)
	for c, own := range values {
		for _, value := range own {
			counted[value] = counted[value] || isCounter[c] && len(value) >= minIDLen
		}
	}
	return counted
}

// addDrawnWords counts the long ids that runs with the same beginning have made. A generator that was seeded before they
// parted, as in a database's process, gives out the same ones in each run too.
func (l *learner) addDrawnWords() {
	const shortest = 16
	isOld := make(map[string]bool)
	for _, p := range l.parts {
		for _, row := range slices.Concat(p.runs...) {
			for _, c := range row.Raw {
				for _, word := range words(c.Value) {
					if len(word) >= shortest && strings.ContainsFunc(word, unicode.IsDigit) && !isTime(word, l.Start) {
						isOld[word] = isOld[word] || !row.isWritten(c)
					}
				}
			}
		}
	}
	for word, old := range isOld {
		l.counted[word] = l.counted[word] || !old
	}
}

func insertedValues(rows []*Row) map[string][]string {
	byColumn := make(map[string][]string)
	for _, row := range rows {
		for _, c := range row.Raw {
			if row.before == nil {
				byColumn[c.Column] = append(byColumn[c.Column], c.Value)
			}
		}
	}
	return byColumn
}

func (l *learner) areConsecutive(values []string) bool {
	var numbers []uint64
	for _, value := range values {
		n, err := strconv.ParseUint(value, 10, 64)
		if err != nil || isTime(value, l.Start) {
			return false
		}
		numbers = append(numbers, n)
	}
	slices.Sort(numbers)
	for i, n := range numbers {
		if n != numbers[0]+uint64(i) {
			return false
		}
	}
	return true
}

// hasCounted reports whether some samples have an id of a counter.
func (l *learner) hasCounted(groups [][]sample) bool {
	for _, samples := range groups {
		for word := range samplesByWord(samples) {
			if l.counted[word] {
				return true
			}
		}
	}
	return false
}
