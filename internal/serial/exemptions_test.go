package serial

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/state"
)

const cancelledOrder = "orders: item=value-1 status=cancelled"

// harmlessRows have the differences that may pass, each with a similar one that must not.
var harmlessRows = []verdictRow{{
	name:    "a job queue may count more attempts, and note their errors",
	program: programOf(buyWithQueue),
	steps:   alone("buy"), responses: got(success200),
	end:   data{stock(10), paidOrder, receipt, "jobs: id=value-1 state=done attempts=3 error=timeout"},
	warns: "jobs.attempts",
}, {
	name:    "a new text in a job queue needs a further attempt",
	program: programOf(buyWithQueue),
	steps:   alone("buy"), responses: got(success200),
	end:  data{stock(10), paidOrder, receipt, "jobs: id=value-1 state=done attempts=1 blocked=sanctions"},
	want: []found{{results.NoSerialOrder, plan.SawAccepted, "jobs.blocked"}}, ignore: []string{"jobs.blocked"},
}, {
	name:    "more attempts don't excuse a job that has failed",
	program: programOf(buyWithQueue),
	steps:   alone("buy"), responses: got(success200),
	end:  data{stock(10), paidOrder, receipt, "jobs: id=value-1 state=failed attempts=3"},
	want: []found{{results.PartialEffect, plan.SawAccepted, "jobs.attempts jobs.state"}},
}, {
	name:    "more attempts don't excuse a second mail",
	program: programOf(buyWithQueue),
	steps:   alone("buy"), responses: got(success200),
	end:  data{stock(10), paidOrder, receipt, receipt, "jobs: id=value-1 state=done attempts=2"},
	want: []found{{results.DuplicatedEffect, plan.SawAccepted, "+mail"}},
}, {
	name:    "attempts outside a job queue fail, and the report offers to ignore them",
	program: programOf(writing("buy", "orders: item=$ attempts=1")),
	steps:   alone("buy"), responses: got(success200), end: data{stock(10), "orders: item=value-1 attempts=2"},
	want: []found{{results.NoSerialOrder, plan.SawAccepted, "orders.attempts"}}, ignore: []string{"orders.attempts"},
}, {
	name:  "the report offers to ignore a table that has only got a further row",
	steps: alone("buy"), responses: got(success200), end: withRows(boughtOnce, "audit: event=retry"),
	want: []found{{results.NoSerialOrder, plan.SawAccepted, "+audit"}}, ignore: []string{"audit"},
}, {
	name:  "the report does not offer to ignore a further mail",
	steps: alone("buy"), responses: got(success200), end: withRows(boughtOnce, "mail: apology=yes"),
	want: []found{{results.NoSerialOrder, plan.SawAccepted, "+mail"}},
}, {
	name:    "the report does not offer to ignore all that a request writes",
	program: programOf(writing("note", "audit: about=$")),
	steps:   alone("note"), responses: got(success200),
	end:  data{stock(10), "audit: about=value-1", "audit: event=retry"},
	want: []found{{results.NoSerialOrder, plan.SawAccepted, "+audit"}},
}, {
	name:    "an ignored table may differ",
	program: programOf(buy).ignoring("audit"),
	steps:   alone("buy"), responses: got(success200), end: withRows(boughtOnce, "audit: event=retry"),
}, {
	name:    "a mail may be repeated if the test allows that",
	program: programOf(buy).ignoring("repeats of mail"),
	steps:   alone("buy"), responses: got(success200), end: withRows(boughtOnce, receipt),
}, {
	name:    "a lost mail fails although the test allows repeats",
	program: programOf(buy).ignoring("repeats of mail"),
	steps:   alone("buy"), responses: got(success200), end: lacksMail,
	want: []found{{results.PartialEffect, plan.SawAccepted, "-mail"}},
}, {
	name:    "a program may abandon an accepted request if the test names the sign of that",
	program: programOf(buy).ignoring("orders.status=cancelled"),
	steps:   alone("buy"), responses: got(success200), end: data{stock(10), cancelledOrder},
}, {
	name:  "a program must not abandon an accepted request otherwise",
	steps: alone("buy"), responses: got(success200), end: data{stock(10), cancelledOrder},
	want: []found{{results.PartialEffect, plan.SawAccepted, "-mail orders.status stock.count"}},
}, {
	name: "a row that is stuck in its first state is no sign of giving up",
	program: programOf(writing("buy", "orders: item=$ status=placed").also(func(s *shop, value string) {
		s.after(time.Second, func() { s.replace("orders: item="+value, "orders: item="+value+" status=paid") })
	})),
	steps: alone("buy"), responses: got(success200), end: data{stock(10), "orders: item=value-1 status=placed"},
	want: []found{{results.PartialEffect, plan.SawAccepted, "orders.status"}},
}, {
	name:    "a saga that forgets to put the goods back still fails",
	program: programOf(buy).ignoring("orders.status=cancelled"),
	steps:   alone("buy"), responses: got(success200), end: data{stock(8), cancelledOrder},
	want: []found{{results.PartialEffect, plan.SawAccepted, "-mail -orders"}},
}, {
	name:    "a request that is lost without that sign still fails",
	program: programOf(buy).ignoring("orders.status=cancelled"),
	steps:   alone("buy"), responses: got(success200), end: untouched,
	want: []found{{results.LostEffect, plan.SawAccepted, "-mail -orders stock.count"}},
}, {
	name:    "a table of heartbeats is not compared",
	program: programOf(buy).withHeartbeat(),
	steps:   alone("buy"), responses: got(success200),
	end: withRows(boughtOnce, "workers: id=second seen=2000-01-01T00:01:00Z"),
}, {
	name: "a table is compared if the GET requests renew it",
	program: adjusted(programOf(buy, getStock).withHeartbeat(), func(_ Script, r *Reference) {
		others := slices.DeleteFunc(slices.Clone(r.Changes[AfterMinutes]), func(d *state.Delta) bool {
			return d.Name == "workers"
		})
		renewed := data{"workers: id=first seen=2000-01-01T00:08:00Z"}
		r.Again = append(others, renewed.since(data{"workers: id=first seen=2000-01-01T00:00:00Z"})[1:]...)
	}),
	steps: alone("buy"), responses: got(success200), end: boughtOnce,
	want: []found{{results.NoSerialOrder, plan.SawAccepted, "-workers"}},
}, {
	name:    "a table of heartbeats is compared if a request changes it",
	program: programOf(buy.also(func(s *shop, value string) { s.add("workers: id=" + value) })).withHeartbeat(),
	steps:   alone("buy"), responses: got(success200),
	end:  withRows(boughtOnce, "workers: id=first seen=2000-01-01T00:00:00Z"),
	want: []found{{results.PartialEffect, plan.SawAccepted, "-workers workers.seen"}},
}, {
	name: "a value that follows the random bytes is masked",
	program: programOf(buy.also(func(s *shop, _ string) {
		s.add("draws: colour=" + s.draw("red", "green", "blue"))
	})),
	steps: alone("buy"), responses: got(success200), end: withRows(boughtOnce, "draws: colour=pink"),
}, {
	name: "a difference that is due to the seed alone is masked too",
	program: programOf(buy.also(func(s *shop, _ string) {
		s.add("draws: colour=" + s.draw("red", "red", "blue"))
	})),
	steps: alone("buy"), responses: got(success200), end: withRows(boughtOnce, "draws: colour=pink"),
}, {
	name: "a token that each reference replaces has to be replaced",
	program: program{
		boot: func(s *shop) { s.add("users: id=ann token=first") },
		routes: []route{post("reset", func(s *shop, value string) Response {
			s.replace("users: id=ann", "users: id=ann token="+s.draw("red", "green", "blue")+value)
			return success200
		})},
	},
	steps: alone("reset"), responses: got(success200), end: data{stock(10), "users: id=ann token=first"},
	want: []found{{results.LostEffect, plan.SawAccepted, "users.token"}},
}, {
	name: "the offer to ignore includes the GET requests that show the same bookkeeping",
	program: programOf(writing("buy", "orders: item=$ attempts=1"), get("GET /order", func(*shop) string {
		return "attempts=1"
	})),
	steps: alone("buy"), responses: got(success200), end: data{stock(10), "orders: item=value-1 attempts=2"},
	more:   func(h *History, _ data) { h.Results = data{"GET /order: attempts=2"}.since(nil).Only(state.Read) },
	want:   []found{{results.NoSerialOrder, plan.SawAccepted, "orders.attempts"}},
	ignore: []string{"GET /order.attempts", "orders.attempts"},
}}
