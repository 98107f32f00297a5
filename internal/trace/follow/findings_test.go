package follow

import (
	"fmt"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/internal/trace/action"
)

func (s *script) write(node, file string, offset int, data string) {
	s.event(trace.Write, node, file, []byte(data), trace.Number("offset", int64(offset)),
		trace.Number("bytes", int64(len(data))))
}

// lose is a power failure that cuts bytes off a file, and damages some units before them.
func (s *script) lose(node, file string, bytes, units int64) {
	s.event(trace.Crash, node, "", nil, trace.Text("how", "power failure"))
	s.now -= 1e6
	s.event(trace.Lost, node, file, nil, trace.Text("what", "contents"), trace.Number("bytes", bytes),
		trace.Number("units", units))
}

// fails ends the run with a message, and follows what that names.
func (s *script) fails(message string) *Trail { return failing(s.done(), message) }

// states is fails for a check that says what is wrong as data.
func (s *script) states(wrong trace.Wrong, value string) *Trail {
	s.Problem = trace.Problem{Wrong: wrong, Values: []string{value}}
	return s.fails("it fails")
}

func failing(run *trace.Run, message string) *Trail { return failingBeside(run, nil, message) }

func failingBeside(run, passing *trace.Run, message string) *Trail {
	if run.Failure = message; passing == nil {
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
		request := s.say("client", "store", "nats", "publish", "publish", "body", "key-7")
		s.write("store", file, 100, record)
		s.answer(request, "stored")
		return s
	}
	t.Run("in a binary record", func(t *testing.T) {
		s := stored("log", "\x01subjectkey-7Z")
		s.lose("store", "log", 14, 0)
		check(t, s.fails("key-7 is gone"), Lost, "A crash took its write to log", "store had already answered.",
			"publish", "lost in the crash", "store loses power")
	})
	t.Run("in a file that was renamed while it was open", func(t *testing.T) {
		s := newScript("client", "store")
		s.event(trace.Rename, "store", "log", nil, trace.Text("from", "log.new"))
		s.packet("client", "store", []byte("key-7"))
		s.write("store", "log.new", 100, "key-7")
		s.lose("store", "log", 5, 0)
		check(t, s.fails("key-7 is gone"), Lost, "A crash took its write to log,")
	})
	t.Run("damage counts only for the value of the failure", func(t *testing.T) {
		s := stored("log", "key-7")
		s.lose("store", "log", 0, 1)
		claimsNothing(t, Value(s.done(), "key-7"))
		check(t, s.fails("key-7 is gone"), Lost, "A crash damaged log before its write was synced.")
	})
	for name, rest := range map[string]func(*script){
		"it was synced": func(s *script) {
			s.event(trace.Sync, "store", "log", nil)
			s.lose("store", "log", 5, 1)
		},
		"it is read later": func(s *script) {
			s.lose("store", "log", 0, 1)
			s.answer(s.say("client", "store", "redis", "GET", "GET"), "OK", "reply", "key-7")
		},
		"it is sent again": func(s *script) {
			s.lose("store", "log", 5, 0)
			s.answer(s.say("client", "store", "nats", "publish", "publish", "body", "key-7"), "stored")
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
		request := s.say(from, "store", "nats", "publish", "publish "+body, "body", body)
		s.write("store", "log", 100*n, body)
		s.answer(request, "stored", "body", fmt.Sprintf(`{"seq":%d}`, n))
	}
	for n := 1; n <= 6; n++ {
		publish("client", fmt.Sprint("key-", 10+n), n)
	}
	s.lose("store", "log", 6, 0)
	publish("reader", "probe", 6)
	for n := 1; n <= 5; n++ {
		s.answer(s.say("reader", "store", "nats", "get", "get", "body", fmt.Sprintf(`{"seq":%d}`, n)), "answer")
	}
	trail := s.fails("key-16 is gone")
	if check(t, trail, Lost, "A crash took its write to log"); strings.Contains(trail.Text(), "probe") {
		t.Errorf("another record is on the path:\n%s", trail.Text())
	}
}

// Nothing is decoded here.
func TestWrittenTwice(t *testing.T) {
	jobs := func(whole bool, keys ...string) *script {
		s, all := newScript("worker1", "worker2", "till"), ""
		for i, key := range keys {
			s.packet(fmt.Sprint("worker", 1+i%2), "till", []byte(key))
			if all += " " + key; !whole {
				all = key
			}
			s.write("till", "journal", 100, all)
		}
		return s
	}
	twice := []string{"job1", "job2", "job3", "job3"}
	check(t, jobs(false, twice...).fails("job3 was counted twice"), Doubled, "job3 went from worker2 to till again",
		"The 2 others went to disk once. Both worker1 and worker2 sent it to till.")
	claimsNothing(t, jobs(false, twice...).states(trace.Missing, "job3"))
	claimsNothing(t, jobs(true, twice...).fails("job3 was counted twice"))
	claimsNothing(t, jobs(false, "job1", "job1", "job2", "job2", "job3", "job3").fails("job3 was counted twice"))
}

// shop passes an order to payment, directly and by way of stock. Late says that the direct way is the slower.
func (s *script) shop(order string, late bool) *script {
	s.http("client", "order", "POST", "/orders/"+order)
	if !late {
		s.http("order", "payment", "POST", "/pay/"+order)
	}
	s.http("order", "stock", "POST", "/reserve/"+order)
	s.http("stock", "payment", "POST", "/refund/"+order)
	if late {
		s.http("order", "payment", "POST", "/pay/"+order)
	}
	return s
}

func TestOvertaken(t *testing.T) {
	usually := func(late bool) *script { return newScript().shop("o-1", late).shop("o-2", late).shop("o-3", true) }
	check(t, Value(usually(false).done(), "o-3"), Overtaken,
		"o-3 reached payment from stock first, and from order 4ms later. The 2 others came from order first.")
	claimsNothing(t, Value(usually(true).done(), "o-3"))
	peers := usually(false)
	peers.http("payment", "stock", "POST", "/refund/o-0")
	claimsNothing(t, Value(peers.done(), "o-3"))
}

// A minimized failure has no other value, so the same value in a run that passes stands in.
func TestAgainstAPassingRun(t *testing.T) {
	run, passing := newScript().shop("o-1", true).done(), newScript().shop("o-1", false).done()
	claimsNothing(t, failing(run, "o-1 is paid"))
	claimsNothing(t, failingBeside(run, run, "o-1 is paid"))
	check(t, failingBeside(run, passing, "o-1 is paid"), Overtaken, "In a similar run that passes, it came from order")

	s := invoices(0)
	s.produce("invoice-1", 1)
	s.fetch("invoice-1", 1)
	check(t, failingBeside(s.done(), invoices(1).done(), "invoice-1 is not sent"), Lost,
		"last seen on billing. In a similar run that passes, it went on to mailer.", "missing billing → mailer")
}

// A failure that is minimized to one operation has no other value to compare with.
func TestDoubledAlone(t *testing.T) {
	visits := func(atDesk, inBook int) *script {
		s := newScript("door", "desk", "book")
		for range atDesk {
			s.http("door", "desk", "POST", "/visitors/guest-1")
		}
		for range inBook {
			s.http("desk", "book", "POST", "/entries/guest-1")
		}
		return s
	}
	check(t, visits(2, 2).states(trace.Doubled, "guest-1"), Doubled,
		"guest-1 went from desk to book twice.", "door → desk")
	claimsNothing(t, visits(2, 2).fails("guest-1 was entered twice"))
	claimsNothing(t, visits(2, 1).states(trace.Doubled, "guest-1"))
}

func TestCountsLeadToTheValue(t *testing.T) {
	visitors := func(trouble func(*script)) *script {
		s := newScript("door", "desk")
		for i := range 9 {
			s.http("door", "desk", "POST", fmt.Sprint("/visitors/guest-", i))
		}
		trouble(s)
		return s
	}
	lost := visitors(func(s *script) {
		i := s.say("door", "desk", "http", "POST", "POST", "path", "/visitors/guest-9")
		s.Messages[i].Arrived = trace.None
	})
	check(t, lost.fails("10 came, and 9 were counted"), Lost, "guest-9 was last seen on door.", "missing door → desk")
	claimsNothing(t, lost.fails("10 came, and 8 were counted"))
	claimsNothing(t, lost.fails("the score is 17, and the cache says 16"))
	doubled := visitors(func(s *script) { s.http("door", "desk", "POST", "/visitors/guest-4") })
	check(t, doubled.fails("9 came, and 10 were counted"), Doubled, "guest-4 went from door to desk twice.")
}

// An answer on a stream does not belong to the first message of that stream.
func TestStreamsOfGRPC(t *testing.T) {
	s := newScript("client", "server")
	first := s.say("client", "server", "grpc", "Topic/Publish", "Topic/Publish", "path", "/Topic/Publish", "body", "m-1")
	s.say("client", "server", "grpc", "Topic/Publish", "Topic/Publish", "body", "m-2")
	s.answer(first, "OK", "body", "1")
	s.answer(first, "Aborted").Failed = true
	for _, value := range []string{"m-1", "m-2"} {
		if steps := Value(s.done(), value).Steps; len(steps) != 1 || steps[0].Result != "" {
			t.Errorf("%s: %+v", value, steps)
		}
	}
}
