package viewer

import (
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// attachedWords is the key of the attachments that only pages have. Each says what its event does in the words of a
// timeline. Its parts have a zero byte between them: the text, the result, the line of the program, and then the name
// and the value of each decoded field. A packet that holds several messages has one attachment for each.
const attachedWords = "words"

// withWords returns a copy of a run for the page. The copy has words, and lacks what the page gets in other ways.
func withWords(h *action.History) *trace.Run {
	run := &trace.Run{Meta: trace.Meta{Story: h.Run.Story}, Events: h.Run.Events}
	var words []trace.Attachment
	add := func(event uint64, parts ...string) {
		for i, part := range parts {
			parts[i] = strings.ReplaceAll(part, "\x00", "\ufffd")
		}
		data := []byte(strings.Join(parts, "\x00"))
		words = append(words, trace.Attachment{Event: event, Key: attachedWords, Data: data})
	}
	for _, a := range h.Actions {
		switch a.Kind {
		case action.Log: // its event has the whole line
		case action.Error: // it has no event of its own
		default:
			add(a.Event, wordsOf(a, h)...)
		}
	}
	for i := range run.Events {
		if e := &run.Events[i]; e.Kind == trace.PropertyFail && e.Attr("message").Text != "" {
			add(e.Number, story.NameClients(h.Run, e.Attr("message").Text))
			break // naming the clients reads the whole run, and later failures are seldom looked at
		}
	}
	run.Attach(append(words, h.Run.Attachments...)...)
	return run
}

// wordsOf returns the parts of the attachment for an action.
func wordsOf(a *action.Action, h *action.History) []string {
	e := story.Describe(a, h.End)
	if a.Request != nil && e.Place == "" {
		e.Place = a.Request.Place // a server's response has the line that asked
	}
	if _, said, found := strings.Cut(e.Text, e.Peer+": "); found && e.Peer != "" {
		e.Text = said // the page names the peer, since that differs for the sender and the receiver
	}
	parts := []string{e.Text, e.Result, e.Place}
	if a.Decoded != nil {
		for _, f := range a.Fields {
			parts = append(parts, f.Name, f.Value)
		}
	}
	return parts
}
