package viewer

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Query selects events. Its zero value selects all; each field that is set leaves some out.
type Query struct {
	Nodes []string      // only on these nodes; "world" is the test and the faults
	Kinds []string      // only of these kinds, by their names
	From  time.Duration // from this virtual time on
	To    time.Duration // before this virtual time, if it is not 0
	Conn  string        // only with this in the name of their connection, packet, file or fault
	Op    string        // only from the call to the return of the operation of this name
	Words []string      // only with each of these in their text; case does not matter
}

// World is what the place of events without a node is called.
const World = "world"

// queryTerm matches a term of a query: a field, a comparison and a value, or a word.
var queryTerm = regexp.MustCompile(`(?:([a-z]+)([=~<]|>=?))?((?:"[^"]*"|[^\s"]+)+)`)

// ParseQuery reads a query such as
//
//	node=b,c kind=drop,"property failed" t>=2s t<3s conn~b:9 op="operation 0" word
//
// It is the part of the page's search that is of use in a terminal.
func ParseQuery(text string) (Query, error) {
	var q Query
	for _, term := range queryTerm.FindAllStringSubmatch(text, -1) {
		field, value := term[1]+term[2], strings.ReplaceAll(term[3], `"`, "")
		var err error
		switch field {
		case "", "msg~":
			q.Words = append(q.Words, strings.ToLower(value))
		case "node=":
			q.Nodes = strings.Split(value, ",")
		case "kind=":
			q.Kinds = strings.Split(value, ",")
			for _, k := range q.Kinds {
				if _, ok := trace.ParseKind(k); !ok {
					return q, fmt.Errorf("there are no events of kind %q; the kinds are %s", k, kindList())
				}
			}
		case "conn=", "conn~":
			q.Conn = value
		case "op=":
			q.Op = value
		case "t>", "t>=":
			q.From, err = time.ParseDuration(value)
		case "t<":
			q.To, err = time.ParseDuration(value)
		default:
			return q, fmt.Errorf("%q is no field; there are node=, kind=, conn~, op=, msg~, t> and t<", field)
		}
		if err != nil {
			return q, fmt.Errorf("%q is no time such as 2.5s", value)
		}
	}
	return q, nil
}

func kindList() string {
	var names []string
	for _, k := range trace.Kinds()[1:] {
		names = append(names, fmt.Sprintf("%q", k.String()))
	}
	return strings.Join(names, ", ")
}

func place(e *trace.Event) string {
	if e.Node == "" {
		return World
	}
	return e.Node
}

// Select returns the events that match a query.
func Select(r *trace.Run, q Query) []*trace.Event {
	from, to := q.operation(r)
	describe := eventTexts(r)
	var all []*trace.Event
	for i := range r.Events {
		e := &r.Events[i]
		text := ""
		if len(q.Words) > 0 {
			text = strings.ToLower(describe(e))
		}
		lacks := func(word string) bool { return !strings.Contains(text, word) }
		switch {
		case len(q.Nodes) > 0 && !slices.Contains(q.Nodes, place(e)),
			len(q.Kinds) > 0 && !slices.Contains(q.Kinds, e.Kind.String()),
			e.At < q.From, q.To != 0 && e.At >= q.To,
			q.Conn != "" && !strings.Contains(e.Subject, q.Conn),
			e.Number < from, e.Number > to,
			slices.ContainsFunc(q.Words, lacks):
		default:
			all = append(all, e)
		}
	}
	return all
}

// operation returns the first and the last event of the operation that a query names.
func (q Query) operation(r *trace.Run) (from, to uint64) {
	to = ^uint64(0)
	if q.Op == "" {
		return 0, to
	}
	from = to
	for i := range r.Events {
		e := &r.Events[i]
		switch {
		case e.Subject != q.Op:
		case e.Kind == trace.Call && from == ^uint64(0):
			from = e.Number
		case e.Kind == trace.Return && e.Cause == from:
			return from, e.Number
		}
	}
	return from, to
}
