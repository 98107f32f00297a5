// Package curl finds the curl commands in a text, and works out their arguments as a shell would. It runs nothing.
//
// The text may be a script, but also a README, which no shell could parse as a whole. So the parser starts anew at
// each assignment and at each curl command.
package curl

import (
	"errors"
	"regexp"
	"strings"
)

// A Command is one call of curl. What only a real run would know is written as in an .http file: {{TOKEN}} is a
// variable without a value, and {{$uuid}} is the output of uuidgen.
type Command struct {
	Line int
	Args []string `json:",omitempty"`
	// Input is its here-document, or nil.
	Input *string `json:",omitempty"`
	// Problem says why it can't be understood.
	Problem string `json:",omitempty"`
}

// These match a line up to where the parser starts, which is at their first group.
var (
	assignment = regexp.MustCompile(`^[\s;]*(?:[$%>] +)?((?:(?:export|local|readonly) +)?[A-Za-z_]\w*=)`)
	call       = regexp.MustCompile("((?:\"?\\$\\(|\\(|`)? *\\bcurl(?:\\.exe)?)\\s+(?:[-'\"$\\\\^`{]|\\S*[/:])")
)

// continuation matches the end of a line that is meant to go on, although copying has added spaces to it.
var continuation = regexp.MustCompile(`( [\\^])[ \t]+\n`)

// effort limits the bytes that are parsed and expanded, as a multiple of the text's length. Without that, many quotes
// that never end would take quadratic time.
const effort, leastEffort = 16, 16 << 20

// Find returns the commands of a text, in order.
func Find(text string) ([]Command, error) {
	text = continuation.ReplaceAllString(strings.ReplaceAll(text, "\r\n", "\n"), "$1\n")
	s := newShell(max(effort*len(text), leastEffort))
	for s.line = 1; text != ""; {
		line, _, _ := strings.Cut(text, "\n")
		n := min(len(line)+1, len(text))
		if start := startOf(line); start >= 0 {
			n = start + s.read(text[start:], line[start:])
		}
		s.line += strings.Count(text[:n], "\n")
		text = text[n:]
		if !s.spend(len(line)) {
			return nil, errors.New("its shell commands take too long to read; look for a quote that does not end")
		}
	}
	return s.found, nil
}

// startOf returns where the first assignment or call of a line begins, or -1.
func startOf(line string) int {
	if at := assignment.FindStringSubmatchIndex(line); at != nil {
		return at[2]
	}
	if at := call.FindStringSubmatchIndex(line); at != nil && !strings.Contains(line[:at[2]], "#") {
		return at[2]
	}
	return -1
}

// read takes the command with which a text and its first line begin, and returns its length.
func (s *shell) read(text, line string) int {
	if isForWindows(line) {
		args, n := splitForWindows(text)
		s.found = append(s.found, Command{Line: s.line, Args: args[1:]})
		return n
	}
	if code, _, ends := strings.Cut(line[1:], "`"); line[0] == '`' && ends { // within a sentence of Markdown
		s.readStatement(code, code)
		return len(code) + len("``")
	}
	return s.readStatement(text, line)
}
