package source

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Count returns a number of things: "1 fault", "2 faults".
func Count[N int | uint64](n N, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

// Minutes returns a duration as a sentence has it: "3 minutes", but "1m30s" or "2h0m0s".
func Minutes(d time.Duration) string {
	if d <= 0 || d >= time.Hour || d%time.Minute != 0 {
		return d.String()
	}
	return Count(int(d/time.Minute), "minute")
}

// ByFrequency lists names with their counts, the most frequent first.
func ByFrequency(counts map[string]int) string {
	names := slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b))
	})
	for i, name := range names {
		names[i] = fmt.Sprint(counts[name], " ", name)
	}
	return strings.Join(names, ", ")
}

// List joins names as English does: "a, b and c".
func List(names []string) string {
	if n := len(names); n > 1 {
		return strings.Join(names[:n-1], ", ") + " and " + names[n-1]
	}
	return strings.Join(names, "")
}

// Some is List with at most so many entries: "a, b and 5 more".
func Some(names []string, most int) string {
	if len(names) > most {
		names = append(names[:most-1:most-1], fmt.Sprint(len(names)-most+1, " more"))
	}
	return List(names)
}

// FirstLine returns the first line of a text.
func FirstLine(text string) string {
	text, _, _ = strings.Cut(strings.TrimSpace(text), "\n")
	return text
}

// Wrap breaks a paragraph into lines of at most so many characters, unless a word is longer.
func Wrap(text string, width int) string {
	var b strings.Builder
	column := 0
	for i, word := range strings.Fields(text) {
		switch {
		case i == 0:
		case column+1+len(word) > width:
			b.WriteByte('\n')
			column = 0
		default:
			b.WriteByte(' ')
			column++
		}
		b.WriteString(word)
		column += len(word)
	}
	return b.String()
}

// Indent puts a prefix before each line.
func Indent(prefix, text string) string {
	return prefix + strings.ReplaceAll(text, "\n", "\n"+prefix)
}

// Span returns a length of time in round words, such as "5 minutes" or "14 days".
func Span(d time.Duration) string {
	const day = 24 * time.Hour
	count := func(unit time.Duration, name string) string { return Count(int(d.Round(unit)/unit), name) }
	switch d = d.Abs(); {
	case d >= 2*day:
		return count(day, "day")
	case d >= 2*time.Hour:
		return count(time.Hour, "hour")
	case d >= 2*time.Minute:
		return count(time.Minute, "minute")
	}
	return count(time.Second, "second")
}
