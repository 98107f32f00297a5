package gotest

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// A Pattern selects tests as the value of go test -run does.
//
// The value is a list of alternatives with "|" between them. An alternative has a regular
// expression for each level of a test's name, with "/" between them. Neither character separates
// inside parentheses or brackets, or after a backslash. The source of these rules is
// testing/match.go of Go 1.26.
type Pattern struct {
	alternatives [][]*regexp.Regexp
}

// ParsePattern reads a value of go test -run. The empty one selects all tests.
func ParsePattern(text string) (*Pattern, error) {
	p := new(Pattern)
	for _, alternative := range splitOutsideGroups(text, '|') {
		var levels []*regexp.Regexp
		for _, level := range splitOutsideGroups(alternative, '/') {
			re, err := regexp.Compile(asTestName(level))
			if err != nil {
				return nil, fmt.Errorf("%q: %w", level, err)
			}
			levels = append(levels, re)
		}
		p.alternatives = append(p.alternatives, levels)
	}
	return p, nil
}

// Match reports whether go test runs the test or subtest of a name, as testing.T.Name returns it.
// A name with fewer levels than an alternative matches if these levels do: go test has to run the
// test to come to its subtests.
func (p *Pattern) Match(name string) bool {
	names := strings.Split(name, "/")
	return slices.ContainsFunc(p.alternatives, func(levels []*regexp.Regexp) bool {
		for i := range min(len(levels), len(names)) {
			if !levels[i].MatchString(names[i]) {
				return false
			}
		}
		return true
	})
}

// TopLevel returns a value of -run for the same top-level tests, with all their subtests.
func (p *Pattern) TopLevel() string {
	var tops []string
	for _, levels := range p.alternatives {
		tops = append(tops, levels[0].String())
	}
	return strings.Join(tops, "|")
}

// Whole reports whether a top-level test is selected with all its subtests.
func (p *Pattern) Whole(test string) bool {
	return slices.ContainsFunc(p.alternatives, func(levels []*regexp.Regexp) bool {
		restricts := func(level *regexp.Regexp) bool { return level.String() != "" }
		return levels[0].MatchString(test) && !slices.ContainsFunc(levels[1:], restricts)
	})
}

// Within returns a value of -run for one of the selected top-level tests, with those of its
// subtests that are selected.
func (p *Pattern) Within(test string) string {
	var alternatives []string
	for _, levels := range p.alternatives {
		if !levels[0].MatchString(test) {
			continue
		}
		text := "^" + regexp.QuoteMeta(test) + "$"
		for _, level := range levels[1:] {
			text += "/" + level.String()
		}
		alternatives = append(alternatives, text)
	}
	return strings.Join(alternatives, "|")
}

// splitOutsideGroups splits a regular expression at a separator that is not escaped, and is in no
// group or character class.
func splitOutsideGroups(text string, separator byte) (parts []string) {
	var start, groups, classes int
	escaped := false
	for i, c := range []byte(text) {
		switch {
		case escaped:
			escaped = false
		case c == '\\':
			escaped = true
		case c == '[':
			classes++
		case classes > 0:
			if c == ']' {
				classes--
			}
		case c == '(':
			groups++
		case c == ')':
			groups--
		case c == separator && groups == 0:
			parts, start = append(parts, text[start:i]), i+1
		}
	}
	return append(parts, text[start:])
}

// asTestName changes a text as package testing changes the names of subtests: white space becomes
// "_", and other characters that do not print become escapes.
func asTestName(text string) string {
	var b strings.Builder
	for _, c := range text {
		switch {
		case unicode.IsSpace(c):
			b.WriteByte('_')
		case strconv.IsPrint(c):
			b.WriteRune(c)
		default:
			b.WriteString(strings.Trim(strconv.QuoteRune(c), "'"))
		}
	}
	return b.String()
}
