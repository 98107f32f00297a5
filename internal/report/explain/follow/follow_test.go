package follow

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// check compares a trail's finding, and looks for parts of its text in their order. Runs of spaces count as one.
func check(t *testing.T, trail *Trail, finding Finding, parts ...string) {
	t.Helper()
	if trail == nil {
		t.Fatal("no value is followed")
	}
	if trail.Finding != finding {
		t.Errorf("the finding is %q; want %q:\n%s", trail.Finding, finding, trail.Text())
	}
	rest := regexp.MustCompile(`\s+`).ReplaceAllString(trail.Text(), " ")
	for _, part := range parts {
		var ok bool
		_, rest, ok = strings.Cut(rest, part)
		if !ok {
			t.Fatalf("%q is missing, or out of order:\n%s", part, trail.Text())
		}
	}
}

func TestLostAfterItsCommit(t *testing.T) {
	s := invoices(17)
	s.produce("invoice-18", 18)
	s.fetch("invoice-18", 18)
	s.commit(18)
	s.Kill("billing")
	run := s.Done()
	const want = `invoice-18 was last seen on billing. The 17 others reached mailer. billing had already acknowledged it to
broker.
0.277s  web → broker      produce @18 → OK             web.go:1
0.283s  billing ← broker  fetch @18                    billing.go:1
0.285s  billing → broker  commit offset 19 → OK        billing.go:1
0.289s  fault             billing is killed
        missing           billing → mailer POST /send  billing.go:1
`
	if got := Value(run, "invoice-18").Text(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	check(t, Value(run, "invoice-1"), "", "invoice-1 was seen on 4 nodes.")
	check(t, Value(run, "invoice-19"), "", "is in no message")
}

func TestNoClaimWithoutEvidence(t *testing.T) {
	stops := func(s *script) *script {
		s.produce("invoice-18", 18)
		s.fetch("invoice-18", 18)
		return s
	}
	t.Run("no similar values", func(t *testing.T) {
		check(t, Value(stops(invoices(0)).Done(), "invoice-18"), "", "produce", "fetch")
	})
	t.Run("still on its way", func(t *testing.T) {
		check(t, Value(&stops(invoices(5)).Run, "invoice-18"), "")
	})
	t.Run("sent another way", func(t *testing.T) {
		s := stops(invoices(5))
		s.HTTP("billing", "printer", "POST", "/print/invoice-18")
		check(t, Value(s.Done(), "invoice-18"), "", "POST /print")
	})
	t.Run("sent to another peer", func(t *testing.T) {
		s := newScript("client", "a", "b", "c")
		for i, peers := range [][]string{{"b", "c"}, {"b", "c"}, {"b"}} {
			s.HTTP("client", "a", "PUT", fmt.Sprint("/members/web", i))
			for _, peer := range peers {
				s.HTTP("a", peer, "POST", fmt.Sprint("/gossip/web", i))
			}
		}
		check(t, Value(s.Done(), "web2"), "")
	})
	t.Run("most others stop too", func(t *testing.T) {
		s := stops(invoices(1))
		for i := 2; i < 5; i++ {
			s.produce(fmt.Sprint("invoice-", i), i)
			s.fetch(fmt.Sprint("invoice-", i), i)
		}
		check(t, Value(s.Done(), "invoice-18"), "")
	})
	t.Run("a repeat goes no further", func(t *testing.T) {
		s := stops(stops(invoices(5)))
		s.HTTP("billing", "mailer", "POST", "/send/invoice-18")
		check(t, Value(s.Done(), "invoice-18"), "")
	})
}

func TestLostInARollback(t *testing.T) {
	s := newScript("client", "shop", "db")
	for i, end := range []string{"COMMIT", "COMMIT", "ROLLBACK"} {
		s.Transaction = 0
		s.Respond(s.Say("client", "shop", "http", "POST", "POST /", "body", fmt.Sprintf(`{"order":%d}`, i)), "200 OK")
		s.Transaction = i + 1
		s.SQL("shop", "BEGIN", "BEGIN", "BEGIN")
		s.SQL("shop", "INSERT sales", "INSERT INTO sales (id, cents) VALUES ($1, $2)", "1 row", fmt.Sprint(i), "995")
		s.SQL("shop", end, end, end)
	}
	check(t, failing(s.Done(), "order 2 is gone"), Lost, "order 2 reached db, but its transaction was not committed.",
		"INSERT", "ROLLBACK")
}

// Nothing is decoded here.
func TestLostInACrash(t *testing.T) {
	s := newScript("client", "store", "index")
	for _, id := range []string{"0a1b2c3d4e5f6071", "ffeeddccbbaa9988", "123456789abcdef0"} {
		s.Packet("client", "store", []byte("\x00\x10"+id+"\xff"))
		s.Event(trace.Write, "store", "journal", []byte(id), trace.Number("bytes", 16))
		if id[0] != '1' {
			s.Packet("store", "index", []byte("add "+id))
		}
	}
	s.Kill("store")
	s.Event(trace.Lost, "store", "journal", nil, trace.Text("what", "contents"), trace.Number("bytes", 16))
	check(t, failing(s.Done(), "123456789abcdef0 is gone"), Lost, "last seen on store. The 2 others reached index.",
		"writes to journal: 123456789abcdef0 → lost in the crash", "store is killed", "missing store → index")
}

func TestDoubled(t *testing.T) {
	send := func(s *script) *trace.Message { return s.HTTP("billing", "mailer", "POST", "/send/invoice-9") }
	for why, rest := range map[string]func(*script){
		"billing got no response from mailer, and sent it again.": func(s *script) { send(s).Arrived = trace.None },
		"billing restarted before it had committed the offset": func(s *script) {
			send(s)
			s.Kill("billing")
			s.fetch("invoice-9", 9)
		},
		"web restarted, and sent it to broker again.": func(s *script) {
			send(s)
			s.Kill("web")
			s.produce("invoice-9", 10)
			s.fetch("invoice-9", 10)
		},
		"once. 0.": func(s *script) { send(s) }, // no reason is known
	} {
		s := invoices(5)
		s.produce("invoice-9", 9)
		s.fetch("invoice-9", 9)
		rest(s)
		send(s)
		check(t, Value(s.Done(), "invoice-9"), Duplicated,
			"went from billing to mailer twice. The 5 others did so", why)
	}
}

func TestOverwritten(t *testing.T) {
	const (
		read = "SELECT balance FROM wallets WHERE owner = $1"
		set  = "UPDATE wallets SET balance = $2 WHERE owner = $1"
	)
	for _, c := range []struct {
		name, write, second, result string
		want                        Finding
	}{
		{"both read the same", set, "balance=10", "1 row", Overwritten},
		{"the second has waited for a lock", set, "balance=9", "1 row", ""},
		{"the second changes no row", set, "balance=10", "0 rows", ""},
		{"db computes", "UPDATE wallets SET balance = balance - $2 WHERE owner = $1", "balance=10", "1 row", ""},
		{"another column", "UPDATE wallets SET seen = $2 WHERE owner = $1", "balance=10", "1 row", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScript("a", "b", "db")
			s.SQL("a", "SELECT wallets", read, "balance=10", "ann")
			s.SQL("b", "SELECT wallets", read, c.second, "ann")
			s.SQL("a", "UPDATE wallets", c.write, "1 row", "ann", "9")
			s.SQL("b", "UPDATE wallets", c.write, c.result, "ann", "9")
			run := s.Done()
			check(t, Value(run, "ann"), c.want)
			if got := failing(run, "the wallet of ann has too much"); c.want == "" && got != nil {
				t.Errorf("a plain word is followed without a lost update: %s", got.Summary)
			} else if c.want != "" {
				check(t, got, c.want, "wallets (owner=ann)")
			}
			if got := failing(run, "the wallet of bob has too much"); got != nil {
				t.Errorf("a row that the message does not name is blamed: %s", got.Summary)
			}
		})
	}
	for order, want := range map[string]Finding{"a:GET b:GET a:SET b:SET": Overwritten, "a:GET a:SET b:GET b:SET": ""} {
		s := newScript("a", "b", "cache")
		for _, step := range strings.Fields(order) {
			node, verb, _ := strings.Cut(step, ":")
			s.Respond(s.Say(node, "cache", "redis", verb, verb+" cart:7", "argument", "cart:7"), "OK", "reply", "OK")
		}
		check(t, Value(s.Done(), "cart:7"), want)
	}
}

func TestPollingIsFolded(t *testing.T) {
	s := invoices(3)
	for range 50 {
		s.HTTP("web", "mailer", "GET", "/sent/invoice-2")
	}
	check(t, Value(s.Done(), "invoice-2"), "", "GET /sent/invoice-2 → 200 OK, 50 times, until")
}

// A number that stands for something else is no part of the path.
func TestNumbers(t *testing.T) {
	s := newScript("client", "shop")
	for i := range 5 {
		s.HTTP("client", "shop", "POST", fmt.Sprint("/orders/", i))
		s.HTTP("shop", "billing", "POST", fmt.Sprint("/invoices/", i))
		s.HTTP("shop", "stock", "POST", "/shelves/3")
	}
	var got []string
	for _, step := range Value(s.Done(), "order 3").Steps {
		got = append(got, step.Text)
	}
	if want := []string{"POST /orders/3", "POST /invoices/3"}; !slices.Equal(got, want) {
		t.Errorf("the path is %q; want %q", got, want)
	}
}

// The message is about its first value, even if a later one has a finding.
func TestOnlyTheFirstValueIsFollowed(t *testing.T) {
	s := invoices(5)
	s.produce("invoice-6", 6)
	s.HTTP("web", "billing", "POST", "/users/user-1")
	run := s.Done()
	check(t, failing(run, "on web, invoice-6 of user-1 is gone"), Lost, "invoice-6")
	if trail := failing(run, "user-1 has got invoice-6"); trail != nil {
		t.Error(trail.Text())
	}
}

func TestNumberAsID(t *testing.T) {
	s := newScript("client", "bank")
	for _, id := range []string{"1", "2", "3", "3"} {
		s.HTTP("client", "bank", "POST", "/pay?id="+id)
	}
	check(t, failing(s.Done(), "payment 3 was made 2 times"), Duplicated, "payment 3 went from client to bank twice.")
}

func TestTextStaysText(t *testing.T) {
	s := newScript("a")
	s.Event(trace.LogLine, "a\x1b[2J", "order-1 \x1b[31m\nred", nil)
	if text := Value(s.Done(), "order-1").Text(); strings.Contains(text, "\x1b") || strings.Count(text, "\n") != 2 {
		t.Errorf("the run steers the terminal: %q", text)
	}
}

// A check may end the world as soon as the server has got the value for the second time.
func TestAnswerAtTheEndIsNotCalledLost(t *testing.T) {
	s := invoices(5)
	s.produce("invoice-9", 9)
	s.fetch("invoice-9", 9)
	s.HTTP("billing", "mailer", "POST", "/send/invoice-9")
	s.HTTP("billing", "mailer", "POST", "/send/invoice-9").Arrived = trace.None
	s.Now -= time.Minute + time.Millisecond // done adds a minute
	check(t, Value(s.Done(), "invoice-9"), Duplicated, "twice", "still on its way at the end")
}

// A client that has given up does not read the answer, although the packet reaches its machine.
func TestAnswerAfterTheClientHasHungUp(t *testing.T) {
	s := invoices(3)
	request := s.Say("web", "mailer", "http", "POST", "POST /send/invoice-9", "path", "/send/invoice-9")
	s.Event(trace.Close, "web", "tcp web:1->mailer:1#1", nil)
	s.Respond(request, "503 Service Unavailable")
	run := s.Done()
	check(t, Value(run, "invoice-9"), "", "503 Service Unavailable, but web had hung up")
	if text := Value(run, "invoice-2").Text(); strings.Contains(text, "hung up") {
		t.Errorf("an answer that was read is said to be unread:\n%s", text)
	}
}

// A server's writes are folded into one step. That must not look as if it had written the same data again.
func TestFoldedWritesClaimNoRepeat(t *testing.T) {
	for second, want := range map[string]string{
		"rpush job-7": "writes to log: rpush job-7, twice",
		"lrem job-7":  "writes to log, twice",
	} {
		s := newScript("cache")
		for _, data := range []string{"rpush job-7", second} {
			s.Events[s.Event(trace.Write, "cache", "log", []byte(data))].Place = ""
		}
		check(t, Value(s.Done(), "job-7"), "", want)
	}
}
