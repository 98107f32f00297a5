package follow

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/scripted"
	"github.com/terrella-go/terrella/internal/world/trace"
)

func (s *script) write(node, file string, offset int, data string) {
	s.Event(trace.Write, node, file, []byte(data), trace.Number("offset", int64(offset)),
		trace.Number("bytes", int64(len(data))))
}

// lose is a power failure that cuts bytes off a file, and damages some units before them.
func (s *script) lose(node, file string, bytes, units int64) {
	s.Event(trace.Crash, node, "", nil, trace.Text("how", "power failure"))
	s.Now -= 1e6
	s.Event(trace.Lost, node, file, nil, trace.Text("what", "contents"), trace.Number("bytes", bytes),
		trace.Number("units", units))
}

// fails ends the run with a message, and follows what that names.
func (s *script) fails(message string) *Trail { return failing(s.Done(), message) }

// states is fails for a check that says what is wrong as data.
func (s *script) states(wrong trace.Wrong, value string) *Trail {
	s.Problem = trace.Problem{Wrong: wrong, Values: []string{value}}
	return s.fails("it fails")
}

func failing(run *trace.Run, message string) *Trail { return failingBeside(run, nil, message) }

func failingBeside(run, passing *trace.Run, message string) *Trail {
	run.Failure = message
	if passing == nil {
		return Failure(action.Of(run), nil)
	}
	return Failure(action.Of(run), action.Of(passing))
}

func claimsNothing(t *testing.T, trail *Trail) {
	t.Helper()
	if trail != nil && trail.Finding != "" {
		t.Errorf("the finding is %q; want none:\n%s", trail.Finding, trail.Text())
	}
}

func TestCrashTakesTheOnlyCopy(t *testing.T) {
	stored := func(file, record string) *script {
		s := newScript("client", "store")
		request := s.Say("client", "store", "nats", "publish", "publish", "body", "key-7")
		s.write("store", file, 100, record)
		s.Respond(request, "stored")
		return s
	}
	t.Run("in a binary record", func(t *testing.T) {
		s := stored("log", "\x01subjectkey-7Z")
		s.lose("store", "log", 14, 0)
		check(t, s.fails("key-7 is gone"), Lost, "A crash undid its write to log", "store had already responded.",
			"publish", "lost in the crash", "store loses power")
	})
	t.Run("in a file that was renamed while it was open", func(t *testing.T) {
		s := newScript("client", "store")
		s.Event(trace.Rename, "store", "log", nil, trace.Text("from", "log.new"))
		s.Packet("client", "store", []byte("key-7"))
		s.write("store", "log.new", 100, "key-7")
		s.lose("store", "log", 5, 0)
		check(t, s.fails("key-7 is gone"), Lost, "A crash undid its write to log,")
	})
	t.Run("damage counts only for the value of the failure", func(t *testing.T) {
		s := stored("log", "key-7")
		s.lose("store", "log", 0, 1)
		claimsNothing(t, Value(s.Done(), "key-7"))
		check(t, s.fails("key-7 is gone"), Lost, "A crash damaged log before its write was synced.")
	})
	for name, rest := range map[string]func(*script){
		"it was synced": func(s *script) {
			s.Event(trace.Sync, "store", "log", nil)
			s.lose("store", "log", 5, 1)
		},
		"it is read later": func(s *script) {
			s.lose("store", "log", 0, 1)
			s.Respond(s.Say("client", "store", "redis", "GET", "GET"), "OK", "reply", "key-7")
		},
		"it is sent again": func(s *script) {
			s.lose("store", "log", 5, 0)
			s.Respond(s.Say("client", "store", "nats", "publish", "publish", "body", "key-7"), "stored")
		},
		"a replica has it": func(s *script) {
			s.write("replica", "log", 0, "key-7")
			s.lose("store", "log", 5, 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := stored("log", "key-7")
			rest(s)
			claimsNothing(t, s.fails("key-7 is wrong"))
		})
	}
}

// The server numbers its records, and hands out the number of the lost one again. A reader asks for them by number.
func TestCrashTakesARecordWithANumber(t *testing.T) {
	s := newScript("client", "store", "reader")
	publish := func(from, body string, n int) {
		request := s.Say(from, "store", "nats", "publish", "publish "+body, "body", body)
		s.write("store", "log", 100*n, body)
		s.Respond(request, "stored", "body", fmt.Sprintf(`{"seq":%d}`, n))
	}
	for n := 1; n <= 6; n++ {
		publish("client", fmt.Sprint("key-", 10+n), n)
	}
	s.lose("store", "log", 6, 0)
	publish("reader", "probe", 6)
	for n := 1; n <= 5; n++ {
		s.Respond(s.Say("reader", "store", "nats", "get", "get", "body", fmt.Sprintf(`{"seq":%d}`, n)), "answer")
	}
	trail := s.fails("key-16 is gone")
	check(t, trail, Lost, "A crash undid its write to log")
	if strings.Contains(trail.Text(), "probe") {
		t.Errorf("another record is on the path:\n%s", trail.Text())
	}
}

// A minimized failure has no other value, so the same value in a run that passes stands in.
func TestAgainstAPassingRun(t *testing.T) {
	s := invoices(0)
	s.produce("invoice-1", 1)
	s.fetch("invoice-1", 1)
	check(t, failingBeside(s.Done(), invoices(1).Done(), "invoice-1 is not sent"), Lost,
		"last seen on billing. In a similar run that passes, it reached mailer.", "missing billing → mailer")
}

// A failure that is minimized to one operation has no other value to compare with.
func TestDoubledAlone(t *testing.T) {
	visits := func(atDesk, inBook int) *script {
		s := newScript("door", "desk", "book")
		for range atDesk {
			s.HTTP("door", "desk", "POST", "/visitors/guest-1")
		}
		for range inBook {
			s.HTTP("desk", "book", "POST", "/entries/guest-1")
		}
		return s
	}
	check(t, visits(2, 2).states(trace.Doubled, "guest-1"), Duplicated,
		"guest-1 went from desk to book twice.", "door → desk")
	claimsNothing(t, visits(2, 2).fails("guest-1 was entered twice"))
	claimsNothing(t, visits(2, 1).states(trace.Doubled, "guest-1"))
}

// An answer on a stream does not belong to the first message of that stream.
func TestStreamsOfGRPC(t *testing.T) {
	s := newScript("client", "server")
	first := s.Say("client", "server", "grpc", "Topic/Publish", "Topic/Publish", "path",
		"/Topic/Publish", "body", "m-1")
	s.Say("client", "server", "grpc", "Topic/Publish", "Topic/Publish", "body", "m-2")
	s.Respond(first, "OK", "body", "1")
	s.Respond(first, "Aborted").Failed = true
	for _, value := range []string{"m-1", "m-2"} {
		if steps := Value(s.Done(), value).Steps; len(steps) != 1 || steps[0].Result != "" {
			t.Errorf("%s: %+v", value, steps)
		}
	}
}

// The answer that was sent first has come last, which is what its receiver has acted on.
func TestDelayedAnswerStandsAtItsArrival(t *testing.T) {
	trail := Value(recorded(t, "choreography"), "client2-1")
	var senders []string
	for _, s := range trail.Steps {
		if s.To == "payment" && s.Answer {
			senders = append(senders, s.From)
		}
	}
	if !slices.Equal(senders, []string{"stock", "order"}) {
		t.Errorf("payment hears from %v; want from stock, and then from order\n%s", senders, trail.Text())
	}
}

// The worker takes each mail off its list once, under the mail's own name, however often it has sent it.
func TestBookkeepingHidesNoDouble(t *testing.T) {
	s := newScript("worker", "queue", "provider")
	for i, times := range []int{1, 1, 1, 2} {
		mail := fmt.Sprint("mail-", i)
		s.HTTP("client", "queue", "POST", "/push/"+mail)
		s.HTTP("worker", "queue", "GET", "/next").Fields = []trace.Field{{Name: "body", Value: mail}}
		for range times {
			s.HTTP("worker", "provider", "POST", "/send/"+mail)
		}
		s.HTTP("worker", "queue", "POST", "/done/"+mail)
	}
	check(t, s.states(trace.Doubled, "mail-3"), Duplicated, "mail-3 went from worker to provider twice.")
}

func TestValueThatAFailoverLoses(t *testing.T) {
	lose := func(then func(*script)) *Trail {
		s := &script{scripted.WithStandbys()}
		s.Redis("app", "OK", "SET", "cart-7", "full")
		then(s)
		s.FailOver("redis", "spare")
		return s.states(trace.Missing, "cart-7")
	}
	trail := lose(func(s *script) { s.Redis("app", "0", "WAIT", "1", "50") })
	check(t, trail, Lost, "SET cart-7", "WAIT 1 50 → 0")
	const want = "A failover has lost cart-7. redis acknowledged the SET from app, and spare took over without it."
	if trail.Summary != want {
		t.Errorf("the summary is %q; want %q", trail.Summary, want)
	}
	claimsNothing(t, lose((*script).Replicate))
	check(t, lose(func(s *script) {
		s.Replicate()
		s.Redis("app", "1", "EXPIRE", "cart-7", "60")
	}), Lost, "has lost a write of cart-7.")
}
