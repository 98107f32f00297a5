package action

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A faultAtCall is a fault that was injected at a read or a write on a connection.
type faultAtCall struct {
	trace.SocketCall
	fault *Action
	conn  string
}

// A dial is the address from which a connection was opened, and the node to which it leads.
type dial struct{ address, to string }

// noteCall remembers the call of a fault, if it has one. The connection has to be looked up now, because a node uses
// the same ports again after a restart.
func (r *reader) noteCall(fault *Action, with attached) {
	call, ok := trace.ParseSocketCall(with.get(trace.AttachedCall))
	if !ok {
		return
	}
	opened := func(from, to string) string { return r.network.dials[dial{fmt.Sprintf("%s:%d", from, call.Port), to}] }
	outgoing, incoming := opened(call.Node, call.Peer), opened(call.Peer, call.Node)
	if (outgoing == "") != (incoming == "") { // if both nodes have dialled from that port, it could be either
		r.atCalls = append(r.atCalls, faultAtCall{call, fault, cmp.Or(outgoing, incoming)})
	}
}

// nameCalls puts the decoded messages into the sentences of faults, so that "a request to db" becomes "its UPDATE".
func (r *reader) nameCalls(messages []*Action) {
	for _, c := range r.atCalls {
		if m := c.message(r.Run, messages); m != nil {
			c.fault.Text = strings.Replace(c.fault.Text, c.Phrase, c.name(m), 1)
		}
	}
}

// message returns the decoded message that the call has sent or received, or nil. If its packet holds several, the
// first one that does real work is chosen.
func (c *faultAtCall) message(run *trace.Run, messages []*Action) (found *Action) {
	packet := c.packet(run)
	if packet == nil {
		return nil
	}
	for _, m := range messages {
		inPacket := m.Conn == c.conn && m.From == packet.Node && m.Event <= packet.Number && packet.Number <= m.Last
		if !inPacket || m.Decoded == nil || m.Verb == "" {
			continue
		}
		if !m.Decoded.Routine {
			return m
		}
		found = cmp.Or(found, m)
	}
	return found
}

// packet returns the event that sent the data of the call. It returns nil if the fault has prevented the write.
func (c *faultAtCall) packet(run *trace.Run) *trace.Event {
	sendsData := func(e *trace.Event, from string) bool {
		return e != nil && e.Kind == trace.Send && e.Node == from && e.Attr("bytes").Number > 0 &&
			routeOf(e.Subject).conn == c.conn
	}
	if c.Reads {
		for n := c.Next - 1; run.At(n) != nil; n-- {
			if e := run.At(n); e.Kind == trace.Deliver && sendsData(run.At(e.Cause), c.Peer) {
				return run.At(e.Cause)
			}
		}
		return nil
	}
	for n := c.Next; run.At(n) != nil; n++ {
		if e := run.At(n); sendsData(e, c.Node) {
			return e
		}
	}
	return nil
}

// name returns the words for a message, as seen by the node that makes the call.
func (c *faultAtCall) name(m *Action) string {
	verb := m.Verb
	if !m.Speaks("http") { // the timeline shows the table or the topic
		verb, _, _ = strings.Cut(verb, " ")
	}
	switch {
	case m.Decoded.Answer && c.Reads:
		return "the response to its " + asNoun(verb)
	case m.Decoded.Answer:
		return "its response to " + c.Peer + "'s " + asNoun(verb)
	case m.Delivers() && c.Reads:
		return "a message from " + c.Peer
	case m.Delivers():
		return "a message to " + c.Peer
	case c.Reads:
		return c.Peer + "'s " + asNoun(verb)
	}
	return "its " + asNoun(verb)
}

// asNoun adds a word to a verb such as "produce". A verb with capitals, such as UPDATE, already reads as a name.
func asNoun(verb string) string {
	if verb == strings.ToLower(verb) {
		return verb + " request"
	}
	return verb
}
