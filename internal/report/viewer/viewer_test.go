package viewer

import (
	"bytes"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/world/trace"
)

func sample() *trace.Run {
	l := trace.NewLog(trace.KeepAll, nil)
	l.Add(trace.Start, "b", "b")
	sent := l.Add(trace.Send, "a", "tcp a:1->b:2#1/1", trace.Text("packet", "data"))
	l.AddCaused(sent, trace.Deliver, "b", "tcp a:1->b:2#1/1", trace.Text("packet", "data"))
	l.Add(trace.PropertyFail, "", "safety", trace.Text("message", "b is wrong, as a rule"))
	return l.Run(trace.Meta{Test: "Test</title><b>", Failure: "safety: </script>"})
}

// Nothing of a run stands in the page but in base64 and, escaped, in its title and its runs' names.
func TestPageHoldsNoTextOfTheRun(t *testing.T) {
	var b bytes.Buffer
	if err := Write(&b, Named{Name: `x" onload="`, Run: sample()}); err != nil {
		t.Fatal(err)
	}
	page := b.String()
	for _, no := range []string{"Test</title>", `onload="`, "safety: </script>", "http://", "https://", "{{."} {
		text := strings.ReplaceAll(page, "http://www.w3.org/2000/svg", "")
		if strings.Contains(text, no) {
			t.Errorf("%q stands in the page", no)
		}
	}
	for what, want := range map[string]int{"<script": 3, "</script>": 3, "<style": 1} {
		if got := strings.Count(page, what); got != want {
			t.Errorf("%d times %s; want %d", got, what, want)
		}
	}
	if err := Write(&b); err == nil {
		t.Error("a page without a run was written")
	}
}

func TestFilterByOperation(t *testing.T) {
	l := trace.NewLog(trace.KeepAll, nil)
	l.Add(trace.Start, "a", "a")
	call := l.Add(trace.Call, "a", "operation 1")
	l.Add(trace.Send, "a", "x")
	l.AddCaused(call, trace.Return, "a", "operation 1")
	l.Add(trace.Send, "a", "y")
	if got := len(Select(l.Run(trace.Meta{}), Query{Op: "operation 1"})); got != 3 {
		t.Errorf("%d events; want 3", got)
	}
	if got := len(Select(l.Run(trace.Meta{}), Query{Op: "operation 2"})); got != 0 {
		t.Errorf("%d events of an operation that is not there", got)
	}
}

// Of an event with a long text its first line is printed, and no more than fits.
func TestWriteBrief(t *testing.T) {
	l := trace.NewLog(trace.KeepAll, nil)
	l.Add(trace.LogLine, "a", "one\ntwo")
	l.Add(trace.LogLine, "a", strings.Repeat("x", 1000))
	var b strings.Builder
	if err := WriteBrief(&b, Select(l.Run(trace.Meta{}), Query{})); err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(b.String(), "\n")
	if len(lines) != 3 || !strings.HasSuffix(lines[0], " log one …") || len(lines[1]) > maxBrief+10 {
		t.Errorf("got %q", lines)
	}
}

func TestParseQuery(t *testing.T) {
	r := sample()
	for text, want := range map[string]int{
		"":                              4,
		"node=b":                        2,
		"node=b,world":                  3,
		`kind="property failed",send`:   2,
		"t>=0s t<1ns deliver TCP":       1,
		"conn~a:1":                      2,
		"conn~a:1 kind=send":            1,
		"t>1s":                          0,
		`"because of #1"`:               1,
		`kind=send "because of #1" x=1`: -1,
		"kind=dance":                    -1,
		"t<soon":                        -1,
	} {
		q, err := ParseQuery(text)
		if (err != nil) != (want < 0) {
			t.Errorf("%s: %v", text, err)
		} else if got := len(Select(r, q)); err == nil && got != want {
			t.Errorf("%s: %d events of %+v; want %d", text, got, q, want)
		}
	}
}

func TestEventsShowTheirDecodedMessages(t *testing.T) {
	r := sample()
	r.Messages = []trace.Message{{First: 1, Last: 1, Arrived: 2, From: "a", To: "b", Protocol: "redis", Text: "XACK orders 7"}}
	for _, query := range []string{"xack", `msg~"XACK orders"`} {
		q, err := ParseQuery(query)
		if err != nil {
			t.Fatal(err)
		}
		var b strings.Builder
		if err := WriteText(&b, r, Select(r, q)); err != nil {
			t.Fatal(err)
		}
		if got := b.String(); strings.Count(got, "\n") != 2 || strings.Count(got, ` redis="XACK orders 7"`+"\n") != 2 {
			t.Errorf("%s should select the sending and the delivery, each with the message:\n%s", query, got)
		}
	}
}
