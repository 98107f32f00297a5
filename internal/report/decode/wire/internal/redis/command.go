package redis

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// A command is an array of words. It may be empty.
type command struct{ value }

// word returns a word in upper case, or "" if the command is shorter.
func (c command) word(i int) string {
	if i >= len(c.parts) {
		return ""
	}
	return strings.ToUpper(string(c.parts[i].data))
}

var inlineWord = regexp.MustCompile(`"(?:\\.|[^"\\])*"|'(?:\\'|[^'])*'|\S+`)

// command reads a command. All that does not begin as an array is an inline command, which is a line of words.
// Clients mix the two: redis-cli --pipe and replicas put empty lines between their arrays.
func (r *reader) command() (c command, ok bool) {
	if r.next() == '*' {
		c.value, ok = r.value(0)
		return c, ok
	}
	line, _, ok := bytes.Cut(r.data[r.at:], []byte("\n"))
	if !ok || !talk.IsText(line) {
		return c, false
	}
	c.Span = talk.Span{Begin: r.at, End: r.at + len(line) + 1}
	for _, at := range inlineWord.FindAllIndex(line, -1) {
		content := talk.Span{Begin: r.at + at[0], End: r.at + at[1]}
		c.parts = append(c.parts, value{kind: '$', content: content, data: unquote(line[at[0]:at[1]])})
	}
	r.at = c.End
	return c, true
}

// unquote returns what a word of an inline command stands for.
func unquote(word []byte) []byte {
	last := len(word) - 1
	switch {
	case last == 0 || word[0] != word[last]:
	case word[0] == '\'':
		return append([]byte{}, bytes.ReplaceAll(word[1:last], []byte(`\'`), []byte("'"))...)
	case word[0] == '"':
		if text, err := strconv.Unquote(string(word)); err == nil {
			return []byte(text)
		}
		return word[1:last]
	}
	return word
}
