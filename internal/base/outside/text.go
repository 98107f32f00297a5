package outside

import (
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Line returns a text as one line in which nothing steers a terminal: characters that do not print
// are shown as Go writes them, such as \n and \x1b. Colors, which logs are full of, are left out.
func Line(s string) string { return disarm(visible(s, "")) }

// Lines is Line for a text of several lines, which stay, as tabs do.
func Lines(s string) string {
	return disarm(visible(strings.ReplaceAll(s, "\r\n", "\n"), "\n\t"))
}

var colors = regexp.MustCompile(`\x1b\[[0-9;]*m`)

func visible(s, keep string) string {
	plain := func(c rune) bool { return unicode.IsPrint(c) || strings.ContainsRune(keep, c) }
	if utf8.ValidString(s) && !strings.ContainsFunc(s, func(c rune) bool { return !plain(c) }) {
		return s
	}
	s = colors.ReplaceAllString(s, "")
	var b strings.Builder
	for len(s) > 0 {
		c, size := utf8.DecodeRuneInString(s)
		if c == utf8.RuneError && size == 1 || !plain(c) {
			quoted := strconv.Quote(s[:size])
			b.WriteString(quoted[1 : len(quoted)-1])
		} else {
			b.WriteString(s[:size])
		}
		s = s[size:]
	}
	return b.String()
}

// CI systems carry out what stands in a log: GitHub "::name::" at the beginning of a line, GitHub,
// Azure and TeamCity "##name[" anywhere.
var (
	command = regexp.MustCompile(`(?m)^(\s*)(::[A-Za-z][^\n]*::)`)
	service = regexp.MustCompile(`##([A-Za-z]*\[)`)
)

// disarm breaks such commands by a backslash.
func disarm(s string) string {
	if strings.Contains(s, "::") {
		s = command.ReplaceAllString(s, `$1\$2`)
	}
	if strings.Contains(s, "##") {
		s = service.ReplaceAllString(s, `#\#$1`)
	}
	return s
}
