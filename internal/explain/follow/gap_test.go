package follow

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/trace"
)

// The consumer fetches so many of twenty orders. The producer sends the fifteenth twice.
func TestRepeatDoesNotExplainALoss(t *testing.T) {
	fetching := func(n int) *script {
		s := newScript("shop", "queue", "shipping")
		for i := 1; i <= 20; i++ {
			if s.http("shop", "queue", "PUT", fmt.Sprint("/orders/order-", i)); i == 15 {
				s.http("shop", "queue", "PUT", "/orders/order-15")
			}
			if i <= n {
				s.call("shipping", "queue", "GET", fmt.Sprint("/at/", i-1), "", fmt.Sprint("order-", i))
			}
		}
		return s
	}
	for _, message := range []string{"order-15 was never shipped", "shipments(order-15) = 0", "order-15: missing 10 times"} {
		check(t, fetching(5).fails(message), Lost,
			"last seen on queue. 5 of the 19 others went on to shipping. None did after", "missing shipping ← queue GET /at")
		check(t, failingBeside(fetching(0).done(), fetching(20).done(), message), Lost, "In a similar run that passes, it went on")
		check(t, fetching(0).fails(message), Doubled, "The check does not say whether it is doubled or lost")
	}
	claimsNothing(t, fetching(0).states(trace.Missing, "order-15"))
	check(t, fetching(5).states(trace.Doubled, "order-15"), Doubled)
}

// Most invoices are fetched late, and several of those go no further. So the median fetch is later than the median mail.
func TestSlowLossesDoNotReorderTheWay(t *testing.T) {
	s := newScript("web", "broker", "billing", "mailer")
	for i := 1; i <= 20; i++ {
		value := fmt.Sprint("invoice-", i)
		if s.produce(value, i); i > 8 {
			s.now += 10 * time.Second
		}
		if s.fetch(value, i); i <= 13 {
			s.http("billing", "mailer", "POST", "/send/"+value)
		}
	}
	check(t, s.fails("invoice-15 was never sent"), Lost, "last seen on billing", "missing billing → mailer POST /send")
}

func TestJobsAndResultsInOneStore(t *testing.T) {
	skipping := func(skips func(int) bool) *script {
		s, results := newScript("shop", "store", "worker", "client1"), ""
		for i := 1; i <= 12; i++ {
			mail := fmt.Sprint("mail-", i)
			s.http("shop", "store", "PUT", "/jobs/"+mail)
			if s.call("worker", "store", "POST", fmt.Sprint("/take/", i-1), "", mail); !skips(i) {
				s.http("worker", "store", "PUT", "/sent/"+mail)
				results += mail + " "
			}
			s.call("worker", "store", "POST", fmt.Sprint("/finish/", i-1), "", mail)
		}
		s.call("client1", "store", "GET", "/results", "", results)
		return s
	}
	check(t, skipping(func(i int) bool { return i == 9 }).fails("mail-9 was never sent"), Lost, "last seen on worker",
		"POST /take/8", "POST /finish/8", "missing worker → store PUT /sent")
}

// The test lists all rows, itself or through the api, so its read has the lost order too.
func TestReadsOfTheTestAreNoArrivals(t *testing.T) {
	for _, reader := range []string{"test", "client1", "api"} {
		s, rows := newScript("api", "db", "worker"), ""
		for i := range 6 {
			order := fmt.Sprint("order-", i)
			if s.http("api", "db", "PUT", "/rows/"+order); i != 4 {
				s.http("api", "worker", "POST", "/jobs/"+order)
			}
			rows += order + " "
		}
		request := s.say("test", "api", "http", "GET", "GET /orders", "path", "/orders")
		if s.call(reader, "db", "GET", "/rows", "", rows); reader == "api" {
			s.answer(request, "200 OK", "body", rows)
		}
		check(t, s.fails("order-4 has the wrong status"), Lost, "missing api → worker POST /jobs")
	}
}

// A consumer that sends nothing on shows its work only in its log.
func TestWorkThatIsOnlyLogged(t *testing.T) {
	s := newScript("web", "broker", "billing")
	for i := 1; i <= 6; i++ {
		value := fmt.Sprint("invoice-", i)
		s.produce(value, i)
		if s.fetch(value, i); i != 4 {
			s.event(trace.LogLine, "billing", "booked "+value, nil)
		}
		s.commit(i)
	}
	check(t, s.fails("invoice-4 was never booked"), Lost, "The 5 others were then logged there.", "commit offset 5",
		"missing billing logs it, as in: booked invoice-1")
	claimsNothing(t, s.states(trace.Doubled, "invoice-4"))
}

func TestOffsetIsSkipped(t *testing.T) {
	s := invoices(5)
	s.produce("invoice-6", 6)
	s.produce("invoice-7", 7)
	s.fetch("invoice-7", 7)
	s.commit(7)
	check(t, s.fails("invoice-6 is gone"), Lost, "missing billing ← broker fetch")
}

// An outbox has two shops that write rows, and a reader that polls. A new one has had four rows.
type outbox struct {
	*script
	returning bool // an INSERT answers with the row's id
}

func newOutbox(returning bool) outbox {
	o := outbox{newScript("shop1", "shop2", "db", "reader"), returning}
	for i := 1; i <= 4; i++ {
		o.end("shop1", o.insert("shop1", i))
		o.poll(i-1, i)
	}
	return o
}

func (o outbox) insert(shop string, i int) (transaction int) {
	transaction, result := o.begin(shop), "1 row"
	if o.returning {
		result = fmt.Sprint("id=", i)
	}
	o.sql(shop, "INSERT outbox", "INSERT INTO outbox (name) VALUES ($1)", result, fmt.Sprint("order-", i))
	o.transaction = 0
	return transaction
}

func (o outbox) poll(after int, ids ...int) {
	var rows []string
	for _, id := range ids {
		rows = append(rows, fmt.Sprintf("id=%d, name=order-%[1]d", id))
	}
	o.rows("reader", "SELECT outbox", fmt.Sprint("SELECT id, name FROM outbox WHERE id > ", after), rows...)
}

func TestLateCommit(t *testing.T) {
	o := newOutbox(false)
	late := o.insert("shop1", 5)
	o.poll(4)
	o.end("shop2", o.insert("shop2", 6))
	o.poll(4, 6)
	o.now += 3 * time.Second
	o.end("shop1", late)
	o.poll(6)
	check(t, o.fails("order-5 was never shipped"), Lost, "shop1 committed order-5 at 3.", "reader read order-6",
		"id > 4 → 0 rows (order-5 is not committed yet)", "name=order-6 (order-5 is not committed yet)",
		"shop1 → db COMMIT", "id > 6 → 0 rows (the first read after the commit)", "missing reader ← db SELECT outbox")

	// Here the row was there in time, so its commit is not to blame.
	o = newOutbox(false)
	o.end("shop1", o.insert("shop1", 5))
	o.end("shop2", o.insert("shop2", 6))
	o.poll(4, 6)
	trail := o.fails("order-5 was never shipped")
	if check(t, trail, Lost, "last seen on db"); strings.Contains(strings.ToLower(trail.Text()), "commit") {
		t.Error(trail.Text())
	}
}

func TestRollbackToASavepoint(t *testing.T) {
	s := newScript("shop", "db", "worker")
	for i := 1; i <= 6; i++ {
		order := fmt.Sprint("order-", i)
		s.http("shop", "worker", "POST", "/jobs/"+order)
		transaction := s.begin("worker")
		s.sql("worker", "SAVEPOINT", "SAVEPOINT p", "SAVEPOINT")
		if s.sql("worker", "INSERT sent", "INSERT INTO sent VALUES ($1)", "1 row", order); i == 4 {
			s.sql("worker", "UPDATE totals", "UPDATE totals SET n = n + 1", "ERROR 40P01: deadlock detected").Failed = true
			s.sql("worker", "ROLLBACK", "ROLLBACK TO p", "ROLLBACK")
		}
		s.end("worker", transaction)
	}
	check(t, s.fails("order-4 was never sent"), Lost, "it was rolled back to a savepoint", "deadlock detected", "ROLLBACK TO p")
}
