package follow

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/changes"
	"github.com/terrella-go/terrella/internal/report/explain/detect"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/match"
	"github.com/terrella-go/terrella/internal/report/explain/phrase"
	"github.com/terrella-go/terrella/internal/world/trace"
)

func faultStep(a *action.Action) Step {
	s := Step{At: a.At, Until: a.Until, Event: a.Event, Text: a.Text, rank: decisive}
	if a.Kind == action.Fault {
		s.Kind, s.Nodes = Fault, a.Nodes
	} else {
		s.Kind, s.From = Process, a.From
	}
	return s
}

func changeStep(h *action.History, c *changes.Change, value match.Pattern) Step {
	s := Step{
		Kind: Change, At: c.At(), Event: h.EventAt(c.At()), From: c.Log.Node,
		Text: c.RowName() + ": " + c.TextAround(value), Fields: printable(c.Fields), Wrong: true, rank: decisive,
	}
	if c.Statement != nil {
		s.Event = c.Statement.Event
	}
	return s
}

func missingStep(m *detect.MissingMessage, previous Step) Step {
	return Step{
		Kind: Missing, At: previous.At, Event: previous.Event, From: m.From, To: m.To, Answer: m.Like.IsResponse,
		Text: m.Like.Verb, Place: m.Like.CallSite(), Wrong: true, rank: decisive,
	}
}

// itemStep returns the step for an item. It shortens long data so that the value stays visible.
func itemStep(it *flow.Item, value match.Pattern, logs *changes.Index) Step {
	s := Step{
		Kind: Message, At: it.At, Event: it.Event, From: it.From, To: it.To, Answer: it.IsResponse,
		Text: it.Text, Result: it.Result, Place: it.CallSite(), Undelivered: !it.Arrived(),
		Fields: printable(it.Fields), rank: ordinary,
	}
	switch {
	case it.Kind == action.Write:
		s.Kind, s.rank = File, minor
		s.Text = "writes to " + path.Base(it.File) + ": " + value.Excerpt(it.Fields[0].Value)
		if it.Place == "" {
			s.rank = serverFile
		}
	case it.Kind == action.Log:
		s.Kind, s.Text = Log, "logs: "+logText(it, value)
	case it.Decoded == nil:
		s.Text = value.Excerpt(it.Fields[0].Value)
	case it.Request != nil:
		s.Fields, s.Reply = printable(it.Request.Fields), s.Fields
		if !it.Delivers() {
			s.Text, s.Result = it.Request.Text, responseText(it, value)
			s.rank = polling
		}
	case it.Response != nil:
		s.Reply = printable(it.Response.Fields)
		s.Result = responseText(it.Response, value) + deliveryRemark(it)
		if it.Pending() && it.Writes() && !it.Failed() {
			s.Result += ", never committed"
		}
	case logs.Committed(it):
		s.Result = noResponse + ", but it is committed"
	case it.ExpectsResponse():
		s.Result = noResponse
	}
	s.Text += cmp.Or(it.Request, it).Through()
	if it.OnlyReads() {
		s.rank = polling
	}
	if it.InFlight {
		s.Result = inFlight
	} else if s.Undelivered {
		s.Result = "never arrives"
	}
	return s
}

const (
	// The timeline has the same words, and the scripts of the HTML report look for them.
	noResponse = "no response"
	inFlight   = "still on its way at the end"
)

func logText(it *flow.Item, value match.Pattern) string {
	if event := it.Fact("event"); it.Fact("leader") != "" && (event == "election" || event == "truncation") {
		return it.Fact("msg") // The fake of Kafka words these events for reports.
	}
	if it.Facts != nil { // A structured line begins with its time, but its text begins with its message.
		return phrase.Shorten(it.Text, phrase.Width)
	}
	line := it.Fields[0].Value
	if short := phrase.Shorten(line, phrase.Width); value.In(short) {
		return short // Unlike an excerpt, this keeps the end of the line, which often has the reason for an error.
	}
	return value.Excerpt(line)
}

// deliveryRemark says what kept the response to a request from its client. It returns "" if nothing did.
func deliveryRemark(request *flow.Item) string {
	switch response := request.Response; {
	case response.InFlight:
		return ", " + inFlight
	case !response.Arrived():
		return ", but the response is lost"
	case response.Unread:
		return ", but " + request.From + " had hung up"
	case response.ArrivedAt-request.At > flow.Slow:
		return ", after " + phrase.Duration(response.ArrivedAt-request.At)
	}
	return ""
}

// responseText sums up a response, with the part of its data that has the value. Short data is shown in any case.
func responseText(response *flow.Item, value match.Pattern) string {
	data := strings.Join(response.Contents(), "; ")
	i := value.Index(data)
	irrelevant := i < 0 && len(data) > match.ExcerptWidth
	switch {
	case i >= 0 && response.Speaks("redis"):
		return value.Excerpt(elementAt(data, i))
	case data == "" || data == response.Text || irrelevant:
		return response.Text
	case response.Text == "1 row" || response.Text == "1 document" || response.Speaks("redis"):
		return value.Excerpt(data)
	}
	return response.Text + ": " + value.Excerpt(data)
}

// elementAt returns the element of a list at a position, so that the entry of a stream is shown with its id. It returns
// all the data if that is not a list.
func elementAt(data string, i int) string {
	for _, e := range match.Elements(data) {
		if e.Begin <= i && i < e.End {
			return "…" + data[e.Begin:e.End] + "…"
		}
	}
	return data
}

// withNote adds a note to a result, and shortens the result to make room for it.
func withNote(result, note string) string {
	if note == "" {
		return result
	}
	note = " (" + note + ")"
	if room := max(resultWidth/3, resultWidth-len(note)-1); len(result) > room {
		result = result[:source.WordEnd(result, room)] + "…"
	}
	return result + note
}

// A step keeps only this much of a message.
const maxFields, maxFieldBytes = 200, 4 << 10

// printable returns fields as text of a limited size. A byte that is not text becomes a dot.
func printable(fields []trace.Field) []trace.Field {
	all := slices.Clone(fields[:min(len(fields), maxFields)])
	for i, f := range all {
		all[i].Value = strings.Map(func(c rune) rune {
			if c == utf8.RuneError || !unicode.IsPrint(c) && !unicode.IsSpace(c) {
				return '·'
			}
			return c
		}, f.Value[:min(len(f.Value), maxFieldBytes)])
		if len(f.Value) > maxFieldBytes {
			all[i].Value += "…"
		}
	}
	if n := len(fields) - len(all); n > 0 {
		all = append(all, trace.Field{Name: "…", Value: "and " + source.Count(n, "field")})
	}
	return all
}
