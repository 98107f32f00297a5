package story

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/trace"
)

// Messages take the place of their packets. Routine is left out, and so is what a real server always does.
func TestMessages(t *testing.T) {
	l := newScript()
	l.Add(trace.Start, "db", "db")
	l.Add(trace.Read, "db", "base/1", trace.Number("bytes", 8192))
	l.Add(trace.LogLine, "db", "LOG: ready to accept connections")
	l.place = "main.go:9"
	var messages []trace.Message
	// exchange adds two messages in packets that are no text. A request without an answer is lost.
	exchange := func(request trace.Message, answer ...trace.Message) {
		l.at += time.Second
		n := l.Len()
		request.First, request.Last, request.Arrived, request.Request = n, n, trace.None, -1
		request.From, request.To = "web", "db"
		if len(answer) == 0 {
			l.request(len(messages), "web", "db", "\x00", "")
			messages = append(messages, request)
			return
		}
		l.request(len(messages), "web", "db", "\x00", "\x01")
		a := answer[0]
		a.From, a.To, a.Protocol, a.Answer, a.Request = "db", "web", request.Protocol, true, len(messages)
		request.Arrived, a.First, a.Last, a.Arrived = n+1, n+2, n+2, n+3
		messages = append(messages, request, a)
	}
	with := func(text, name, value string) trace.Message {
		return trace.Message{Protocol: "postgres", Text: text, Fields: []trace.Field{{Name: name, Value: value}}}
	}
	exchange(trace.Message{Text: "ping", Routine: true}, trace.Message{Text: "pong", Routine: true})
	exchange(with("SELECT n FROM a WHERE id = 'order-18'", "statement", "SELECT"), with("1 row", "row", "n=3"))
	exchange(trace.Message{Protocol: "kafka", Text: "fetch", Routine: true},
		with("fetch a/0 @41", "record", `order-18: {"n":3}`))
	exchange(with("DELETE FROM a", "statement", "DELETE"))
	run := l.fail("order-18 is left")
	run.Messages = messages
	want(t, Of(run, Known{}),
		"2.002s web asks db: SELECT n FROM a WHERE id = 'order-18' → n=3 main.go:9",
		"3.005s db sends web: fetch a/0 @41 order-18: n:3 main.go:9",
		"4.007s web asks db: DELETE FROM a → lost: no such port main.go:9",
		"4.007s ✗ the test fails main.go:9")
}
