package story

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A talk is a script whose requests are decoded.
type talk struct {
	*script
	messages []trace.Message
}

func newTalk(nodes ...string) *talk {
	s := &talk{script: newScript()}
	for _, n := range nodes {
		s.Add(trace.Start, n, n)
	}
	return s
}

// http adds a request with a body and some headers, as names and values in turn. An answer is a status, and perhaps a body.
func (s *talk) http(from, to, line, body, answer string, headers ...string) {
	s.at += time.Second
	n := s.Len()
	s.request(len(s.messages), from, to, "\x00", "\x01")
	verb, path, _ := strings.Cut(line, " ")
	q := trace.Message{First: n, Last: n, Arrived: n + 1, From: from, To: to, Protocol: "http", Verb: verb, Text: line, Request: -1}
	for parts := append([]string{"path", path, "body", body}, headers...); len(parts) > 0; parts = parts[2:] {
		if parts[1] != "" {
			q.Fields = append(q.Fields, trace.Field{Name: parts[0], Value: parts[1]})
		}
	}
	a := trace.Message{First: n + 2, Last: n + 2, Arrived: n + 3, From: to, To: from, Protocol: "http", Verb: verb, Answer: true}
	if a.Request, a.Text = len(s.messages), answer; strings.Contains(answer, ": ") {
		a.Text, body, _ = strings.Cut(answer, ": ")
		a.Fields = []trace.Field{{Name: "body", Value: body}}
	}
	s.messages = append(s.messages, q, a)
}

func (s *talk) story(twin *talk) *Story {
	run, known := s.fail("it is wrong"), Known{}
	if run.Messages = s.messages; twin != nil {
		known = twin.twin()
		known.Passing.Messages = twin.messages
	}
	return Of(run, known)
}

const withoutFault = "The same run passes without the fault at 50.100s. The counts compare this run with that one."

// payments returns a run in which fifty have been made.
func payments() *talk {
	s := newTalk("worker", "bank")
	for i := range 50 {
		s.http("worker", "bank", "POST /pay", fmt.Sprint("invoice ", i), "200 OK", "idempotency-key", fmt.Sprint("key", i))
	}
	return s
}

func TestRepeatedRequestShowsWhereItDiffers(t *testing.T) {
	s := payments()
	s.fault("kill worker", "the worker is killed")
	s.http("worker", "bank", "POST /pay", "invoice 49", "200 OK", "idempotency-key", "another")
	want(t, s.story(payments()), withoutFault,
		"50.098s worker → bank POST /pay invoice 49 → 200 OK",
		"50.100s fault the worker is killed, until 50.101s",
		"51.101s 2 vs 1 worker → bank POST /pay invoice 49 → 200 OK",
		"the same request again, but idempotency-key is another, not key49",
		"51.103s ✗ the test fails")
}

func TestAnotherRequestIsNoRepeat(t *testing.T) {
	s, twin := payments(), payments()
	s.fault("kill worker", "the worker is killed")
	twin.at = s.at
	for _, run := range []*talk{s, twin} {
		run.http("worker", "bank", "POST /pay", "invoice 50", "200 OK", "content-length", "77", "route", "north")
	}
	s.http("worker", "bank", "POST /pay", "invoice 51", "200 OK", "content-length", "77")
	s.http("worker", "bank", "POST /pay", "invoice 52", "200 OK", "route", "north")
	twin.http("worker", "bank", "POST /pay", "invoice 52", "200 OK", "route", "south")
	if text := s.story(twin).Timeline(); strings.Contains(text, "again") {
		t.Errorf("the timeline is\n%s", text)
	}
}

func TestOnlyDifferencesAreTold(t *testing.T) {
	s, twin := payments(), payments()
	s.fault("kill bank", "the bank is killed")
	for range 3 {
		s.http("worker", "bank", "POST /login", "", "403 Forbidden")
	}
	twin.http("worker", "bank", "POST /receipts", "", "200 OK")
	shown := s.story(twin)
	want(t, shown, withoutFault,
		"50.100s fault the bank is killed, until 50.101s",
		"51.100s 0 vs 1 missing worker → bank POST /receipts → 200 OK",
		"51.101s 3 vs 0 worker → bank POST /login → 403 Forbidden",
		"53.107s ✗ the test fails")
	if shown.Events[0].Between != 50 {
		t.Errorf("%d requests are counted before the fault; want 50", shown.Events[0].Between)
	}
}

// A check polls until it gives up, and a twin that has passed no longer does.
func TestWorkAfterTheEndOfTheTwinIsNoDifference(t *testing.T) {
	s, twin := payments(), payments()
	s.fault("pause bank", "the bank is paused")
	twin.at = s.at
	twin.http("worker", "bank", "POST /audit", "", "200 OK")
	for range 9 {
		s.http("worker", "bank", "POST /audit", "", "200 OK")
	}
	run, passing := s.fail("it is wrong"), twin.Run(trace.Meta{})
	run.Messages, passing.Messages = s.messages, twin.messages
	if text := Of(run, Known{Passing: passing}).Timeline(); strings.Contains(text, "/audit") || !strings.Contains(text, "The evidence is thin") {
		t.Errorf("the timeline is\n%s", text)
	}
}

func TestNeededFaultIsToldAmongMany(t *testing.T) {
	faults := func(n int) *talk {
		s := newTalk("a")
		for i := range n {
			s.at += time.Second
			s.fault("pause a", fmt.Sprintf("fault number %d.", i))
		}
		return s
	}
	if text := faults(40).story(faults(17)).Timeline(); !strings.Contains(text, "fault number 17.") || strings.Count(text, "number") > maxFaults {
		t.Errorf("the timeline is\n%s", text)
	}
}

// The message names no value, and there is no twin.
func TestLastWritersOfWhatTheCheckHasRead(t *testing.T) {
	s := newTalk("client", "cache", "store")
	s.http("client", "cache", "PUT /colour", "red", "200 OK")
	s.http("client", "cache", "PUT /colour", "green", "200 OK")
	s.http("cache", "store", "GET /colour", "", "200 OK: green")
	s.http("client", "cache", "PUT /colour", "blue", "200 OK")
	s.http("client", "cache", "PUT /size", "large", "200 OK")
	s.http("test", "cache", "GET /colour", "", "200 OK: green")
	want(t, s.story(nil), "The evidence is thin: no passing run was found, so these lines only show what was new or came last.",
		"2.002s client → cache PUT /colour green → 200 OK",
		"3.004s cache → store GET /colour → 200 OK green",
		"4.006s client → cache PUT /colour blue → 200 OK",
		"6.010s test → cache GET /colour → 200 OK green",
		"6.012s ✗ the test fails")
}

func TestLastWritersOfAFile(t *testing.T) {
	s := newTalk("db")
	write := func(place string, offset int64) {
		s.at, s.place = s.at+time.Second, place
		s.Add(trace.Write, "db", "data", trace.Number("offset", offset), trace.Number("bytes", 100))
		s.Add(trace.Sync, "db", "data")
	}
	write("header.go:1", 0)
	write("index.go:2", 100)
	write("tail.go:3", 200)
	s.at, s.place = s.at+time.Second, "open.go:4"
	s.Add(trace.Read, "db", "data", trace.Number("offset", 120), trace.Number("bytes", 10))
	s.Add(trace.PropertyFail, "db", "the index is wrong")
	var places []string
	for _, e := range Of(s.Run(trace.Meta{}), Known{}).Events {
		places = append(places, e.Place)
	}
	if wanted := []string{"index.go:2", "open.go:4", "open.go:4"}; !slices.Equal(places, wanted) {
		t.Errorf("the events are at %q; want %q", places, wanted)
	}
}

// Two bookings share a field by chance, and the twin never comes to make the second.
func TestRequestForAnotherItemIsNoRepeat(t *testing.T) {
	bookings := func() *talk {
		s := newTalk("guest", "hotel", "ledger")
		s.http("guest", "hotel", "POST /book", "cedar for ann", "200 OK")
		s.http("guest", "hotel", "POST /book", "atlas for bob", "200 OK")
		s.http("hotel", "ledger", "POST /bill", "ann", "200 OK", "day", "monday")
		return s
	}
	s := bookings()
	s.http("hotel", "ledger", "POST /bill", "bob", "200 OK", "day", "monday")
	if text := s.story(bookings()).Timeline(); strings.Contains(text, "again") {
		t.Errorf("the report claims a repeat:\n%s", text)
	}
}

func TestAssignmentToATestedField(t *testing.T) {
	branch := func(function, place string, at time.Duration, times int) trace.Branch {
		return trace.Branch{
			Frame: trace.Frame{Func: function, Place: place, Own: true}, Node: "api", At: at * time.Second, Times: times,
			Lead: "if p.closed", Text: "return errClosed", Tests: []string{"closed"},
		}
	}
	closes, refuses := branch("pool.Close", "pool.go:10", 1, 1), branch("pool.Get", "pool.go:30", 2, 1)
	for _, c := range []struct {
		name     string
		branches []trace.Branch
		shown    bool
	}{
		{"one time", []trace.Branch{closes, refuses}, true},
		{"only afterwards", []trace.Branch{refuses, branch("pool.Close", "pool.go:10", 3, 1)}, false},
		{"in another package", []trace.Branch{branch("file.Close", "pool.go:10", 1, 1), refuses}, false},
		{"at times that are not noted", []trace.Branch{
			branch("pool.Close", "pool.go:10", 1, 9), refuses, branch("pool.Close", "pool.go:10", 3, 0),
		}, false},
	} {
		s := newScript()
		s.at = time.Minute
		run := s.fail("the pool is closed")
		run.Code = &trace.Code{Branches: c.branches, Sets: map[string][]trace.Assignment{
			"pool.go:10": {{Field: "closed", Place: "pool.go:12", Text: "p.closed = true"}},
		}}
		text := Of(run, Known{}).Timeline()
		if strings.Contains(text, "changes the field closed by `p.closed = true`") != c.shown {
			t.Errorf("%s: want the assignment to be told: %v\n%s", c.name, c.shown, text)
		}
	}
}

func TestRepeatOfBytesThatAreNotDecoded(t *testing.T) {
	jobs := func(keys ...string) *script {
		s := newScript()
		for i, key := range keys {
			s.at += time.Second
			s.request(i, "worker", "till", key, "ok")
		}
		return s
	}
	text := Of(jobs("job1", "job2", "job2").fail("it is wrong"), jobs("job1", "job2").twin()).Timeline()
	if !strings.Contains(text, "2 vs 1") || !strings.Contains(text, "the same request again") {
		t.Errorf("the repeat is not told:\n%s", text)
	}
}
