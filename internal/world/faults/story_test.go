package faults

import (
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

func activeOf(t *testing.T, line string) *Active {
	t.Helper()
	f, err := Parse(line)
	if err != nil {
		t.Fatal(err)
	}
	return &Active{Fault: f, Groups: f.Groups}
}

func TestSentences(t *testing.T) {
	order := func(kind, head, function string) *targetCall {
		c := &targetCall{Call: site.Call{Kind: kind, Request: "POST /orders"}, node: "a", function: function}
		copy(c.Head[:], head)
		return c
	}
	for _, c := range []struct {
		line string
		call *targetCall
		want string
	}{
		{"stop a at 1s", nil, "a gets SIGTERM"},
		{"stop a b at 1s", nil, "a and b get SIGTERM"},
		{"kill b at end of 1st request of a", order(site.Request, "", "buy"),
			"b gets SIGKILL just after buy on a has sent its POST /orders"},
		{"kill a at start of 1st answer of a", order(site.Answer, "", ""),
			"a gets SIGKILL just before it sends its response to POST /orders"},
		{"pause a at end of 1st receive of a", order(site.Receive, "POST /orders HTTP/1.1", ""),
			"a is paused just after it has received POST /orders"},
		{"disk-full a at end of 1st receive of a", order(site.Receive, "HTTP/1.1 200 OK", ""),
			"the disk of a is full just after a has received the response to POST /orders"},
	} {
		a := activeOf(t, c.line)
		a.call = c.call
		if got := a.Begins(); got != c.want {
			t.Errorf("%s: got %q, want %q", c.line, got, c.want)
		}
	}
}

func TestSentencesAreComplete(t *testing.T) {
	for _, k := range kinds {
		a := activeOf(t, k.Example)
		if text := a.Begins() + "; " + a.Ends(); strings.ContainsAny(text, "{}") {
			t.Errorf("%s: %q is not filled in", k.Name, text)
		}
	}
	for _, kind := range site.Calls {
		if callVerbs[kind].before == "" {
			t.Errorf("calls of the kind %s have no verbs", kind)
		}
	}
}
