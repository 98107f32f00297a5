package trace

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/stored"
)

// A line is an event as a JSON object. Times are in nanoseconds.
type line struct {
	Number      uint64            `json:"number"`
	Step        uint64            `json:"step"`
	At          int64             `json:"at"`
	Skew        int64             `json:"skew,omitempty"`
	Node        string            `json:"node,omitempty"`
	Incarnation int               `json:"incarnation,omitempty"`
	Goroutine   uint64            `json:"goroutine"`
	Kind        string            `json:"kind"`
	Subject     string            `json:"subject"`
	Cause       *uint64           `json:"cause,omitempty"`
	Detail      details           `json:"detail,omitempty"`
	Place       string            `json:"place,omitempty"`
	Attached    map[string]string `json:"attached,omitempty"`
	Bytes       map[string][]byte `json:"bytes,omitempty"`    // attachments that are no text
	Messages    []Message         `json:"messages,omitempty"` // whose last event it is
	Extra       stored.Extra      `json:"-"`
}

// linesVersion is the version of traces in JSON lines, packed or not.
const linesVersion = 1

// A headLine may stand before the events. Without one, a file has version 1. Plain JSON lines have
// none, since their readers take each line for an event.
type headLine struct {
	Schema int `json:"schema"`
	Meta
	Extra stored.Extra `json:"-"`
}

// writeLine writes the struct that v points to as a line.
func writeLine(to io.Writer, v any, extra stored.Extra) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	if extra != nil {
		text = stored.Restore(text, v)
	}
	_, err = to.Write(append(text, '\n'))
	return err
}

// Details are the attributes of an event. In JSON they are an object, which keeps their order.
type details []Attr

func (d details) MarshalJSON() ([]byte, error) {
	var b bytes.Buffer
	for i, a := range d {
		var value any = a.Number
		if a.Text != "" {
			value = a.Text
		}
		key, err := json.Marshal(a.Key)
		text, wrong := json.Marshal(value)
		if err = cmp.Or(err, wrong); err != nil {
			return nil, err
		}
		fmt.Fprintf(&b, "%c%s:%s", "{,"[min(i, 1)], key, text)
	}
	return append(b.Bytes(), '}'), nil
}

func (d *details) UnmarshalJSON(text []byte) error {
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.UseNumber()
	if begin, err := dec.Token(); err != nil || begin != json.Delim('{') {
		return fmt.Errorf("the detail is %s; want an object", text)
	}
	for dec.More() {
		key, _ := dec.Token()
		value, _ := dec.Token() // it is whole: it was read before
		switch v := value.(type) {
		case string:
			*d = append(*d, Text(key.(string), v))
		case json.Number:
			n, err := v.Int64()
			if err != nil {
				return fmt.Errorf("detail %s: %s is no whole number of 64 bits", key, v)
			}
			*d = append(*d, Number(key.(string), n))
		default:
			return fmt.Errorf("detail %s is neither a text nor a number", key)
		}
	}
	return nil
}

func (e *Event) line() *line {
	l := &line{
		Number: e.Number, Step: e.Step, At: int64(e.At), Skew: int64(e.Skew), Node: e.Node, Incarnation: e.Incarnation,
		Goroutine: e.Goroutine, Kind: e.Kind.String(), Subject: e.Subject, Place: e.Place, Detail: e.Detail,
	}
	if e.Cause != None {
		l.Cause = &e.Cause
	}
	return l
}

// MarshalJSON returns the event as a JSON object. Times are in nanoseconds.
func (e *Event) MarshalJSON() ([]byte, error) { return json.Marshal(e.line()) }

// WriteLines writes the events as JSON, one a line.
func (r *Run) WriteLines(to io.Writer) error {
	b := bufio.NewWriter(to)
	rest, messages := r.Attachments, r.Messages
	for i := range r.Events {
		e := &r.Events[i]
		l := e.line()
		for len(rest) > 0 && rest[0].Event == e.Number {
			l.attach(rest[0])
			rest = rest[1:]
		}
		for len(messages) > 0 && messages[0].Last == e.Number {
			l.Messages, messages = append(l.Messages, messages[0]), messages[1:]
		}
		l.Extra = r.Extra[e.Number]
		if err := writeLine(b, l, l.Extra); err != nil {
			return err
		}
	}
	return b.Flush()
}

// WritePacked writes the run in its compact form: what is known of it as a line of JSON, and then
// the lines that [Run.WriteLines] writes, all compressed by gzip.
func (r *Run) WritePacked(to io.Writer) error {
	if err := r.check(); err != nil {
		return err
	}
	z := gzip.NewWriter(to)
	head := headLine{Schema: linesVersion, Meta: r.Meta, Extra: r.Extra[None]}
	if err := writeLine(z, &head, head.Extra); err != nil {
		return err
	}
	return errors.Join(r.WriteLines(z), z.Close())
}

func (l *line) attach(a Attachment) {
	if utf8.Valid(a.Data) {
		if l.Attached == nil {
			l.Attached = make(map[string]string)
		}
		l.Attached[a.Key] = string(a.Data)
		return
	}
	if l.Bytes == nil {
		l.Bytes = make(map[string][]byte)
	}
	l.Bytes[a.Key] = a.Data
}

// readLines reads events, and reports whether a header stands before them.
func readLines(from io.Reader) (r *Run, headed bool, err error) {
	r = new(Run)
	first := true
	err = outside.JSONValues(from, func(n int, text []byte) error {
		var err error
		if first {
			first = false
			if headed, err = r.addHead(text); headed {
				return err
			}
		}
		if err := r.addLine(text); err != nil {
			return fmt.Errorf("line %d is no event: %w", n, err)
		}
		return nil
	})
	if err != nil {
		return nil, false, err
	}
	r.sortAttachments()
	return r, headed, r.check()
}

// addHead reads the first value of a file, and reports whether it is all done with.
func (r *Run) addHead(text []byte) (bool, error) {
	var marks struct {
		Schema       int
		Number, Kind json.RawMessage
	}
	if json.Unmarshal(text, &marks) != nil {
		return false, nil
	}
	if err := outside.CheckVersion("trace", marks.Schema, linesVersion); err != nil {
		return true, err
	}
	if marks.Number != nil || marks.Kind != nil {
		return false, nil
	}
	var head headLine
	if _, err := stored.Unmarshal(text, &head); err != nil {
		return true, fmt.Errorf("its first line is neither a header nor an event: %w", err)
	}
	r.Meta = head.Meta
	r.keep(None, head.Extra)
	return true, nil
}

func (r *Run) keep(event uint64, extra stored.Extra) {
	if extra == nil {
		return
	}
	if r.Extra == nil {
		r.Extra = make(map[uint64]stored.Extra)
	}
	r.Extra[event] = extra
}

func (r *Run) addLine(text []byte) error {
	const hint = "the events of -sim.trace=FILE are JSON objects, one a line"
	var l line
	unknown, err := stored.Unmarshal(text, &l)
	if err != nil {
		return fmt.Errorf("%w; %s", err, hint)
	}
	for _, u := range unknown {
		if u.Required {
			return fmt.Errorf("unknown member %q; did you mean %q?", u.Name, u.Like)
		}
	}
	kind, ok := ParseKind(l.Kind)
	switch {
	case l.Kind == "":
		return errors.New(`it has no "kind"; ` + hint)
	case !ok:
		return fmt.Errorf("kind %q is unknown; if a later release wrote it, upgrade Terrella", l.Kind)
	}
	r.keep(l.Number, l.Extra)
	e := Event{
		Number: l.Number, Step: l.Step, At: time.Duration(l.At), Skew: time.Duration(l.Skew), Node: l.Node,
		Incarnation: l.Incarnation, Goroutine: l.Goroutine, Kind: kind, Subject: l.Subject, Cause: None, Place: l.Place, Detail: l.Detail,
	}
	if l.Cause != nil {
		e.Cause = *l.Cause
	}
	r.Events, r.Messages = append(r.Events, e), append(r.Messages, l.Messages...)
	for key, data := range l.Attached {
		r.Attachments = append(r.Attachments, Attachment{l.Number, key, []byte(data)})
	}
	for key, data := range l.Bytes {
		r.Attachments = append(r.Attachments, Attachment{l.Number, key, data})
	}
	return nil
}

func (r *Run) sortAttachments() {
	slices.SortStableFunc(r.Attachments, func(a, b Attachment) int {
		return cmp.Or(cmp.Compare(a.Event, b.Event), strings.Compare(a.Key, b.Key))
	})
}
