package samebug

import (
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/results"
)

// This file has the lenient comparisons of messages. Covers uses them only for files without a signature.

// values matches what differs from run to run in a message.
var values = regexp.MustCompile(`"[^"]*"|-?\w*\d[\w.]*`)

// shareWords reports whether two messages have two thirds of their words in common, apart from values. A
// name that a message holds can't be told from its other words.
func shareWords(a, b string) bool {
	these, those := strings.Fields(values.ReplaceAllString(a, "#")), strings.Fields(values.ReplaceAllString(b, "#"))
	left := make(map[string]int)
	for _, word := range these {
		left[word]++
	}
	common := 0
	for _, word := range those {
		if left[word]--; left[word] >= 0 {
			common++
		}
	}
	return 3*common >= 2*max(len(these), len(those))
}

// similar reports whether two lines share their words, and end in the same wrapped error.
func similar(a, b string) bool {
	wrapped := func(text string) string { return text[strings.LastIndex(text, ": ")+1:] }
	one, other := wrapped(a), wrapped(b)
	return shareWords(a, b) && (shareWords(one, other) || strings.Contains(one, other) || strings.Contains(other, one))
}

func hasSimilar(lines []string, line string) bool {
	return slices.ContainsFunc(lines, func(other string) bool { return similar(other, line) })
}

// coversWithoutSignature compares the messages of one check if a failure has no signature. A file that
// was accepted with release 29d296cd has to go on covering its bug, so similar lines are enough.
func coversWithoutSignature(known, b *results.Failure) bool {
	if !multiline(known.Message) && !multiline(b.Message) {
		return known.Wrong != "" || similar(known.Message, b.Message)
	}
	// A line that b's signature lacks is data, such as a history or a stack.
	lines := strings.Split(known.Message, "\n")
	for line := range strings.SplitSeq(b.Message, "\n") {
		masked := Signature(line)
		if masked != nil && slices.Contains(b.Signature, masked[0]) && !hasSimilar(lines, line) {
			return false
		}
	}
	return true
}

func multiline(message string) bool { return strings.Contains(strings.TrimSpace(message), "\n") }
