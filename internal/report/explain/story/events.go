package story

// This file puts actions into words.

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report/explain/action"
)

var kindsOfActions = map[action.Kind]Kind{
	action.Message: Request, action.Write: Disk, action.Read: Disk, action.Rename: Disk, action.Remove: Disk, action.Loss: Disk,
	action.Log: Log, action.Error: Error, action.Operation: Operation, action.Fault: Fault, action.Process: Process,
}

// hasOwnLine reports whether an action can have a line of its own. A response is shown with its request, unless that is
// routine.
func hasOwnLine(a *action.Action) bool {
	isRoutine := func(a *action.Action) bool { return a.Decoded != nil && a.Decoded.Routine }
	return !isRoutine(a) && (a.Request == nil || isRoutine(a.Request))
}

// eventOf describes an action of a run that ends at some time. Only the data in its text is ever shortened.
func eventOf(a *action.Action, end time.Duration) Event {
	e := Event{
		Kind: kindsOfActions[a.Kind], At: a.At, Until: a.Until, Node: a.From, Peer: a.To, Nodes: a.Nodes, Text: a.Text,
		Result: a.Result, Place: a.Place, Wrong: a.Lost(), File: a.File, First: a.Event, Last: a.Last,
	}
	switch a.Kind {
	case action.Message:
		e.describeMessage(a, end)
	case action.Write:
		e.describeWrite(a)
	case action.Rename:
		e.Label, e.Result = path.Base(a.Field("from"))+" → "+path.Base(a.File), cmp.Or(a.Result, stateOf(a))
	case action.Log:
		e.Text = "logs: " + source.Shorten(a.Text, widestLog, widestLog/3)
	case action.Error:
		e.Text, e.Wrong = strings.TrimSpace(a.Verb+" "+a.File)+" fails", true
		e.Result += e.describeDestination(a.Destination)
	case action.Operation:
		e.Text = short(tidy(a.Text, false), maxWords)
		e.Result = cmp.Or(a.Answer, output(tidy(a.Shown, false)), a.Result, done)
		if e.Result = short(e.Result, maxWords); a.Last == a.Event {
			e.Result = noAnswer
		}
	case action.Process:
		if a.Until > 0 {
			e.Result = "starts again " + (a.Until - a.At).Round(time.Millisecond).String() + " later"
		}
	}
	return e
}

// eventOf describes an action of the run that fails.
func (t *builder) eventOf(a *action.Action) Event { return eventOf(a, t.End) }

// widestLog is in characters. A line has its message at the beginning, and the reason of an error at the end.
const widestLog = 130

// slow is how long an answer may take before that is shown.
const slow = 500 * time.Millisecond

// noSuchPort is the reason for which the network drops a packet that no socket wants.
const noSuchPort = "no such port"

const noAnswer, done = "no response", "done"

func (e *Event) describeMessage(a *action.Action, end time.Duration) {
	text, does := textOf(a), "sends "
	if a.ExpectsAnswer() || a.Reply != nil {
		does = "asks "
	}
	e.Text, e.Label = does+a.To+": "+short(text, maxWords)+a.Through(), label(text)
	if m := a.Decoded; m != nil && m.Protocol != "http" && m.Protocol != "redis" {
		e.Label = m.Verb[strings.LastIndexByte(m.Verb, '/')+1:]
	}
	switch r := a.Reply; {
	case r != nil && r.Arrived() && !r.Unread:
		e.Result, e.Until, e.Last = short(cmp.Or(output(textOf(r)), done), maxWords*3/4), r.ArrivedAt, r.Arrival
		if took := r.ArrivedAt - a.At; took > slow {
			e.Result += ", after " + took.Round(10*time.Millisecond).String()
		}
	case r == nil && !a.Arrived() && a.Dropped != "":
		e.Result, e.Wrong = "lost: "+a.Dropped, true
		if a.Dropped == noSuchPort && strings.HasPrefix(a.Conn, "tcp ") {
			e.Result = "lost: " + a.To + " no longer has that connection"
		}
	case a.ExpectsAnswer() && (a.HungUp || end-a.At > slow):
		e.Result, e.Wrong = noAnswer, true
	}
}

// sized matches how the decoder begins data that is no text.
var sized = regexp.MustCompile(`^(\d+ bytes?): `)

// textOf returns a message as a story shows it: what it does, and the first of its data.
func textOf(a *action.Action) string {
	m := a.Decoded
	switch {
	case a.Shown != "":
		return tidy(a.Shown, true)
	case m == nil:
		data := a.Fields[0].Value
		return cmp.Or(words([]byte(data)), source.Count(len(data), "byte"))
	}
	text := m.Text
	if m.Protocol == "grpc" && text == m.Verb {
		text = text[strings.LastIndexByte(text, '.')+1:] // without the package
	}
	var data, parameters []string
	for _, f := range m.Fields {
		if f.Name == "body" || f.Name == "row" || f.Name == "record" {
			data = append(data, f.Value)
		} else if strings.HasPrefix(f.Name, "$") {
			parameters = append(parameters, tidy(f.Value[:min(len(f.Value), maxRead)], true))
		}
	}
	switch {
	case len(parameters) > 0 && len(text) > maxWords: // the values say more than the clauses
		return m.Verb + " (" + strings.Join(parameters, ", ") + ")"
	case len(data) == 0:
		return text
	case len(data) == 1 && (text == "1 row" || text == "1 document"):
		return brief(data[0])
	case len(data) == 1:
		return text + " " + brief(data[0])
	}
	return text + " " + brief(data[0]) + ", …"
}

// brief returns the data of a message in few words. JSON may have a key before it.
func brief(data string) string {
	if size := sized.FindStringSubmatch(data); size != nil {
		return size[1]
	}
	if key, value, ok := strings.Cut(data, ": {"); ok && !strings.ContainsAny(key, "{[ ") {
		return key + ": " + words([]byte("{"+value))
	}
	return words([]byte(data))
}

func (e *Event) describeWrite(a *action.Action) {
	data := source.Count(uint64(a.Bytes), "byte")
	e.Text, e.Label = fmt.Sprintf("writes %s to %s", data, a.File), data+" to "+path.Base(a.File)
	if e.Result = cmp.Or(a.Result, stateOf(a)); a.Wanted > 0 {
		e.Wrong, e.Text = true, fmt.Sprintf("writes only %d of %d bytes to %s, and gets an error", a.Bytes, a.Wanted, a.File)
	}
	if a.Over > 0 {
		e.Wrong = true
		e.Text += fmt.Sprintf(" at offset %d, though the file has %d", a.Offset, a.Offset+a.Over)
	}
}

func stateOf(change *action.Action) string {
	switch {
	case change.Lost():
		return Lost
	case change.Synced:
		return Synced
	}
	return Unsynced
}
