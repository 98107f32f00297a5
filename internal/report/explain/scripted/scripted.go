// Package scripted builds recorded runs message by message, so that tests of explanations need not run a world.
package scripted

import (
	"fmt"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Script is a run under construction. Each event takes a millisecond.
type Script struct {
	trace.Run
	// Now is the time of the last event.
	Now time.Duration
	// Transaction is the number that the next messages get, or 0.
	Transaction int
}

// New returns a script in which some nodes have started.
func New(nodes ...string) *Script {
	s := new(Script)
	for _, n := range nodes {
		s.Event(trace.Start, n, "", nil)
	}
	return s
}

// Event adds an event, and returns its number.
func (s *Script) Event(kind trace.Kind, node, subject string, data []byte, detail ...trace.Attr) uint64 {
	n := uint64(len(s.Events))
	s.Now += time.Millisecond
	s.Events = append(s.Events, trace.Event{
		Number: n, At: s.Now, Kind: kind, Node: node, Subject: subject, Cause: trace.None, Detail: detail,
		Place: node + ".go:1",
	})
	if data != nil {
		s.Attachments = append(s.Attachments, trace.Attachment{Event: n, Key: trace.AttachedPayload, Data: data})
	}
	return n
}

// Packet sends some bytes, and returns the events of their sending and their arrival.
func (s *Script) Packet(from, to string, data []byte) (sent, arrived uint64) {
	name := "tcp " + from + ":1->" + to + ":1#1/1"
	sent, arrived = s.Event(trace.Send, from, name, data), s.Event(trace.Deliver, to, name, nil)
	s.Events[arrived].Cause = sent
	return sent, arrived
}

// Say adds a message, and returns its index. Fields are names and values in turn.
func (s *Script) Say(from, to, protocol, verb, text string, fields ...string) int {
	m := trace.Message{From: from, To: to, Protocol: protocol, Verb: verb, Text: text, Request: -1}
	m.First, m.Arrived = s.Packet(from, to, nil)
	m.Last, m.Transaction = m.First, s.Transaction
	for i := 0; i < len(fields); i += 2 {
		m.Fields = append(m.Fields, trace.Field{Name: fields[i], Value: fields[i+1]})
	}
	s.Messages = append(s.Messages, m)
	return len(s.Messages) - 1
}

// Respond adds the response to the message with an index.
func (s *Script) Respond(request int, text string, fields ...string) *trace.Message {
	q := s.Messages[request]
	i := s.Say(q.To, q.From, q.Protocol, q.Verb, text, fields...)
	s.Messages[i].Answer, s.Messages[i].Request = true, request
	return &s.Messages[i]
}

// HTTP adds a request that succeeds, and returns its response.
func (s *Script) HTTP(from, to, method, path string) *trace.Message {
	return s.Respond(s.Say(from, to, "http", method, method+" "+path, "path", path, "content-length", "3"), "200 OK")
}

// SQL sends a statement to the node db, and returns its response. A result such as "id=1" is a row.
func (s *Script) SQL(from, verb, statement, result string, parameters ...string) *trace.Message {
	fields := []string{"statement", statement}
	for i, p := range parameters {
		fields = append(fields, fmt.Sprint("$", i+1), p)
	}
	request := s.Say(from, "db", "postgres", verb, statement, fields...)
	if strings.Contains(result, "=") {
		return s.Respond(request, "1 row", "row", result)
	}
	return s.Respond(request, result)
}

// Kill ends a process by a fault.
func (s *Script) Kill(node string) {
	n := s.Event(trace.FaultBegin, "", "kill "+node, nil)
	text := []byte(node + " is killed")
	s.Attachments = append(s.Attachments, trace.Attachment{Event: n, Key: trace.AttachedDecoded, Data: text})
	s.Now -= time.Millisecond
	s.Event(trace.Crash, node, "", nil)
	s.Event(trace.Restart, node, "", nil)
}

// Done ends the run a minute later.
func (s *Script) Done() *trace.Run {
	s.Now += time.Minute
	s.Event(trace.PropertyFail, "", "it fails", nil)
	return &s.Run
}

// Ask sends db a statement, which is not answered yet.
func (s *Script) Ask(from, verb, statement string) int {
	return s.Say(from, "db", "postgres", verb, statement, "statement", statement)
}

// Logs adds a commit to the log of db. A change is written as "UPDATE jobs id=1".
func (s *Script) Logs(changes ...string) {
	if s.Changes == nil {
		s.Changes = []trace.ChangeLog{{Node: "db", Protocol: "postgres", Whole: true}}
	}
	commit := trace.Commit{At: s.Now}
	for _, text := range changes {
		words := strings.Fields(text)
		name, value, _ := strings.Cut(words[2], "=")
		fields := []trace.Field{{Name: name, Value: value}}
		commit.Changes = append(commit.Changes, trace.Change{Verb: words[0], Table: words[1], Fields: fields})
	}
	s.Changes[0].Commits = append(s.Changes[0].Commits, commit)
}

// Redis sends a command to the node redis, and returns its response.
func (s *Script) Redis(from, reply string, words ...string) *trace.Message {
	var fields []string
	for _, w := range words[1:] {
		fields = append(fields, "argument", w)
	}
	return s.Respond(s.Say(from, "redis", "redis", words[0], strings.Join(words, " "), fields...),
		reply, "reply", reply)
}

// Begin opens a transaction on the node db, and returns its number.
func (s *Script) Begin(node string) int {
	s.Transaction = len(s.Messages) + 1
	s.SQL(node, "BEGIN", "BEGIN", "BEGIN")
	return s.Transaction
}

// End commits a transaction.
func (s *Script) End(node string, transaction int) {
	s.Transaction = transaction
	s.SQL(node, "COMMIT", "COMMIT", "COMMIT")
	s.Transaction = 0
}

// WithStandbys returns a script whose primary is the node redis.
func WithStandbys() *Script {
	s := New("app", "redis", "spare", "third")
	s.Replicated = []trace.Replicated{{Name: "cache", Nodes: []string{"redis", "spare", "third"}}}
	return s
}

// FailOver fences a node at the next full second. Each further step takes a second.
func (s *Script) FailOver(from, to string) *trace.Failover {
	at, server := s.Now.Truncate(time.Second)+time.Second, &s.Replicated[0]
	server.Failovers = append(server.Failovers, trace.Failover{
		From: from, To: to, Fenced: at, Promoted: at + time.Second, Moved: at + 2*time.Second,
	})
	s.Now = at + 3*time.Second
	return &server.Failovers[len(server.Failovers)-1]
}

// Replicate sends data from the primary to the standby named spare.
func (s *Script) Replicate() {
	sent, _ := s.Packet("redis", "spare", nil)
	s.Events[sent].Detail = []trace.Attr{trace.Number("bytes", 30)}
}
