package story

import "github.com/terrella-go/terrella/internal/report/explain/follow"

var kindsOfSteps = map[follow.Kind]Kind{
	follow.Message: Request, follow.File: Disk, follow.Log: Log, follow.Fault: Fault, follow.Process: Process,
	follow.Change: Log,
}

// followed returns the steps of a trail as the events of a story.
func followed(t *follow.Trail) (events []Event) {
	for _, s := range t.Steps {
		if s.Kind == follow.Missing {
			continue // it is no event
		}
		e := Event{
			Kind: kindsOfSteps[s.Kind], At: s.At, Until: s.Until, Node: s.From, Peer: s.To, Nodes: s.Nodes,
			Text: s.Text, Result: s.Result, Place: s.Place, Wrong: s.Wrong, First: s.Event, Last: s.Event,
		}
		if s.Answer {
			e.Node, e.Peer = s.To, s.From
		}
		if e.Peer != "" {
			e.Label, e.Text = label(e.Text), "asks "+e.Peer+": "+e.Text
		}
		events = append(events, e)
	}
	return events
}
