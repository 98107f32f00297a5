package follow

import (
	"fmt"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/trace"
)

// A script writes a run by hand. Each event takes a millisecond.
type script struct {
	trace.Run
	now         time.Duration
	transaction int // of the messages to come
}

func newScript(nodes ...string) *script {
	s := new(script)
	for _, n := range nodes {
		s.event(trace.Start, n, "", nil)
	}
	return s
}

func (s *script) event(kind trace.Kind, node, subject string, data []byte, detail ...trace.Attr) uint64 {
	n := uint64(len(s.Events))
	s.now += time.Millisecond
	s.Events = append(s.Events, trace.Event{
		Number: n, At: s.now, Kind: kind, Node: node, Subject: subject, Cause: trace.None, Detail: detail,
		Place: node + ".go:1",
	})
	if data != nil {
		s.Attachments = append(s.Attachments, trace.Attachment{Event: n, Key: trace.AttachedPayload, Data: data})
	}
	return n
}

// packet sends some bytes, and returns the events of their sending and their arrival.
func (s *script) packet(from, to string, data []byte) (sent, arrived uint64) {
	name := "tcp " + from + ":1->" + to + ":1#1/1"
	sent, arrived = s.event(trace.Send, from, name, data), s.event(trace.Deliver, to, name, nil)
	s.Events[arrived].Cause = sent
	return sent, arrived
}

// say adds a message, and returns its index. Fields are names and values in turn.
func (s *script) say(from, to, protocol, verb, text string, fields ...string) int {
	m := trace.Message{From: from, To: to, Protocol: protocol, Verb: verb, Text: text, Request: -1}
	m.First, m.Arrived = s.packet(from, to, nil)
	m.Last, m.Transaction = m.First, s.transaction
	for i := 0; i < len(fields); i += 2 {
		m.Fields = append(m.Fields, trace.Field{Name: fields[i], Value: fields[i+1]})
	}
	s.Messages = append(s.Messages, m)
	return len(s.Messages) - 1
}

func (s *script) answer(request int, text string, fields ...string) *trace.Message {
	q := s.Messages[request]
	i := s.say(q.To, q.From, q.Protocol, q.Verb, text, fields...)
	s.Messages[i].Answer, s.Messages[i].Request = true, request
	return &s.Messages[i]
}

func (s *script) http(from, to, method, path string) *trace.Message {
	return s.answer(s.say(from, to, "http", method, method+" "+path, "path", path, "content-length", "3"), "200 OK")
}

func (s *script) sql(from, verb, statement, result string, parameters ...string) *trace.Message {
	fields := []string{"statement", statement}
	for i, p := range parameters {
		fields = append(fields, fmt.Sprint("$", i+1), p)
	}
	request := s.say(from, "db", "postgres", verb, statement, fields...)
	if strings.Contains(result, "=") {
		return s.answer(request, "1 row", "row", result)
	}
	return s.answer(request, result)
}

// produce and fetch pass a record through the broker. Commit confirms it.
func (s *script) produce(value string, offset int) {
	i := s.say("web", "broker", "kafka", "produce invoices", fmt.Sprint("produce @", offset), "record", value)
	s.Messages[i].Positions = []trace.Position{{Log: "invoices/0", Offset: int64(offset)}}
	s.answer(i, "OK")
}

func (s *script) fetch(value string, offset int) {
	m := s.answer(s.say("billing", "broker", "kafka", "fetch", "fetch"), fmt.Sprint("fetch @", offset), "record", value)
	m.Positions = []trace.Position{{Log: "invoices/0", Offset: int64(offset)}}
}

func (s *script) commit(offset int) {
	i := s.say("billing", "broker", "kafka", "commit invoices", fmt.Sprint("commit offset ", offset+1))
	s.Messages[i].Positions = []trace.Position{{Log: "invoices/0", Offset: int64(offset + 1), Field: -1}}
	s.answer(i, "OK")
}

// kill ends a process by a fault.
func (s *script) kill(node string) {
	n := s.event(trace.FaultBegin, "", "kill "+node, nil)
	text := []byte(node + " is killed")
	s.Attachments = append(s.Attachments, trace.Attachment{Event: n, Key: trace.AttachedDecoded, Data: text})
	s.now -= time.Millisecond
	s.event(trace.Crash, node, "", nil)
	s.event(trace.Restart, node, "", nil)
}

// done ends the run a minute later.
func (s *script) done() *trace.Run {
	s.now += time.Minute
	s.event(trace.PropertyFail, "", "it fails", nil)
	return &s.Run
}

// invoices returns a script in which so many invoices have gone from web through broker and billing to mailer.
func invoices(n int) *script {
	s := newScript("web", "broker", "billing", "mailer")
	for i := 1; i <= n; i++ {
		value := fmt.Sprint("invoice-", i)
		s.produce(value, i)
		s.fetch(value, i)
		s.commit(i)
		s.http("billing", "mailer", "POST", "/send/"+value)
	}
	return s
}
