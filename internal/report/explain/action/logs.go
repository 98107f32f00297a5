package action

import (
	"regexp"
	"strings"
)

var (
	// colour matches the escape sequences of a terminal.
	colour = regexp.MustCompile("\x1b\\[[0-9;]*m")
	// timestamp matches one in any of the usual formats, at the beginning of a line or after its first word.
	timestamp = regexp.MustCompile(
		`^(\S+\s+)??\[?(?:\d{4}[-/]\d\d[-/]\d\d[T ])?\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z| ?[-+]\d\d:?\d\d| UTC)?\]?\s+`)
	// caller matches a line of the source as a column of its own.
	caller = regexp.MustCompile(`\t\S+\.go:\d+\t`)
)

// messageOf returns a log line without its time and its caller, for which a timeline has columns of its own. That
// leaves more room for the message.
func messageOf(line string) string {
	line = timestamp.ReplaceAllString(colour.ReplaceAllString(line, ""), "$1")
	return strings.ReplaceAll(caller.ReplaceAllString(line, " "), "\t", " ")
}
