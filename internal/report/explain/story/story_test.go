package story

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A script records the events of a run. Its time is set by hand.
type script struct {
	*trace.Log
	at    time.Duration
	place string
}

func newScript() *script {
	s := new(script)
	s.Log = trace.NewLog(trace.KeepAll, func(e *trace.Event) { e.At, e.Place = s.at, s.place })
	return s
}

// request has one node ask another over a connection of its own, in 2 ms. If the answer is empty,
// the request is lost.
func (s *script) request(number int, from, to, question, answer string) {
	data := trace.Text("packet", "data")
	way := func(a, b string, n int) string { return fmt.Sprintf("tcp %s->%s#%d/%d", a, b, number, n) }
	client, server := from+":49152", to+":80"
	sent := s.Add(trace.Send, from, way(client, server, 3), data)
	s.Attach(sent, trace.AttachedPayload, []byte(question))
	s.at += time.Millisecond
	if answer == "" {
		s.AddCaused(sent, trace.Drop, to, way(client, server, 3), data, trace.Text("reason", "no such port"))
		return
	}
	s.AddCaused(sent, trace.Deliver, to, way(client, server, 3), data)
	sent = s.Add(trace.Send, to, way(server, client, 2), data)
	s.Attach(sent, trace.AttachedPayload, []byte(answer))
	s.at += time.Millisecond
	s.AddCaused(sent, trace.Deliver, from, way(server, client, 2), data)
}

func (s *script) fail(message string) *trace.Run {
	s.Add(trace.PropertyFail, "", "safety", trace.Text("message", message))
	return s.Run(trace.Meta{Test: "TestX", Failure: "safety: " + message})
}

// fault injects one that ends a millisecond later.
func (s *script) fault(subject, text string) {
	begun := s.Add(trace.FaultBegin, "", subject)
	s.Attach(begun, trace.AttachedDecoded, []byte(text))
	s.at += time.Millisecond
	s.AddCaused(begun, trace.FaultEnd, "", subject)
}

// twin returns the script as that of a run which passes, and ends no sooner than the one that fails.
func (s *script) twin() Known {
	s.at += time.Hour
	s.Add(trace.PropertyHeld, "", "safety")
	return Known{Passing: s.Run(trace.Meta{})}
}

func want(t *testing.T, s *Story, lines ...string) {
	t.Helper()
	got := strings.Split(strings.TrimSpace(s.Timeline()), "\n")
	for i := range got {
		got[i] = strings.Join(strings.Fields(got[i]), " ")
	}
	if !slices.Equal(got, lines) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(lines, "\n"))
	}
}

// A request whose connection is reset has got no answer.
func TestNoAnswer(t *testing.T) {
	for _, cut := range []func(*script){
		func(l *script) {
			l.Add(trace.Deliver, "a", "tcp shop:80->a:49152#1/2", trace.Text("packet", "reset"))
		},
		func(l *script) { l.Add(trace.Close, "a", "tcp a:49152->shop:80#1") },
	} {
		l := newScript()
		l.at = time.Second
		sent := l.Add(trace.Send, "a", "tcp a:49152->shop:80#1/3", trace.Text("packet", "data"))
		l.Attach(sent, trace.AttachedPayload, []byte("POST /buy HTTP/1.1\r\nHost: shop\r\n\r\n"))
		l.AddCaused(sent, trace.Deliver, "shop", "tcp a:49152->shop:80#1/3", trace.Text("packet", "data"))
		cut(l)
		want(t, Of(l.fail("bought 1, paid 2"), newScript().twin()),
			"A similar run passes. The counts compare this run with that one.",
			"1.000s 1 vs 0 a → shop POST /buy → no response",
			"1.000s ✗ the test fails")
	}
}

// Operations that look alike keep their own results, whichever of them the message quotes.
func TestReadsKeepTheirResults(t *testing.T) {
	l := newScript()
	var calls []uint64
	for _, value := range []string{"2", "1"} {
		l.at += time.Second
		call := l.Add(trace.Call, "client", "operation")
		l.Attach(call, trace.AttachedInput, []byte("read()"))
		l.Attach(l.AddCaused(call, trace.Return, "client", "operation"), trace.AttachedOutput, []byte(value))
		calls = append(calls, call)
	}
	l.Attach(calls[1], trace.AttachedFinding, fmt.Appendf(nil, `{"suspects":[%d,%d]}`, calls[0], calls[1]))
	want(t, Of(l.fail("stale read: read() -> 1"), Known{}),
		"read() returned 1, although read() had returned 2 before it began.",
		"1.000s client read() → 2",
		"2.000s client read() → 1",
		"2.000s ✗ the test fails")
}

// A name that was not synced before the power failed is the story, not the packets around it.
func TestLostInACrash(t *testing.T) {
	l := newScript()
	l.Add(trace.Start, "a", "a")
	l.place, l.at = "register.go:69", time.Second
	n := l.Add(trace.Call, "client", "operation 0")
	l.Attach(n, trace.AttachedInput, []byte("write(1)"))
	l.Add(trace.Write, "a", "version.new", trace.Number("bytes", 41))
	l.Add(trace.Sync, "a", "version.new")
	l.Add(trace.Rename, "a", "version", trace.Text("from", "version.new"))
	l.AddCaused(n, trace.Return, "client", "operation 0")
	l.at = 2 * time.Second
	l.place = ""
	fault := l.Add(trace.FaultBegin, "", "crash a")
	l.Attach(fault, trace.AttachedDecoded, []byte("the power fails on a"))
	l.Add(trace.Crash, "a", "a", trace.Text("how", "power failure"))
	l.Add(trace.Lost, "a", "version.new", trace.Text("what", "metadata"))
	l.Add(trace.Lost, "a", "version", trace.Text("what", "metadata"))
	l.at += time.Millisecond
	l.Add(trace.Restart, "a", "a")
	l.AddCaused(fault, trace.FaultEnd, "", "crash a")
	l.Add(trace.Sync, "a", ".") // too late
	read := l.Add(trace.Call, "client", "operation 1")
	l.Attach(read, trace.AttachedInput, []byte("read()"))
	r := l.AddCaused(read, trace.Return, "client", "operation 1")
	l.Attach(r, trace.AttachedOutput, []byte(`{"value":0,"ok":false}`))
	l.Attach(r, trace.AttachedFinding, fmt.Appendf(nil, `{"suspects":[%d,%d]}`, n, read))
	s := Of(l.fail("lost write:\n2 of 2 operations"), Known{})
	want(t, s,
		"read() returned value:0, ok:false, although write(1) had been acknowledged before it began.",
		"1.000s client write(1) → done register.go:69",
		"1.000s a renames version.new to version → undone by the crash: the directory was not synced register.go:69",
		"2.000s fault the power fails on a, until 2.001s",
		"2.001s client read() → value:0, ok:false",
		"2.001s ✗ the test fails")
	if s.Headline != "safety: lost write" {
		t.Errorf("the headline is %q", s.Headline)
	}
	i := slices.IndexFunc(s.Machines, func(m Machine) bool { return m.Name == "a" })
	if i < 0 || len(s.Machines[i].Up) != 2 || s.Machines[i].Writes[1].State != Lost {
		t.Errorf("the machines are %+v", s.Machines)
	}
}

// Goroutines without machines leave no events. What is known of their deadlock is shown all the same.
func TestNoEvents(t *testing.T) {
	odds := []Odds{{Fails: 1, Of: 2}}
	s := Of(&trace.Run{Meta: trace.Meta{Failure: "deadlock: all goroutines wait"}}, Known{Odds: odds})
	if s == nil || s.Headline != "deadlock: all goroutines wait" || len(s.Odds) != 1 {
		t.Errorf("the story is %+v", s)
	}
	if s := Of(&trace.Run{}, Known{}); s != nil {
		t.Errorf("the story of a run that passed is %+v", s)
	}
}

// Readers of a run have the story as it was shown, with what was known then.
func TestKept(t *testing.T) {
	l := newScript()
	l.Add(trace.LogLine, "a", "a line")
	run := l.fail("no")
	odds := []Odds{{Fails: 1, Of: 2}}
	Of(run, Known{Odds: odds}).Keep(run)
	if got := Kept(run); !slices.Equal(got.Odds, odds) || len(got.Events) != 2 {
		t.Errorf("got %+v", got)
	}
	run.Told = json.RawMessage(`"damaged"`)
	if got := Kept(run); got == nil || len(got.Odds) > 0 {
		t.Errorf("of a damaged story comes %+v", got)
	}
}

func TestWords(t *testing.T) {
	for data, want := range map[string]string{
		`{"a":1,"b":{"c":"x y","d":0},"e":null}`: "a:1, b:{c:x y}",
		`{"a":[1,2]}`:                            "a:[1, 2]",
		`"y"`:                                    "y",
		"{not JSON":                              "{not JSON",
		"two\n lines":                            "two lines",
		"\x00\x01\xff":                           "3 bytes",
		"PUT /k HTTP/1.1\r\nA: b\r\n\r\n{\"v\":2}": "PUT /k v:2",
	} {
		if got := words([]byte(data)); got != want {
			t.Errorf("%q: got %q, want %q", data, got, want)
		}
	}
	if got := short("0123456789", 8); got != "01234…89" {
		t.Errorf("got %q", got)
	}
}

func TestVerdictNamesClientsByTheirNodes(t *testing.T) {
	const verdict = "stale read\n  [1, …              client 0   #0      write(1)\n  T1 = client 1: read x\nclient 1 stays"
	for nodes, want := range map[[2]string]string{
		{"client1", "client2"}: "  [1, …              client1    #0      write(1)\n  T1 = client2: read x\nclient 1 stays",
		{"client1", "client1"}: verdict, // only their numbers tell them apart
		{"client1", ""}:        verdict,
	} {
		s := newScript()
		for client, node := range nodes {
			s.Add(trace.Call, node, "operation", trace.Number("client", int64(client)))
		}
		if got := Of(s.fail(verdict), Known{}).Message; !strings.HasSuffix(got, want) {
			t.Errorf("with the nodes %q, the message is\n%s", nodes, got)
		}
	}
}

// A server that speaks first asks nothing. Each request still gets the answer that follows it.
func TestGreetingIsNoRequest(t *testing.T) {
	l := newScript()
	l.Add(trace.Dial, "a", "tcp a:49152->mail:25#1")
	for i, text := range []string{"220 ready", "RCPT TO:<order-7>", "550 unknown"} {
		from, to, way := "mail", "a", "mail:25->a:49152"
		if i == 1 {
			from, to, way = "a", "mail", "a:49152->mail:25"
		}
		l.at += time.Second
		packet := fmt.Sprintf("tcp %s#1/%d", way, 3+i)
		sent := l.Add(trace.Send, from, packet, trace.Text("packet", "data"))
		l.Attach(sent, trace.AttachedPayload, []byte(text))
		l.AddCaused(sent, trace.Deliver, to, packet, trace.Text("packet", "data"))
	}
	text := Of(l.fail("RCPT was refused"), newScript().twin()).Timeline()
	if !strings.Contains(text, " RCPT TO:<order-7> → 550 unknown") || strings.Contains(text, "220 ready →") {
		t.Errorf("the timeline is:\n%s", text)
	}
}

// Replicas often have a connection for each direction, on which no message ever gets a response.
func TestOneWayMessagesLackNoResponse(t *testing.T) {
	for _, test := range []struct{ isMutual, isAnswered, lacks bool }{
		{true, false, false}, {false, false, true}, {true, true, true},
	} {
		s := newScript()
		s.place = "link.go:7"
		send := func(from, to string, number int) {
			way, data := fmt.Sprintf("tcp %s:49153->%s:80#%d/1", from, to, number), trace.Text("packet", "data")
			sent := s.Add(trace.Send, from, way, data)
			s.Attach(sent, trace.AttachedPayload, []byte("entry"))
			s.AddCaused(sent, trace.Deliver, to, way, data)
			s.at += time.Second
		}
		if test.isAnswered {
			s.request(1, "a", "b", "ping", "pong")
		}
		if test.isMutual {
			send("b", "a", 2)
		}
		send("a", "b", 3)
		h := action.Of(s.fail("lost"))
		messages := h.All(action.Message)
		if got := eventOf(messages[len(messages)-1], h.End).Result == noAnswer; got != test.lacks {
			t.Errorf("%+v: the last message lacks a response: %v", test, got)
		}
	}
}
