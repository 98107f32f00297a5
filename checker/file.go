package checker

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/stored"
)

// A line is an operation as history files hold it, one to a line.
type line[In, Out any] struct {
	ID      *int       `json:"id"`
	Client  *int       `json:"client"`
	In      *In        `json:"in"`
	Out     *Out       `json:"out,omitempty"`
	Outcome *Outcome   `json:"outcome"`
	Err     string     `json:"error,omitempty"`
	Call    *lineStamp `json:"call"`
	Return  *lineStamp `json:"return,omitempty"`
}

type lineStamp struct {
	Order *uint64       `json:"order"`
	Step  uint64        `json:"step,omitempty"`
	At    time.Duration `json:"at,omitempty"` // nanoseconds
}

// WriteJSON writes operations as JSON lines, which [ReadJSON] reads:
//
//	{"id":0,"client":1,"in":…,"out":…,"outcome":"ok","call":{"order":1},"return":{"order":2}}
//
// The outcome is ok, failed or unknown. Only an outcome of ok has out, and a pending operation has
// no return.
func WriteJSON[In, Out any](w io.Writer, ops []Operation[In, Out]) error {
	buf := bufio.NewWriter(w)
	enc := json.NewEncoder(buf)
	enc.SetEscapeHTML(false)
	for i := range ops {
		o := &ops[i]
		l := line[In, Out]{ID: &o.ID, Client: &o.Client, In: &o.In, Out: o.known(),
			Outcome: &o.Outcome, Err: o.Err, Call: stampLine(&o.Call)}
		if !o.Pending {
			l.Return = stampLine(&o.Return)
		}
		if err := enc.Encode(l); err != nil {
			return fmt.Errorf("checker: operation %d: %w", o.ID, err)
		}
	}
	return buf.Flush()
}

func stampLine(s *Stamp) *lineStamp { return &lineStamp{&s.Order, s.Step, s.At} }

// historyVersion is the newest version of the format. A line without a version has version 1.
const historyVersion = 1

// ReadJSON reads the operations that [WriteJSON] wrote. They may also spread over lines or stand in
// an array, with any line ends, in UTF-8 or UTF-16. Errors name the line. A file without any
// operation is an error.
//
// An operation may have a member "version", which is 1 if it is missing. A newer one is an error.
// Unknown members of an operation and its stamps are left out, unless they look like a misspelling.
// An unknown member of "in" or "out" is an error, since the verdict may depend on it.
func ReadJSON[In, Out any](r io.Reader) ([]Operation[In, Out], error) {
	var (
		ops   []Operation[In, Out]
		lines []int
	)
	err := outside.JSONValues(r, func(number int, text []byte) error {
		op := Operation[In, Out]{ID: -1}
		if err := parseOperation(text, &op); err != nil {
			return &HistoryError{Op: op.ID, Line: number, Problem: err.Error()}
		}
		ops, lines = append(ops, op), append(lines, number)
		return nil
	})
	switch {
	case errors.As(err, new(*HistoryError)):
		return nil, err
	case errors.Is(err, io.ErrUnexpectedEOF), errors.As(err, new(*json.SyntaxError)):
		return nil, atLine(cutOff.Replace(err.Error()))
	case err != nil:
		return nil, fmt.Errorf("checker: %w", err)
	case len(ops) == 0:
		return nil, &HistoryError{Op: -1, Problem: "the file holds no operation"}
	}
	return ops, validateLines(ops, lines)
}

// cutOff words the errors about a line that ends too early.
var cutOff = strings.NewReplacer("the value is cut off", "the line is cut off",
	`invalid character '\n' in string literal`, "the line is cut off")

// atLine returns the error of a reader, whose text may begin with "line N: ".
func atLine(text string) *HistoryError {
	bad := &HistoryError{Op: -1, Problem: text}
	if _, err := fmt.Sscanf(text, "line %d:", &bad.Line); err == nil {
		_, bad.Problem, _ = strings.Cut(text, ": ")
	}
	return bad
}

// validateLines validates a history that was read. Errors name the line of their operation.
func validateLines[In, Out any](ops []Operation[In, Out], lines []int) error {
	err := validate(refsTo(ops))
	var bad *HistoryError
	if errors.As(err, &bad) {
		for i := range ops {
			if ops[i].ID == bad.Op {
				bad.Line = lines[i] // of operations with the same number, blame the last
			}
		}
	}
	return err
}

// A readLine is a line whose input and output are not decoded yet.
type readLine struct {
	Version *int            `json:"version,omitempty"`
	ID      *int            `json:"id"`
	Client  *int            `json:"client"`
	In      json.RawMessage `json:"in"`
	Out     json.RawMessage `json:"out,omitempty"`
	Outcome *Outcome        `json:"outcome"`
	Err     string          `json:"error,omitempty"`
	Call    *lineStamp      `json:"call"`
	Return  *lineStamp      `json:"return,omitempty"`
}

// parseOperation reads a JSON value into op. It sets the ID, if it can, also with an error.
func parseOperation[In, Out any](text []byte, op *Operation[In, Out]) error {
	if text[0] != '{' {
		return fmt.Errorf("want an object for each operation, have %.40s", text)
	}
	var l readLine
	unknown, err := stored.Unmarshal(text, &l)
	if l.ID != nil {
		op.ID = *l.ID
	}
	if err != nil || l.Version != nil { // the other members of a newer version may not fit
		if err := checkVersion(text); err != nil {
			op.ID = -1
			return err
		}
	}
	if err != nil {
		return err
	}
	for _, u := range unknown {
		if u.Like != "" {
			return fmt.Errorf("unknown member %.60q; did you mean %q?", u.Name, u.Like)
		}
	}
	if name, twice := repeatedMember(text); twice {
		return fmt.Errorf("an object has the member %.60s twice; remove one", name)
	}
	if problem := l.missing(); problem != "" {
		return errors.New(problem)
	}
	op.Client, op.Outcome, op.Err = *l.Client, *l.Outcome, l.Err
	op.Call, op.Pending = l.Call.stamp(), l.Return == nil
	if l.Return != nil {
		op.Return = l.Return.stamp()
	}
	if err := parseValue("in", l.In, &op.In); err != nil {
		return err
	}
	if op.Outcome != OutcomeOK && (l.Out == nil || string(l.Out) == "null") {
		return nil
	}
	return parseValue("out", l.Out, &op.Out)
}

func checkVersion(text []byte) error {
	l := struct{ Version int }{1}
	if err := json.Unmarshal(text, &l); err != nil || l.Version < 1 {
		return errors.New("its version is not a whole number from 1 on")
	}
	return outside.CheckVersion("history", l.Version, historyVersion)
}

// parseValue reads an input or an output. It refuses whatever the type would not keep.
func parseValue[V any](member string, text []byte, v *V) error {
	if string(text) == "null" { // a nil slice, for instance
		if zero, _ := json.Marshal(v); string(zero) != "null" {
			return fmt.Errorf("its %s is null, which is no %v", member, reflect.TypeFor[V]())
		}
		return nil
	}
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.DisallowUnknownFields()
	if err := dec.Decode(v); err != nil {
		return fmt.Errorf("%w: its %s is no %v; check its spelling and the types given to ReadJSON, "+
			"or upgrade Terrella if a later release wrote it", err, member, reflect.TypeFor[V]())
	}
	return nil
}

// repeatedMember finds a name that an object has twice, in valid JSON. Package json would keep the
// last value in silence.
func repeatedMember(text []byte) (name []byte, twice bool) {
	var (
		names  = make([][]byte, 0, 16) // of the objects that are open
		begins = make([]int, 0, 4)     // where the names of each begin
		last   []byte                  // string
	)
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '"':
			start := i
			for i++; text[i] != '"'; i++ {
				if text[i] == '\\' {
					i++
				}
			}
			last = text[start : i+1]
		case ':':
			names = append(names, last)
		case '{':
			begins = append(begins, len(names))
		case '}':
			begin := begins[len(begins)-1]
			own := names[begin:]
			slices.SortFunc(own, bytes.Compare)
			for j := 1; j < len(own); j++ {
				if bytes.Equal(own[j-1], own[j]) {
					return own[j], true
				}
			}
			names, begins = names[:begin], begins[:len(begins)-1]
		}
	}
	return nil, false
}

func (s *lineStamp) stamp() Stamp { return Stamp{*s.Order, s.Step, s.At} }

func (l *readLine) missing() string {
	switch {
	case l.ID == nil:
		return "it has no id"
	case l.Client == nil:
		return "it has no client"
	case l.In == nil:
		return "it has no in"
	case l.Outcome == nil:
		return "it has no outcome"
	case l.Call == nil || l.Call.Order == nil:
		return "it has no call with an order"
	case l.Return != nil && l.Return.Order == nil:
		return "its return has no order"
	case *l.Outcome == OutcomeOK && l.Out == nil:
		return "its outcome is ok, but it has no out"
	case *l.Outcome != OutcomeUnknown && l.Return == nil:
		return "its outcome is " + l.Outcome.String() + ", but it has no return"
	}
	return ""
}
