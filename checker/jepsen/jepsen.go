// Package jepsen reads the histories that Jepsen, Maelstrom, Knossos and Elle write.
//
// It knows three forms: EDN (history.edn), the table of events (history.txt), and the log
// (jepsen.log, maelstrom.log). Package checker turns the events into operations; see
// checker.ReadJepsen.
package jepsen

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// An Event is the call or the completion of an operation.
type Event struct {
	Line    int    // of the file, from 1
	Process int    // the client; 0 if the event has none
	Type    string // invoke, ok, fail or info
	F       string // what was asked for, such as read
	// Value is nil, a bool, int64, float64, string or [Keyword], or an []any or map[any]any of
	// these. A key of a map that is a collection itself becomes its text, such as "[1 2]".
	Value any
	Key   any           // the event's :key, if it has one
	Time  time.Duration // since the test began; logs do not have it
}

// Read returns the events of clients. It leaves out those of other processes, such as the nemesis.
// A text without any event of a client is an error. Errors name the line.
//
// The text may have any line ends, and be in UTF-8 or UTF-16. Lines of a log or a table that are no
// events are left out. A line that looks like an event, but can't be read as one, is an error.
func Read(r io.Reader) ([]Event, error) {
	text, err := io.ReadAll(r)
	if err == nil {
		text, err = outside.Text(text)
	}
	if err != nil {
		return nil, err
	}
	read := readLog
	if isEDN(string(text)) {
		read = readEDN
	}
	events, err := read(string(text))
	if err != nil {
		return nil, err
	}
	if len(events) == 0 {
		return nil, errors.New("jepsen: the text holds no event: " +
			"want EDN, a table, or a log with lines of jepsen.print or jepsen.util")
	}
	events = slices.DeleteFunc(events, func(e Event) bool { return e.Line == 0 })
	if len(events) == 0 {
		return nil, errors.New("jepsen: the text holds no event of a client, so there is nothing to judge")
	}
	return events, nil
}

// other stands for an event that is not a client's. It has no line.
var other = Event{}

// isEDN reports whether a text begins like a history in EDN: with a map, perhaps in a collection.
func isEDN(text string) bool {
	r := &reader{text: text}
	for !r.end() && strings.IndexByte("([", text[r.at]) >= 0 {
		r.at++
	}
	return r.err != nil || r.at == len(text) || strings.IndexByte("{#)]", text[r.at]) >= 0
}

func readEDN(text string) ([]Event, error) {
	r := &reader{text: text, line: 1}
	var events []Event
	var add func(v any, line int) error
	add = func(v any, line int) error {
		switch v := v.(type) {
		case *mapping:
			e, err := newEvent(v)
			events = append(events, e)
			return err
		case []any:
			for _, element := range v {
				if err := add(element, line); err != nil {
					return err
				}
			}
			return nil
		}
		return fmt.Errorf("jepsen: line %d: want a map, have %v", line, v)
	}
	for !r.end() {
		line := r.line
		v, err := r.value()
		if err == nil {
			err = add(v, line)
		}
		if err != nil {
			return nil, err
		}
	}
	return events, r.err
}

// members are those of an event that are read.
var members = []Keyword{"process", "type", "f", "value", "key", "time"}

func newEvent(m *mapping) (Event, error) {
	for i, p := range m.pairs {
		key, _ := p[0].(Keyword)
		if slices.Contains(members, key) &&
			slices.ContainsFunc(m.pairs[:i], func(q [2]any) bool { return q[0] == p[0] }) {
			return Event{}, fmt.Errorf("jepsen: line %d: the event has :%s twice", m.line, key)
		}
	}
	process := int64(0)
	switch p := m.get("process").(type) {
	case nil:
	case int64:
		process = p
	case Keyword:
		return other, nil
	default:
		return Event{}, fmt.Errorf("jepsen: line %d: the event's :process is %q: "+
			"want a number, or a keyword such as :nemesis", m.line, p)
	}
	kind, _ := m.get("type").(Keyword)
	switch kind {
	case "invoke", "ok", "fail", "info":
	default:
		return Event{}, fmt.Errorf("jepsen: line %d: the event's :type is %v: "+
			"want :invoke, :ok, :fail or :info", m.line, m.get("type"))
	}
	f, _ := m.get("f").(Keyword)
	nanoseconds, _ := m.get("time").(int64)
	values := []any{m.get("value"), m.get("key")}
	if _, err := goValue(values); err != nil {
		return Event{}, err
	}
	return Event{Line: m.line, Process: int(process), Type: string(kind), F: string(f),
		Value: values[0], Key: values[1], Time: time.Duration(nanoseconds)}, nil
}

// goValue returns a value with its maps as Go's. It changes lists in place.
func goValue(v any) (any, error) {
	switch v := v.(type) {
	case []any:
		for i := range v {
			var err error
			if v[i], err = goValue(v[i]); err != nil {
				return nil, err
			}
		}
	case *mapping:
		m := make(map[any]any, len(v.pairs))
		for _, pair := range v.pairs {
			if _, err := goValue(pair[:]); err != nil {
				return nil, err
			}
			key := pair[0]
			switch key.(type) {
			case []any, map[any]any:
				key = fmt.Sprint(key)
			}
			if _, twice := m[key]; twice {
				return nil, fmt.Errorf("jepsen: line %d: a map has the key %v twice", v.line, key)
			}
			m[key] = pair[1]
		}
		return m, nil
	}
	return v, nil
}
