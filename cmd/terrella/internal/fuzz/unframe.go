package fuzz

import (
	"bytes"
	"io"
	"regexp"
	"strings"
)

// An unframer passes on what a test prints under -test.v, without what package testing puts around it. The user has not
// written that test, so its name and its lines would only confuse.
type unframer struct {
	to   io.Writer
	rest []byte // of a line
	// inMessage says that the last line was part of a call of Log or Error, whose further lines are indented twice.
	inMessage bool
}

const testIndent = "    "

var (
	framing      = regexp.MustCompile(`^(=== [A-Z]+ .*|--- [A-Z]+: .*|PASS|FAIL)\n`)
	messagePlace = regexp.MustCompile(`^` + testIndent + `\w+\.go:\d+: `)
)

func (u *unframer) Write(text []byte) (int, error) {
	u.rest = append(u.rest, text...)
	end := bytes.LastIndexByte(u.rest, '\n') + 1
	lines := string(u.rest[:end])
	u.rest = u.rest[end:]
	for line := range strings.Lines(lines) {
		if _, err := io.WriteString(u.to, u.unframe(line)); err != nil {
			return 0, err
		}
	}
	return len(text), nil
}

// flush ends a last line that the test has left open.
func (u *unframer) flush() {
	if len(u.rest) > 0 {
		_, _ = u.Write([]byte("\n")) // nobody could be told of an error
	}
}

func (u *unframer) unframe(line string) string {
	if rest, ok := strings.CutPrefix(line, testIndent+testIndent); ok && u.inMessage {
		return rest
	}
	place := messagePlace.FindString(line)
	u.inMessage = place != ""
	switch {
	case u.inMessage:
		return "\n" + line[len(place):]
	case framing.MatchString(line):
		return ""
	}
	return strings.TrimPrefix(line, testIndent)
}
