package follow

import (
	"fmt"
	"testing"

	"github.com/terrella-go/terrella/internal/trace"
)

// With autocommit off, a transaction of MySQL has no BEGIN.
func TestRollbackInMySQL(t *testing.T) {
	s := newScript("client", "web", "db")
	for i := 1; i <= 5; i++ {
		value, end := fmt.Sprint("order-", i), map[bool]string{false: "COMMIT", true: "ROLLBACK"}[i == 4]
		s.http("client", "web", "POST", "/orders/"+value)
		s.transaction = i
		s.answer(s.say("web", "db", "mysql", "INSERT orders", "INSERT", "$1", value), "1 row")
		s.answer(s.say("web", "db", "mysql", end, end), "OK")
		s.transaction = 0
	}
	check(t, s.fails("order-4 is missing"), Lost,
		"order-4 reached db, but its transaction was not committed.", "ROLLBACK")
}

func TestLostUpdateInMySQL(t *testing.T) {
	s := newScript("a", "b", "db")
	for _, node := range []string{"a", "b"} {
		const read = "SELECT `n` FROM `stock` WHERE `stock`.`id` = $1"
		s.answer(s.say(node, "db", "mysql", "SELECT stock", read, "statement", read, "$1", "item-7"),
			"1 row", "row", "n=5")
	}
	for _, node := range []string{"a", "b"} {
		const write = "UPDATE `stock` SET `n`=$1 WHERE `id` = $2"
		s.answer(s.say(node, "db", "mysql", "UPDATE stock", write, "statement", write, "$1", "4", "$2", "item-7"),
			"1 row")
	}
	check(t, s.fails("item-7 is oversold"), Overwritten, "a and b read the same from stock (id=item-7)")
}

// jobs returns a script in which five jobs go from web through a queue and a worker to mailer. The function says what
// else happens to the fourth, once it is delivered.
func jobs(noAck bool, fourth func(s *script, deliver func(fields ...string), settle func(verb string))) *script {
	s := newScript("web", "broker", "worker", "mailer")
	var tag int64
	for i := 1; i <= 5; i++ {
		value := fmt.Sprint("job-", i)
		say := func(from, to, verb string, fields ...string) {
			m := s.say(from, to, "amqp", verb+" jobs", verb+" jobs", append(fields, "answer", "none")...)
			s.Messages[m].Positions = []trace.Position{{Log: "channel 1.1", Offset: tag}}
		}
		deliver := func(fields ...string) {
			if tag++; noAck {
				fields = append(fields, "no-ack", "true")
			}
			say("broker", "worker", "deliver", append([]string{"body", value}, fields...)...)
		}
		settle := func(verb string) { say("worker", "broker", verb, "verdict", verb) }
		s.answer(s.say("web", "broker", "amqp", "publish jobs", "publish jobs", "body", value), "confirmed")
		if deliver(); i == 4 {
			fourth(s, deliver, settle)
			continue
		}
		if s.http("worker", "mailer", "POST", "/send/"+value); !noAck {
			settle("ack")
		}
	}
	return s
}

func TestDeliveriesOfAMQP(t *testing.T) {
	for verb, want := range map[string]string{"ack": "acknowledged", "reject": "rejected"} {
		s := jobs(false, func(_ *script, _ func(...string), settle func(string)) { settle(verb) })
		check(t, s.fails("job-4 is missing"), Lost, "last seen on worker", "worker had already "+want+" it to broker.")
	}

	s := jobs(true, func(s *script, _ func(...string), _ func(string)) { s.kill("worker") })
	check(t, s.fails("job-4 is missing"), Lost, "worker consumes without acknowledgements, so broker did not keep it.")

	for want, between := range map[string]func(*script, func(string)){
		"worker restarted before it had acknowledged": func(s *script, _ func(string)) { s.kill("worker") },
		"worker put the message back":                 func(_ *script, settle func(string)) { settle("requeue") },
		"though worker had sent its acknowledgement":  func(_ *script, settle func(string)) { settle("ack") },
		"broker had no acknowledgement from worker":   func(*script, func(string)) {},
	} {
		s := jobs(false, func(s *script, deliver func(...string), settle func(string)) {
			s.http("worker", "mailer", "POST", "/send/job-4")
			between(s, settle)
			deliver("redelivered", "true")
			s.http("worker", "mailer", "POST", "/send/job-4")
			settle("ack")
		})
		check(t, s.fails("job-4 was sent twice"), Doubled, want)
	}
}

func TestTransactionsOfMongoDB(t *testing.T) {
	orders := func(fourth func(end func(verb string) *trace.Message)) *Trail {
		s := newScript("client", "web", "db")
		end := func(verb string) *trace.Message { return s.answer(s.say("web", "db", "mongodb", verb, verb), "OK") }
		for i := 1; i <= 5; i++ {
			value := fmt.Sprint("order-", i)
			s.http("client", "web", "POST", "/orders/"+value)
			s.transaction = i
			s.answer(s.say("web", "db", "mongodb", "insert orders", "insert", "record", `{"_id":"`+value+`"}`),
				"1 document")
			if i == 4 {
				fourth(end)
			} else {
				end("COMMIT")
			}
			s.transaction = 0
		}
		return Value(s.done(), "order-4")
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
				return s.say("web", "db", "mongodb", "insert orders", "insert", "retryable", key, "record", value)
			}
			s.http("client", "web", "POST", "/orders/"+value)
			request := insert("first")
			if i == 4 {
				request = insert(secondKey)
			}
			s.answer(request, "1 document")
		}
		return Value(s.done(), "order-4")
	}
	claimsNothing(t, orders("first"))
	check(t, orders("second"), Doubled, "web got no answer from db, and sent it again.")
}
