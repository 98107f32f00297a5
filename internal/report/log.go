package report

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
)

// loggerTime matches the timestamp that a logger puts at the beginning of a line, or into its field for the time.
var loggerTime = regexp.MustCompile(
	`(^\[?|\b(time|ts|timestamp)"?[=:]"?)(\d{4}[-/]\d\d[-/]\d\d[T ])?\d\d:\d\d:\d\d([.,]\d+)?`)

// A logEntry is a message in a world's log, together with its repetitions.
type logEntry struct {
	text    string
	message string // without any timestamp
	count   int
	until   string // the virtual time of the last repetition
}

// foldLog makes one entry of a message that a node logs several times in a row, whatever other nodes log meanwhile.
// Messages that differ in a number stay apart, since the number may be an id.
func foldLog(log []string) (entries []*logEntry) {
	latest := make(map[string]*logEntry) // by node
	for _, text := range log {
		at, rest, _ := strings.Cut(strings.TrimSpace(text), " ")
		node, message, _ := strings.Cut(rest, ": ")
		message = loggerTime.ReplaceAllString(message, "")
		if latest[node] == nil || latest[node].message != message {
			latest[node] = &logEntry{text: text, message: message}
			entries = append(entries, latest[node])
		}
		latest[node].count++
		latest[node].until = at
	}
	return entries
}

func (e *logEntry) String() string {
	if e.count == 1 {
		return e.text
	}
	return fmt.Sprintf("%s (%d times, until %s)", e.text, e.count, e.until)
}

// logged returns the last of some entries, in at most so many lines. The total counts all messages of the log.
func logged(entries []*logEntry, total, most int) string {
	var lines []string
	hidden := total
	for _, e := range slices.Backward(entries) {
		if len(lines) >= most {
			break
		}
		lines = append(strings.Split(e.String(), "\n"), lines...)
		hidden -= e.count
	}
	if lines == nil {
		return ""
	}
	excess := max(0, len(lines)-most)
	text := "\nlogged, by virtual time:\n"
	if n := hidden + excess; n > 0 {
		text += fmt.Sprintf("(%s not shown; terrella replay --only kind=log prints all)\n", source.Count(n, "line"))
	}
	return text + strings.Join(lines[excess:], "\n") + "\n"
}
