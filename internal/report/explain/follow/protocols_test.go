package follow

import (
	"fmt"
	"testing"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// With autocommit off, a transaction of MySQL has no BEGIN.
func TestRollbackInMySQL(t *testing.T) {
	s := newScript("client", "web", "db")
	for i := 1; i <= 5; i++ {
		value, end := fmt.Sprint("order-", i), "COMMIT"
		if i == 4 {
			end = "ROLLBACK"
		}
		s.HTTP("client", "web", "POST", "/orders/"+value)
		s.Transaction = i
		s.Respond(s.Say("web", "db", "mysql", "INSERT orders", "INSERT", "$1", value), "1 row")
		s.Respond(s.Say("web", "db", "mysql", end, end), "OK")
		s.Transaction = 0
	}
	check(t, s.fails("order-4 is missing"), Lost,
		"order-4 reached db, but its transaction was not committed.", "ROLLBACK")
}

func TestLostUpdateInMySQL(t *testing.T) {
	s := newScript("a", "b", "db")
	for _, node := range []string{"a", "b"} {
		const read = "SELECT `n` FROM `stock` WHERE `stock`.`id` = $1"
		s.Respond(s.Say(node, "db", "mysql", "SELECT stock", read, "statement", read, "$1", "item-7"),
			"1 row", "row", "n=5")
	}
	for _, node := range []string{"a", "b"} {
		const write = "UPDATE `stock` SET `n`=$1 WHERE `id` = $2"
		s.Respond(s.Say(node, "db", "mysql", "UPDATE stock", write, "statement", write, "$1", "4", "$2", "item-7"),
			"1 row")
	}
	check(t, s.fails("item-7 is oversold"), Overwritten, "a and b read the same value from stock (id=item-7)")
}

// jobs returns a script in which five jobs go from web through a queue and a worker to mailer. The function says what
// else happens to the fourth, once it is delivered.
func jobs(fourth func(s *script, deliver func(fields ...string), settle func(verb string))) *script {
	s := newScript("web", "broker", "worker", "mailer")
	var tag int64
	for i := 1; i <= 5; i++ {
		value := fmt.Sprint("job-", i)
		say := func(from, to, verb string, fields ...string) {
			m := s.Say(from, to, "amqp", verb+" jobs", verb+" jobs", append(fields, "answer", "none")...)
			s.Messages[m].Positions = []trace.Position{{Log: "channel 1.1", Offset: tag}}
		}
		deliver := func(fields ...string) {
			tag++
			say("broker", "worker", "deliver", append([]string{"body", value}, fields...)...)
		}
		settle := func(verb string) { say("worker", "broker", verb, "verdict", verb) }
		s.Respond(s.Say("web", "broker", "amqp", "publish jobs", "publish jobs", "body", value), "confirmed")
		deliver()
		if i == 4 {
			fourth(s, deliver, settle)
			continue
		}
		s.HTTP("worker", "mailer", "POST", "/send/"+value)
		settle("ack")
	}
	return s
}

func TestDeliveriesOfAMQP(t *testing.T) {
	for verb, want := range map[string]string{"ack": "acknowledged it", "reject": "told broker to discard it"} {
		s := jobs(func(_ *script, _ func(...string), settle func(string)) { settle(verb) })
		check(t, s.fails("job-4 is missing"), Lost, "last seen on worker", "worker had already "+want)
	}

	s := jobs(func(s *script, deliver func(...string), settle func(string)) {
		s.HTTP("worker", "mailer", "POST", "/send/job-4")
		deliver("redelivered", "true")
		s.HTTP("worker", "mailer", "POST", "/send/job-4")
		settle("ack")
	})
	check(t, s.fails("job-4 was sent twice"), Duplicated, "broker redelivered the message to worker.")
}

func TestTransactionsOfMongoDB(t *testing.T) {
	orders := func(fourth func(end func(verb string) *trace.Message)) *Trail {
		s := newScript("client", "web", "db")
		end := func(verb string) *trace.Message { return s.Respond(s.Say("web", "db", "mongodb", verb, verb), "OK") }
		for i := 1; i <= 5; i++ {
			value := fmt.Sprint("order-", i)
			s.HTTP("client", "web", "POST", "/orders/"+value)
			s.Transaction = i
			s.Respond(s.Say("web", "db", "mongodb", "insert orders", "insert", "record", `{"_id":"`+value+`"}`),
				"1 document")
			if i == 4 {
				fourth(end)
			} else {
				end("COMMIT")
			}
			s.Transaction = 0
		}
		return Value(s.Done(), "order-4")
	}
	check(t, orders(func(end func(string) *trace.Message) { end("ROLLBACK") }), Lost, "was not committed")
	claimsNothing(t, orders(func(end func(string) *trace.Message) {
		end("COMMIT").Failed = true
		end("COMMIT") // a driver tries again by itself
	}))
}

func TestRetriedWriteOfMongoDB(t *testing.T) {
	orders := func(secondKey string) *Trail {
		s := newScript("client", "web", "db")
		for i := 1; i <= 5; i++ {
			value := fmt.Sprint("order-", i)
			insert := func(key string) int {
				return s.Say("web", "db", "mongodb", "insert orders", "insert", "retryable", key, "record", value)
			}
			s.HTTP("client", "web", "POST", "/orders/"+value)
			request := insert("first")
			if i == 4 {
				request = insert(secondKey)
			}
			s.Respond(request, "1 document")
		}
		return Value(s.Done(), "order-4")
	}
	claimsNothing(t, orders("first"))
	check(t, orders("second"), Duplicated, "web got no response from db, and sent it again.")
}
