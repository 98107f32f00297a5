package compare

import (
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A counter that no store can move gives out the same ids in each run, so they don't vary between references. But two
// workers may well draw them in either order.

// findCounters returns the values of the columns in which the inserted rows of each run have consecutive numbers. A short
// number is left out, since it could not be told from an amount where other rows refer to it.
func (l *learner) findCounters() map[string]bool {
	values, isCounter := make(map[column][]string), make(map[column]bool)
	// The numbers in a list or in the keys of Redis may well be constants, such as the codes of two products. So there
	// have to be more of them in some runs than in others.
	lengths := make(map[column][]int)
	for _, p := range l.parts {
		if strings.HasSuffix(p.table, treeRows) { // they repeat the cells of rows
			continue
		}
		for _, rows := range p.runs {
			for name, own := range insertedValues(rows) {
				c := column{p.table, name}
				values[c] = append(values[c], own...)
				if soFar, known := isCounter[c]; len(own) > 1 && (soFar || !known) {
					isCounter[c] = l.areConsecutive(own)
				}
				if p.list != "" || rows[0].Table.MayBeCache {
					lengths[c] = append(lengths[c], len(own))
				}
			}
		}
	}
	counted := make(map[string]bool)
	for c, own := range values {
		if !isCounter[c] || lengths[c] != nil && slices.Min(lengths[c]) == slices.Max(lengths[c]) {
			continue
		}
		for _, value := range own {
			counted[value] = len(value) >= minIDLen
		}
	}
	return counted
}

// addSeededIDs counts the ids of a generator that was seeded before the runs of a group parted, as in a database's
// process. It gives out the same ones in each of them. Only the run that has begun anew shows that they are random.
func (l *learner) addSeededIDs() {
	isSeeded := make(map[column]bool)
	for _, p := range l.parts {
		for _, d := range l.split(p.group.Anew) {
			if d.ID() != p.table || d.List != p.list {
				continue
			}
			anew := l.newWords(rawRows(d).written)
			for name, own := range l.newWords(p.runs[0]) {
				differs := anew[name] != nil && !slices.Equal(own, anew[name])
				isSeeded[column{p.table, name}] = isSeeded[column{p.table, name}] || differs
			}
		}
	}
	if len(isSeeded) == 0 {
		return
	}
	isOld := l.earlierWords()
	for _, p := range l.parts {
		for name, own := range l.newWords(slices.Concat(p.runs...)) {
			for _, word := range own {
				l.counted[word] = l.counted[word] || isSeeded[column{p.table, name}] && !isOld[word]
			}
		}
	}
}

// newWords returns by column the sorted words that some rows have got, and that a generator may have given out. The
// random sample data of a test differs in a run that begins anew too, so amounts and short words don't count.
func (l *learner) newWords(rows []*Row) map[string][]string {
	const shortest = 16
	byColumn := make(map[string][]string)
	for _, row := range rows {
		for _, c := range row.Raw {
			if !row.isWritten(c) || row.value(c).isAmount() {
				continue
			}
			for _, word := range words(c.Value) {
				if len(word) >= shortest && !isMoment(word) {
					byColumn[c.Column] = append(byColumn[c.Column], word)
				}
			}
		}
	}
	for _, own := range byColumn {
		slices.Sort(own)
	}
	return byColumn
}

// earlierWords returns the words that the runs have found in their rows.
func (l *learner) earlierWords() map[string]bool {
	found := make(map[string]bool)
	for _, p := range l.parts {
		for _, row := range slices.Concat(p.runs...) {
			for _, c := range row.before {
				for _, word := range words(c.Value) {
					found[word] = true
				}
			}
		}
	}
	return found
}

// insertedValues returns those of some rows by column. For a key such as "order:10601:lines" it returns the number, and
// only once, although all fields of a hash have that key.
func insertedValues(rows []*Row) map[string][]string {
	byColumn, isCounted := make(map[string][]string), make(map[string]bool)
	for _, row := range rows {
		for _, c := range row.Raw {
			switch {
			case row.before != nil:
			case !row.Table.MayBeCache || c.Column != state.FamilyColumn:
				byColumn[c.Column] = append(byColumn[c.Column], c.Value)
			case !isCounted[c.Value]:
				isCounted[c.Value] = true
				byColumn[c.Column] = append(byColumn[c.Column], lastNumberIn(c.Value))
			}
		}
	}
	return byColumn
}

// lastNumberIn returns the last word of a key that is a number, or "".
func lastNumberIn(key string) (number string) {
	for _, word := range words(key) {
		if isNumber(word) {
			number = word
		}
	}
	return number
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
		for word := range samplesByWord(samples, words) {
			if l.counted[word] {
				return true
			}
		}
	}
	return false
}
