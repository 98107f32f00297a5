package follow

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// The consumer fetches so many of twenty orders. The producer sends the fifteenth twice.
func TestRepeatDoesNotExplainALoss(t *testing.T) {
	fetching := func(n int) *script {
		s := newScript("shop", "queue", "shipping")
		for i := 1; i <= 20; i++ {
			s.HTTP("shop", "queue", "PUT", fmt.Sprint("/orders/order-", i))
			if i == 15 {
				s.HTTP("shop", "queue", "PUT", "/orders/order-15")
			}
			if i <= n {
				s.call("shipping", "queue", "GET", fmt.Sprint("/at/", i-1), "", fmt.Sprint("order-", i))
			}
		}
		return s
	}
	for _, message := range []string{"order-15 was never shipped", "shipments(order-15) = 0",
		"order-15: missing 10 times"} {
		check(t, fetching(5).fails(message), Lost,
			"last seen on queue. 5 of the 19 others reached shipping. None did after",
			"missing shipping ← queue GET /at")
		check(t, failingBeside(fetching(0).Done(), fetching(20).Done(), message), Lost,
			"In a similar run that passes, it reached")
		check(t, fetching(0).fails(message), Duplicated, "The check does not say whether it was duplicated or lost")
	}
	claimsNothing(t, fetching(0).states(trace.Missing, "order-15"))
	check(t, fetching(5).states(trace.Doubled, "order-15"), Duplicated)
}

// Most invoices are fetched late, and several of those go no further. So the median fetch comes after the median mail.
func TestSlowLossesDoNotReorderTheWay(t *testing.T) {
	s := newScript("web", "broker", "billing", "mailer")
	for i := 1; i <= 20; i++ {
		value := fmt.Sprint("invoice-", i)
		s.produce(value, i)
		if i > 8 {
			s.Now += 10 * time.Second
		}
		s.fetch(value, i)
		if i <= 13 {
			s.HTTP("billing", "mailer", "POST", "/send/"+value)
		}
	}
	check(t, s.fails("invoice-15 was never sent"), Lost, "last seen on billing", "missing billing → mailer POST /send")
}

func TestJobsAndResultsInOneStore(t *testing.T) {
	skipping := func(skips func(int) bool) *script {
		s, results := newScript("shop", "store", "worker", "client1"), ""
		for i := 1; i <= 12; i++ {
			mail := fmt.Sprint("mail-", i)
			s.HTTP("shop", "store", "PUT", "/jobs/"+mail)
			s.call("worker", "store", "POST", fmt.Sprint("/take/", i-1), "", mail)
			if !skips(i) {
				s.HTTP("worker", "store", "PUT", "/sent/"+mail)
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
			s.HTTP("api", "db", "PUT", "/rows/"+order)
			if i != 4 {
				s.HTTP("api", "worker", "POST", "/jobs/"+order)
			}
			rows += order + " "
		}
		request := s.Say("test", "api", "http", "GET", "GET /orders", "path", "/orders")
		s.call(reader, "db", "GET", "/rows", "", rows)
		if reader == "api" {
			s.Respond(request, "200 OK", "body", rows)
		}
		check(t, s.fails("order-4 has the wrong status"), Lost, "missing api → worker POST /jobs")
	}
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
		o.End("shop1", o.insert("shop1", i))
		o.poll(i-1, i)
	}
	return o
}

func (o outbox) insert(shop string, i int) (transaction int) {
	transaction, result := o.Begin(shop), "1 row"
	if o.returning {
		result = fmt.Sprint("id=", i)
	}
	o.SQL(shop, "INSERT outbox", "INSERT INTO outbox (name) VALUES ($1)", result, fmt.Sprint("order-", i))
	o.Transaction = 0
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
	o.End("shop2", o.insert("shop2", 6))
	o.poll(4, 6)
	o.Now += 3 * time.Second
	o.End("shop1", late)
	o.poll(6)
	check(t, o.fails("order-5 was never shipped"), Lost, "shop1 committed order-5 at 3.", "reader read order-6",
		"name=order-6 (order-5 is not committed yet)",
		"shop1 → db COMMIT", "id > 6 → 0 rows (the first read after the commit)", "missing reader ← db SELECT outbox")

	// Here the row was there in time, so its commit is not to blame.
	o = newOutbox(false)
	o.End("shop1", o.insert("shop1", 5))
	o.End("shop2", o.insert("shop2", 6))
	o.poll(4, 6)
	trail := o.fails("order-5 was never shipped")
	check(t, trail, Lost, "last seen on db")
	if strings.Contains(strings.ToLower(trail.Text()), "commit") {
		t.Error(trail.Text())
	}
}

func TestRollbackToASavepoint(t *testing.T) {
	s := newScript("shop", "db", "worker")
	for i := 1; i <= 6; i++ {
		order := fmt.Sprint("order-", i)
		s.HTTP("shop", "worker", "POST", "/jobs/"+order)
		transaction := s.Begin("worker")
		s.SQL("worker", "SAVEPOINT", "SAVEPOINT p", "SAVEPOINT")
		s.SQL("worker", "INSERT sent", "INSERT INTO sent VALUES ($1)", "1 row", order)
		if i == 4 {
			s.SQL("worker", "UPDATE totals", "UPDATE totals SET n = n + 1",
				"ERROR 40P01: deadlock detected").Failed = true
			s.SQL("worker", "ROLLBACK", "ROLLBACK TO p", "ROLLBACK")
		}
		s.End("worker", transaction)
	}
	check(t, s.fails("order-4 was never sent"), Lost, "it was rolled back to a savepoint",
		"deadlock detected", "ROLLBACK TO p")
}
