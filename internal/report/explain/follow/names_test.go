package follow

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// call is a request of HTTP with a body, whose answer has one too.
func (s *script) call(from, to, method, path, body, answer string) {
	s.Respond(s.Say(from, to, "http", method, method+" "+path, "path", path, "body", body), "200 OK", "body", answer)
}

// rows answers a statement with several rows.
func (s *script) rows(from, verb, statement string, rows ...string) {
	var fields []string
	for _, row := range rows {
		fields = append(fields, "row", row)
	}
	request := s.Say(from, "db", "postgres", verb, statement, "statement", statement)
	s.Respond(request, fmt.Sprint(len(rows), " rows"), fields...)
}

func hashOf(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text)))[:32] }

func textsOf(trail *Trail) (texts []string) {
	for _, s := range trail.Steps {
		texts = append(texts, s.Text)
	}
	return texts
}

// streamShop passes twelve orders through an outbox and a stream, three at a time. An order has a key, an id, another
// id in the outbox, and that of its entry. The two kinds of ids overlap. The test lists all orders at the end.
func streamShop(work func(s *script, id int, entry string)) *script {
	s := newScript("client", "api", "db", "relay", "redis", "worker")
	var all []string
	for first := 1; first <= 12; first += 3 {
		var events, payloads, entries, ids []string
		for id := first; id < first+3; id++ {
			key := fmt.Sprint("key-", 100-id)
			payload := fmt.Sprintf(`{"id":%d,"quantity":%d}`, id, 1+id%3)
			request := s.Say("client", "api", "http", "POST", "POST /orders", "path", "/orders", "idempotency-key", key)
			s.SQL("api", "INSERT orders", "INSERT INTO orders (key, quantity) VALUES ($1, $2) RETURNING id",
				fmt.Sprint("id=", id), key, fmt.Sprint(1+id%3))
			s.SQL("api", "INSERT outbox", "INSERT INTO outbox (payload) VALUES ($1)", "1 row", payload)
			s.Respond(request, "201 Created", "body", payload)
			events = append(events, fmt.Sprintf("id=%d, payload=%s", id+2, payload))
			payloads = append(payloads, payload)
			all = append(all, fmt.Sprintf("id=%d, key=%s", id, key))
		}
		s.rows("relay", "SELECT outbox", "SELECT id, payload FROM outbox", events...)
		for i, payload := range payloads {
			entry := fmt.Sprintf("94668480%d-%d", 1000+first, i)
			s.Redis("relay", entry, "XADD", "orders", "*", "payload", payload)
			s.SQL("relay", "DELETE outbox", fmt.Sprint("DELETE FROM outbox WHERE id = ", first+i+2), "1 row")
			entries, ids = append(entries, fmt.Sprintf("[%s, [payload, %s]]", entry, payload)), append(ids, entry)
		}
		s.Redis("worker", "[[orders, ["+strings.Join(entries, ", ")+"]]]", "XREADGROUP", "streams", "orders", ">")
		for i, entry := range ids {
			work(s, first+i, entry)
		}
	}
	request := s.Say("test", "api", "http", "GET", "GET /orders", "path", "/orders")
	s.rows("api", "SELECT orders", "SELECT id, key FROM orders", all...)
	s.Respond(request, "200 OK", "body", strings.Join(all, "\n"))
	return s
}

func (s *script) ship(id int) {
	s.SQL("worker", "INSERT shipments", "INSERT INTO shipments (order_id) VALUES ($1)", "1 row", fmt.Sprint(id))
}

func (s *script) ack(entry string) { s.Redis("worker", "1", "XACK", "orders", "shipping", entry) }

func TestAcknowledgedBeforeTheCommit(t *testing.T) {
	s := streamShop(func(s *script, id int, entry string) {
		s.ack(entry)
		transaction := s.Begin("worker")
		s.ship(id)
		if id == 6 {
			s.Transaction = 0
			s.Kill("worker")
			return
		}
		s.End("worker", transaction)
	})
	for _, value := range []string{"order 6", "key-94"} {
		trail := s.fails(value + " is still placed")
		check(t, trail, Lost, "worker acknowledged "+value+" to redis before its work was committed on db",
			"worker was killed in the middle of that transaction", "POST /orders", "XADD",
			"946684801004-2", "XREADGROUP",
			"XACK orders shipping 946684801004-2", "INSERT INTO shipments", "never committed", "worker is killed",
			"missing worker → db COMMIT")
		if len(trail.Steps) > fewSteps || !slices.Contains(trail.Names, "946684801004-2") {
			t.Errorf("the names are %q, and the trail is\n%s", trail.Names, trail.Text())
		}
	}
}

func TestCommitIsNeverAnswered(t *testing.T) {
	s := streamShop(func(s *script, id int, entry string) {
		s.ack(entry)
		transaction := s.Begin("worker")
		s.ship(id)
		if id != 6 {
			s.End("worker", transaction)
			return
		}
		s.Say("worker", "db", "postgres", "COMMIT", "COMMIT")
		s.Transaction = 0
		s.Kill("db")
	})
	claimsNothing(t, s.fails("order 6 was never shipped")) // It may well have been committed.
}

// The acknowledgement is the last hop, and says nothing of the work before it.
func TestAcknowledgementHidesNothing(t *testing.T) {
	shipped := func(times int) *script {
		return streamShop(func(s *script, id int, entry string) {
			for n := 0; n < times && id == 6 || n < 1 && id != 6; n++ {
				s.ship(id)
			}
			s.ack(entry)
		})
	}
	check(t, shipped(0).fails("key-94 was never shipped"), Lost, "last seen on worker", "XACK",
		"missing worker → db INSERT shipments")
	check(t, shipped(2).fails("key-94 was shipped twice"), Duplicated, "key-94 went from worker to db twice")
	claimsNothing(t, shipped(1).fails("key-94 was never shipped"))
}

// Order 3 is row 5 of the outbox. Row 3 belongs to another order, and 3 is also a quantity.
func TestSmallNumbersStayApart(t *testing.T) {
	run := streamShop(func(s *script, id int, entry string) {
		s.ship(id)
		s.ack(entry)
	}).Done()
	for _, value := range []string{"order 3", "key-97"} {
		want := []string{
			"POST /orders", "INSERT INTO orders (key, quantity) VALUES ($1, $2) RETURNING id",
			"INSERT INTO outbox (payload) VALUES ($1)", "SELECT id, payload FROM outbox",
			`XADD orders * payload {"id":3,"quantity":1}`, "DELETE FROM outbox WHERE id = 5",
			"XREADGROUP streams orders >",
			"INSERT INTO shipments (order_id) VALUES ($1)", "XACK orders shipping 946684801001-2",
			"SELECT id, key FROM orders", "GET /orders",
		}
		if got := textsOf(Value(run, value)); !slices.Equal(got, want) {
			t.Errorf("the path of %s is\n%s", value, strings.Join(got, "\n"))
		}
	}
}

// The api has a second table, whose ids run through the same numbers a little later.
func TestIDsOfAnotherTable(t *testing.T) {
	s := newScript("api", "db")
	for i := 1; i <= 8; i++ {
		s.SQL("api", "INSERT orders", "INSERT INTO orders (name) VALUES ($1) RETURNING id", fmt.Sprint("id=", i),
			fmt.Sprint("order-", 10+i))
		s.SQL("api", "INSERT visits", "INSERT INTO visits DEFAULT VALUES RETURNING id", fmt.Sprint("id=", i))
		s.SQL("api", "UPDATE visits", "UPDATE visits SET done = true WHERE id = $1", "1 row", fmt.Sprint(i))
		s.SQL("api", "INSERT mails", "INSERT INTO mails (user_id) VALUES ($1)", "1 row", fmt.Sprint(i))
	}
	if got := textsOf(Value(s.Done(), "order-11")); len(got) != 1 {
		t.Errorf("the path is %q", got)
	}
}

// underID passes eight orders on under an id. The api drops the fifth. Store pairs a name with its id, or doesn't.
func underID(name, id func(int) string, store func(s *script, name, id string), drops string) *script {
	s := newScript("client", "api", "db", "queue", "worker")
	for i := 1; i <= 8; i++ {
		s.call("client", "api", "POST", "/orders", name(i), "")
		store(s, name(i), id(i))
		if i == 5 && drops == "api" {
			continue
		}
		s.call("api", "queue", "POST", "/events", id(i), "")
		if i == 5 {
			continue
		}
		s.call("queue", "worker", "POST", "/jobs", id(i), "")
		s.call("worker", "db", "POST", "/sent", id(i), name(i))
	}
	return s
}

func TestValueGoesOnUnderItsID(t *testing.T) {
	numbered := func(i int) string { return fmt.Sprint("order-", i) }
	random := func(salt string) func(int) string { return func(i int) string { return hashOf(fmt.Sprint(salt, i)) } }
	inRequest := func(s *script, name, id string) { s.call("api", "db", "PUT", "/rows/"+id, name, "") }
	inAnswer := func(s *script, name, id string) { s.call("api", "db", "POST", "/rows", name, id) }
	for kind, c := range map[string]struct {
		name, id func(int) string
		store    func(s *script, name, id string)
	}{
		"a random id":             {numbered, random("id"), inRequest},
		"an id in the answer":     {numbered, random("id"), inAnswer},
		"a serial number":         {numbered, func(i int) string { return fmt.Sprint(i + 1) }, inAnswer},
		"a name that is random":   {random("name"), random("id"), inRequest},
		"an id with its own word": {numbered, func(i int) string { return fmt.Sprint("job_", 9-i) }, inAnswer},
	} {
		t.Run(kind, func(t *testing.T) {
			message := c.name(5) + " is not sent"
			check(t, underID(c.name, c.id, c.store, "api").fails(message), Lost, "missing api → queue POST /events")
			check(t, underID(c.name, c.id, c.store, "queue").fails(message), Lost, "missing queue → worker POST /jobs")
		})
	}
	t.Run("nothing pairs them", func(t *testing.T) {
		nameOnly := func(s *script, name, _ string) { s.call("api", "db", "PUT", "/rows", name, "") }
		s := underID(numbered, random("id"), nameOnly, "queue")
		trail := s.fails("order-5 is not sent")
		check(t, trail, "", "The trail of order-5 ends between api and db", "no message links such a name to order-5")
		if !trail.OutOfSight || slices.ContainsFunc(trail.Steps, func(s Step) bool { return s.Wrong }) {
			t.Errorf("the trail points somewhere:\n%s", trail.Text())
		}
	})
}

func TestValueReappearsElsewhere(t *testing.T) {
	s := newScript("client", "api", "worker", "mailer")
	for i := 1; i <= 5; i++ {
		s.HTTP("client", "api", "POST", fmt.Sprint("/mails/mail-", i))
		if i != 3 {
			s.HTTP("worker", "mailer", "POST", fmt.Sprint("/send/mail-", i))
		}
	}
	check(t, s.fails("mail-3 was never sent"), "", "The trail of mail-3 ends between client and api",
		"next appear on worker")
}

// The commit of an offset is on the path of its record, even if nothing is wrong.
func TestOffsetIsOnThePath(t *testing.T) {
	check(t, Value(invoices(4).Done(), "invoice-2"), "", "fetch @2", "commit offset 3", "POST /send/invoice-2")
}

func TestNamesAreNeverCut(t *testing.T) {
	name := "order-12345678"
	for pad := range 120 {
		s := newScript("a", "db")
		data := strings.Repeat("x ", pad/2) + strings.Repeat("y", pad%2) +
			strings.Repeat(" "+name+" customer-987654", 6)
		s.SQL("a", "INSERT t", data, "note="+data)
		s.Event(trace.LogLine, "a", data, nil)
		text := Value(s.Done(), name).Text()
		for _, word := range strings.FieldsFunc(text, func(c rune) bool { return c == '…' || c <= ' ' }) {
			for _, whole := range []string{name, "customer-987654"} {
				if len(word) > 2 && word != whole && strings.Contains(whole, word) {
					t.Fatalf("%q is cut to %q", whole, word)
				}
			}
		}
	}
}

func TestReportHasFewSteps(t *testing.T) {
	s := invoices(5)
	s.produce("invoice-9", 9)
	s.fetch("invoice-9", 9)
	for i := range 30 {
		s.Now += time.Second
		s.fetch("invoice-9", 9)
		s.Event(trace.LogLine, "billing", fmt.Sprint("attempt ", i, " for invoice-9"), nil)
	}
	trail := s.fails("invoice-9 was never sent")
	check(t, trail, Lost, "produce", "missing billing → mailer")
	if len(trail.Steps) > maxSteps {
		t.Error(trail.Text())
	}
}
