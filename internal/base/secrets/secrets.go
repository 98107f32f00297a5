// Package secrets finds passwords, keys and tokens, so that reports and traces can be passed on without them.
//
// It knows a secret by its name, as in password=hunter2, by its shape, as a private key in PEM, or by its
// value, if a [Set] was given the setting that it comes from, or has seen it under such a name, in a text or
// in a Go value.
package secrets

import (
	"slices"
	"strings"
)

// Masked stands for a secret in a text.
const Masked = "***"

// A Span is where a secret begins and ends.
type Span struct{ Begin, End int }

// longest is how many bytes of a secret are found.
const longest = 16 << 10

// Find returns the secrets in a text or in bytes of any protocol. The spans are in order, and don't overlap.
func (s *Set) Find(text string) []Span {
	found := slices.Concat(byName(text), byShape(text), s.byValue(text))
	slices.SortFunc(found, func(a, b Span) int { return a.Begin - b.Begin })
	merged := found[:0]
	for _, f := range found {
		if last := len(merged) - 1; last >= 0 && f.Begin <= merged[last].End {
			merged[last].End = max(merged[last].End, f.End)
		} else if f.Begin < f.End {
			merged = append(merged, f)
		}
	}
	return merged
}

// Mask returns a text with [Masked] in the place of each secret.
func (s *Set) Mask(text string) string { return mask(text, 0, s.Find(text)) }

// MaskLines masks lines in place. It reads them as one text, since a private key has many.
func (s *Set) MaskLines(lines []string) {
	found, at := s.Find(strings.Join(lines, "\n")), 0
	for i, line := range lines {
		for len(found) > 0 && found[0].End <= at {
			found = found[1:]
		}
		lines[i] = mask(line, at, found)
		at += len(line) + 1
	}
}

// mask replaces spans of a text of which part begins at an offset.
func mask(part string, offset int, spans []Span) string {
	var b strings.Builder
	done := 0
	for _, s := range spans {
		if s.Begin-offset >= len(part) {
			break
		}
		b.WriteString(part[done:max(s.Begin-offset, 0)] + Masked)
		done = min(s.End-offset, len(part))
	}
	if done == 0 {
		return part
	}
	return b.String() + part[done:]
}

// FindInField returns the secrets in a value whose name stands elsewhere, as that of a decoded header does.
func (s *Set) FindInField(name, value string) []Span {
	if kindOf(name).hides(value) {
		return []Span{{0, len(value)}}
	}
	return s.Find(value)
}

// Replace returns a text with [Masked] in the place of the spans that were found in it.
func Replace(text string, found []Span) string { return mask(text, 0, found) }
