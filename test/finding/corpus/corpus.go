// Package corpus has tests that fail by known bugs, and knows the lines that are to blame for each. It reads
// their sources by paths from the root of the repository, so that has to be the working directory.
package corpus

import (
	"crypto/sha256"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/test/measure"
)

// A Bug is a test that fails, and the lines that its fix changes.
type Bug struct {
	Name   string
	Test   string // as -test.run wants it
	Worlds int    // how many it may take to find the bug

	module  *module
	fixed   *Source // nil if no fix is known
	symptom *regexp.Regexp
	culprit []span
}

// Shows reports whether a failure is that of this bug.
func (b *Bug) Shows(property, message string) bool {
	return b.symptom.MatchString(property + ": " + message)
}

// Near reports whether a place, FILE:LINE, is at most so many lines from the culprit. Directories need not match.
func (b *Bug) Near(place string, lines int) bool {
	at, err := parseSpan(place)
	return err == nil && slices.ContainsFunc(b.culprit, func(s span) bool {
		return s.file == at.file && s.first-lines <= at.first && at.first <= s.last+lines
	})
}

// SetAside reports whether the bug belongs to the third of the corpus that nobody may tune on. Its name alone
// decides, so that a new bug moves no other.
func (b *Bug) SetAside() bool { return sha256.Sum256([]byte(b.Name))[0]%3 == 2 }

// Build returns the bug's test binary, and builds it below a directory if this process has not done so yet.
func (b *Bug) Build(dir string) (_ *worker.Program, err error) {
	m := b.module
	switch dir = filepath.Join(dir, "modules", m.name); {
	case m.program != nil:
	case m.ready != "":
		m.program, err = measure.Package{Dir: m.ready}.Build(filepath.Join(dir, measure.ModuleBinary))
	default:
		m.program, err = m.Build(dir)
	}
	return m.program, err
}

// A module has the tests of one or more bugs.
type module struct {
	measure.Module
	name    string
	ready   string          // a package in a module that exists already, in place of Module
	program *worker.Program // nil until it is built
}

// A span is some lines of a file.
type span struct {
	file        string // without its directory
	first, last int
}

// parseSpan reads FILE:LINE or FILE:FIRST-LAST.
func parseSpan(text string) (s span, err error) {
	file, lines, _ := strings.Cut(text, ":")
	first, last, ok := strings.Cut(lines, "-")
	if !ok {
		last = first
	}
	s.file = path.Base(file)
	if s.first, err = strconv.Atoi(first); err == nil {
		s.last, err = strconv.Atoi(last)
	}
	return s, err
}

// describe gives a bug its culprit, which is spans with spaces between them, and the pattern of its symptom.
func (b *Bug) describe(culprit, symptom string) (err error) {
	if b.symptom, err = regexp.Compile(symptom); err != nil {
		return fmt.Errorf("the symptom of %s: %w", b.Name, err)
	}
	for text := range strings.FieldsSeq(culprit) {
		s, err := parseSpan(text)
		if err != nil {
			return fmt.Errorf("the culprit of %s has %q; want FILE:LINE or FILE:FIRST-LAST", b.Name, text)
		}
		b.culprit = append(b.culprit, s)
	}
	if b.culprit == nil {
		return fmt.Errorf("%s has no culprit", b.Name)
	}
	return nil
}
