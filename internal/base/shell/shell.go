// Package shell makes the words of command lines that are printed to be pasted.
package shell

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// DirVariable is the environment variable that tells a test binary in which directory the user will paste its
// commands. It is empty if that is the directory in which the go command runs.
const DirVariable = "TERRELLA_CALLER"

// Quote returns a word as a POSIX shell reads it back, quoted if need be. Characters that do not print
// are written as numbers: pasted as they are, some end a line or begin another.
func Quote(word string) string {
	if outside.Line(word) != word {
		return quoteBytes(word)
	}
	if word != "" && !strings.ContainsAny(word, " \t\n'\"$&|;()<>*?[]{}\\`!#~^") {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// quoteBytes quotes a word by printf, which all shells have.
func quoteBytes(word string) string {
	text := strings.TrimRight(word, "\n")
	quoted := `"$(printf '` + Format(text) + `')"`
	if ends := word[len(text):]; ends != "" {
		quoted += "'" + ends + "'" // a shell cuts them off what a command prints
	}
	return quoted
}

// Format returns a format with which printf prints some bytes. It is one line, and can stand in single quotes.
func Format(text string) string {
	var b strings.Builder
	for i, c := range []byte(text) {
		switch {
		case c == '%':
			b.WriteString("%%")
		case c == '\n':
			b.WriteString(`\n`)
		case c < ' ' || c >= 0x7f || strings.IndexByte(`'\#:`, c) >= 0 || c == '-' && i == 0: // a flag of printf
			fmt.Fprintf(&b, `\%03o`, c)
		default:
			b.WriteByte(c)
		}
	}
	return b.String()
}

// File is Quote for the name of a file, which must not look like a flag.
func File(name string) string {
	if strings.HasPrefix(name, "-") {
		name = "./" + name
	}
	return Quote(name)
}

// RunPattern returns the argument of go test -run that selects one test or subtest, not quoted.
func RunPattern(test string) string {
	parts := strings.Split(test, "/")
	for i, p := range parts {
		parts[i] = "^" + regexp.QuoteMeta(p) + "$"
	}
	return strings.Join(parts, "/")
}
