package action

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A pooler such as PgBouncer stands between a program and its database. What matters is which line of the program has
// done what in the database, so the two halves of each request become one message.

// passOver leaves out the messages that only concern the servers of a database: those by which they replicate, and by
// which their operator looks after them. It also joins the halves of pooled requests.
func (r *reader) passOver(messages []*Action) {
	gone := make(map[*Action]bool)
	waiting := make(map[string][]*Action) // the requests that have reached a node, and that it has not passed on
	sessions := make(map[string][]string) // the connections of each pooler
	for _, a := range messages {
		if from := r.Replicated(a.From); from != nil && from == r.Replicated(a.To) {
			gone[a] = true
		}
		if !a.Speaks("postgres") || a.Decoded.Answer || a.Decoded.Routine && a.Verb != "prepare" {
			continue
		}
		waiting[a.From] = slices.DeleteFunc(waiting[a.From], func(q *Action) bool {
			return q.Reply != nil && q.Reply.Event < a.Event
		})
		if i := slices.IndexFunc(waiting[a.From], a.passesOn); i >= 0 {
			q, own := waiting[a.From][i], sessions[a.From]
			if !slices.Contains(own, a.Conn) {
				own = append(own, a.Conn)
			}
			waiting[a.From], sessions[a.From] = slices.Delete(waiting[a.From], i, i+1), own
			q.join(a, 1+slices.Index(own, a.Conn))
			gone[a], gone[a.Reply] = true, q.Reply != a.Reply
		} else if a.Arrived() {
			waiting[a.To] = append(waiting[a.To], a)
		}
	}
	r.Actions = slices.DeleteFunc(r.Actions, func(a *Action) bool { return gone[a] })
}

// passesOn reports whether a request is the second half of another. A session that has not prepared a statement knows
// it by no text, or by another one. The error then shows that both are the same.
func (a *Action) passesOn(first *Action) bool {
	if a.Place != "" || first.Arrival > a.Event { // a line of the program is no pooler
		return false
	}
	sameError := a.Reply != nil && first.Reply != nil && a.Reply.Decoded.Failed && a.Reply.Text == first.Reply.Text
	return a.Verb == first.Verb && a.Text == first.Text || sameError
}

// join has a request lead to where its second half does.
func (a *Action) join(second *Action, session int) {
	a.Pooler, a.Session, a.To, a.Dialled = a.To, session, second.To, second.Dialled
	a.Arrival, a.ArrivedAt, a.InFlight, a.Dropped = second.Arrival, second.ArrivedAt, second.InFlight, second.Dropped
	switch own, server := a.Reply, second.Reply; {
	case server == nil:
	case own == nil: // it has got no further than the pooler
		a.Reply, server.Request, server.To, server.Arrival = server, a, a.From, trace.None
	default:
		own.From, own.At = server.From, server.At
	}
}

// Through says by which session of a pooler a request went, as an addition to its text. It is "" if it met no pooler.
func (a *Action) Through() string {
	if a.Pooler == "" {
		return ""
	}
	return fmt.Sprintf(" (session %d of %s)", a.Session, a.Pooler)
}

// Replicated returns the server with standbys that a node belongs to, or nil.
func (h *History) Replicated(node string) *trace.Replicated {
	for i, r := range h.Run.Replicated {
		if slices.Contains(r.Nodes, node) {
			return &h.Run.Replicated[i]
		}
	}
	return nil
}

// IsStandby reports whether a node is one at some time.
func (h *History) IsStandby(node string, at time.Duration) bool {
	server := h.Replicated(node)
	return server != nil && server.PrimaryAt(at) != node
}
