package follow

import (
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/world/trace"
)

func TestARecordThatANewLeaderLacks(t *testing.T) {
	const cut = "broker truncates invoices-0: spare lacks the offsets 2 to 3 that broker had acknowledged"
	s := newScript("web", "broker", "spare", "cluster")
	// The value passes through another topic first.
	first := s.Say("web", "spare", "kafka", "produce drafts", "produce drafts", "record", "invoice-2")
	s.Messages[first].Positions = []trace.Position{{Log: "drafts/0"}}
	s.Respond(first, "OK")
	for i, value := range []string{"invoice-0", "invoice-1", "invoice-2", "invoice-3"} {
		s.produce(value, i)
	}
	s.Kill("broker")
	logs := func(message, facts string) {
		n := s.Event(trace.LogLine, "cluster", message, nil)
		m := trace.Message{First: n, Last: n, From: "cluster", Protocol: "log",
			Fields: []trace.Field{{Name: "msg", Value: message}}}
		for fact := range strings.FieldsSeq("topic=invoices partition=0 leader=spare " + facts) {
			name, value, _ := strings.Cut(fact, "=")
			m.Fields = append(m.Fields, trace.Field{Name: name, Value: value})
		}
		s.Messages = append(s.Messages, m)
	}
	logs("the leader of invoices-0 changes from broker to spare", "event=election unclean=false")
	logs(cut, "event=truncation first=2 last=3 acknowledged_by=broker")
	s.produce("invoice-3", 7) // it is sent again, and stays
	s.produce("invoice-4", 2) // its offset is used anew
	run := s.Done()

	trail := Value(run, "invoice-2")
	doesNotSay(t, trail, "acks=1")
	var steps []string
	for _, step := range trail.Steps {
		steps = append(steps, step.Text)
	}
	want := "produce drafts|produce @2|broker is killed|" +
		"logs: the leader of invoices-0 changes from broker to spare|logs: " + cut
	if got := strings.Join(steps, "|"); trail.Finding != Lost || got != want {
		t.Errorf("the finding is %q, with the steps\n%s\nwant\n%s", trail.Finding, got, want)
	}
	for _, value := range []string{"invoice-1", "invoice-3", "invoice-4"} {
		if trail := Value(run, value); strings.Contains(trail.Summary, "next leader") {
			t.Errorf("%s is not truncated, but %s", value, trail.Summary)
		}
	}
}
