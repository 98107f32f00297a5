package jepsen

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

const (
	// logger writes the events of a log: jepsen.print since Jepsen 0.3.12, and jepsen.util before.
	// What stands before and after its name depends on the pattern of the log.
	logger = `jepsen\.(?:util|print)(?:` + space + `*[-:])?` + space + `+`
	space  = `[\s\pZ]`
	types  = `(?:invoke|ok|fail|info)`
)

var (
	// logged matches an event in a log or a table.
	logged = regexp.MustCompile(`(?:^` + space + `*|(` + logger + `))(\d+|:\S+|nemesis)` +
		space + `+:(` + types + `)` + space + `+(.*)`)

	// anyEvent matches the start of a client's event, wherever it stands and however it is spelt.
	anyEvent = regexp.MustCompile(`\d[\s\pZ,;|"]+:(?i:` + types + `)[\s\pZ,;|"]+:\pL`)

	// brokenInLog matches an event of the logger that is cut off or misspelt.
	brokenInLog = regexp.MustCompile(logger + `(?:-?\d+` + space + `*(?:$|:|(?i:` + types + `)\b)|` +
		`\S+` + space + `+:` + types + `\b)`)

	// brokenInTable matches the same in a table, and an event in EDN.
	brokenInTable = regexp.MustCompile(`^[\s\pZ"]*(?:-?\d+[\s\pZ,;|"]*(?:$|:(?:\D|$)|(?i:` + types +
		`)\b)|(?:[^:\s]\S*` + space + `+)?:` + types + space + `+:|[[(]?(?:#\S+ ?)?\{.*:type :invoke)`)
)

// readLog reads the lines that tell of events: the process, the type, what was asked for and the
// value. What follows the value is the error, which may take several lines.
func readLog(text string) ([]Event, error) {
	var (
		events   []Event
		isLog    bool  // the logger has written an event
		notInRow error // about the first line that is wrong if the text is a table
	)
	for i, line := range strings.Split(text, "\n") {
		parts := logged.FindStringSubmatch(line)
		if parts == nil {
			// Zeros come from a part in UTF-16 that was added to the file.
			line = strings.ReplaceAll(line, "\x00", "")
			if anyEvent.MatchString(line) || brokenInLog.MatchString(line) {
				return nil, unreadable(i+1, line)
			}
			if notInRow == nil && brokenInTable.MatchString(line) {
				notInRow = unreadable(i+1, line)
			}
			continue
		}
		e, err := loggedEvent(i+1, parts[2], parts[3], parts[4])
		if err != nil {
			return nil, err
		}
		events, isLog = append(events, e), isLog || parts[1] != ""
	}
	if !isLog && notInRow != nil {
		return nil, notInRow
	}
	return events, nil
}

func unreadable(number int, line string) error {
	return fmt.Errorf("jepsen: line %d: %.120q looks like an event, but is cut off or has another form: "+
		"want one such as \"0 :ok :read 1\", alone or logged by jepsen.print", number, line)
}

// loggedEvent reads an event. The rest is what follows its type.
func loggedEvent(line int, process, kind, rest string) (Event, error) {
	r := &reader{text: rest, line: line}
	if !unicode.IsDigit(rune(process[0])) {
		return other, r.lastOnLine()
	}
	client, err := strconv.Atoi(process)
	if err != nil {
		return Event{}, r.errorf("%v", err)
	}
	f, err := r.value()
	if err == nil && r.end() {
		err = r.errorf("the line is cut off")
	}
	if err != nil {
		return Event{}, err
	}
	value, err := r.value()
	if err == nil {
		value, err = goValue(value)
	}
	if err != nil {
		return Event{}, err
	}
	r.at-- // the process of a joined line may have become the last digit of the value
	name, _ := f.(Keyword)
	return Event{Line: line, Process: client, Type: kind, F: string(name), Value: value},
		r.lastOnLine()
}

// lastOnLine returns an error if the rest of a line holds another event.
func (r *reader) lastOnLine() error {
	if anyEvent.MatchString(r.text[r.at:]) {
		return r.errorf("the line holds several events: put each on a line of its own")
	}
	return nil
}
