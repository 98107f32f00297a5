package serial

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/state"
)

func withoutFaults(h *History, _ data) { h.Faults, h.Work = 0, nil }

// storing returns a program whose purchase also stores a total.
func storing(total func(Script) string) program {
	return programOf(buy.also(func(s *shop, value string) { s.add("invoices: for=" + value + " total=" + total(s.script)) }))
}

// bySchedule returns the total of a race. Each variation and each exact schedule has its own.
func bySchedule(s Script) string { return fmt.Sprint(63 - s.Variation - s.Twin.Schedule) }

// inExactTime returns a value that depends on the delays of a variation, and is fixed if work takes no time.
func inExactTime(fixed string, delayed ...string) func(Script) string {
	return func(s Script) string {
		if s.Twin.Schedule > 0 {
			return fixed
		}
		return delayed[s.Variation]
	}
}

func invoiced(total string) data { return withRows(boughtOnce, "invoices: for=value-1 total="+total) }

// writingTo returns a program whose runs with some property call a server that can't be read.
func writingTo(p program, calls func(Script) bool) program {
	return adjusted(p, func(script Script, r *Reference) {
		all := slices.Concat(r.Changes[:]...)
		for _, stop := range r.Explored {
			all = append(all, stop.Changes...)
		}
		for _, d := range all {
			if d.Origin == state.Stored {
				d.Server = "db"
			}
		}
		if calls(script) {
			r.Unseen = []UnseenWrite{{Store: "search", Site: "index"}}
		}
	})
}

// withServers returns a program that writes to a database, a search index and a file. State shows some of them.
func withServers(shown ...string) program {
	return adjusted(programOf(buy), func(script Script, r *Reference) {
		if hasRequest(script) {
			r.Unseen = []UnseenWrite{{Store: "db"}, {Store: "search"}, {Store: "the files of api", IsFile: true}}
		}
		if script.Ending == Tracing {
			r.Shown = shown
		}
	})
}

const lineWithValueFirst = `lines: id=shop items=["value-1","first"]`

// queueing returns a program whose purchase joins the end of a list, unless its run has some property.
func queueing(jumps func(Script) bool) program {
	p := programOf(buy.also(func(s *shop, value string) {
		line := `lines: id=shop items=["first","` + value + `"]`
		if jumps(s.script) {
			line = lineWithValueFirst
		}
		s.replace("lines: ", line)
	}))
	p.boot = func(s *shop) { s.add(`lines: id=shop items=["first"]`) }
	return p
}

func hasRequest(s Script) bool { return inputsOf(s.Steps) != nil }

func inServer(h *History, start data) {
	withoutFaults(h, start)
	for _, r := range h.Readings {
		for _, d := range r.Changes.Only(state.Stored) {
			d.Server = "db"
		}
	}
}

// ticking returns a program that adds a row to a log all the time, and so has more of them in later variations.
func ticking(routes ...route) program {
	return program{routes: routes, boot: func(s *shop) {
		s.after(time.Minute, func() { s.add(slices.Repeat([]string{"log: event=tick"}, 1+s.script.Variation)...) })
	}}
}

// accruing returns a program that raises a balance by itself, by more in later variations.
func accruing(routes ...route) program {
	return program{routes: routes, boot: func(s *shop) {
		s.add("accounts: id=ann balance=1")
		s.after(time.Minute, func() {
			balance := s.data[s.find("accounts: ")]
			s.replace(balance, balance+fmt.Sprint(s.script.Variation))
		})
	}}
}

var (
	deposit7 = post("deposit", func(s *shop, value string) Response {
		s.replace("accounts: id=ann", "accounts: id=ann balance=7")
		s.add("receipts: for=" + value)
		return success200
	})
	// closeShop works once, and leaves a mail to a worker.
	closeShop = post("close", func(s *shop, _ string) Response {
		if !s.has("shops: ") {
			s.add("shops: state=closed")
			s.after(time.Second, func() { s.add("mail: about=closing") })
		}
		return success200
	})
)

func unchecked(differences string) []found { return []found{{results.UncheckedWrite, "", differences}} }

var totalHasRaced = []found{{results.NoSerialOrder, plan.SawAccepted, "invoices.total"}}

// blindRows are about what the references themselves show.
var blindRows = []verdictRow{{
	name:  "a test that notices each damage has no unchecked write",
	steps: alone("buy"), responses: got(success200), end: boughtOnce, more: withoutFaults,
}, {
	name:    "a value that changes with the schedule alone is a race",
	program: storing(bySchedule),
	steps:   alone("buy"), responses: got(success200), end: invoiced("63"), more: withoutFaults, want: totalHasRaced,
}, {
	name:    "a race is no id, however many digits it has",
	program: storing(func(s Script) string { return bySchedule(s) + "00000000000000000" }),
	steps:   alone("buy"), responses: got(success200), end: invoiced("6300000000000000000"), more: withoutFaults,
	want: totalHasRaced,
}, {
	name:    "a race is reported only by the world without faults",
	program: storing(bySchedule),
	steps:   alone("buy"), responses: got(success200), end: invoiced("63"),
}, {
	name:    "a race may be ignored",
	program: storing(bySchedule).ignoring("invoices.total"),
	steps:   alone("buy"), responses: got(success200), end: invoiced("63"), more: withoutFaults,
}, {
	name: "a race that decides the number of rows is one too",
	program: programOf(buy.also(func(s *shop, value string) {
		if (s.script.Variation+s.script.Twin.Schedule)%2 == 1 {
			s.add("mail: about=" + value)
		}
	})),
	steps: alone("buy"), responses: got(success200), end: boughtOnce, more: withoutFaults,
	want: []found{{results.NoSerialOrder, plan.SawAccepted, "+mail"}}, warns: "mail",
}, {
	name: "a race that only two requests have is found in their world",
	program: programOf(writing("buy", "orders: item=$").also(func(s *shop, value string) {
		if value == "value-2" {
			s.add("invoices: total=" + bySchedule(s.script))
		}
	})),
	steps: twoValuesAtOnce("buy"), responses: got(success200, success200),
	end: data{stock(10), "orders: item=value-1", "orders: item=value-2", "invoices: total=5"}, want: totalHasRaced,
}, {
	name:    "a value that follows the random bytes needs no entry",
	program: storing(func(s Script) string { return fmt.Sprint(s.Variation + s.Twin.Salt + s.Twin.Schedule) }),
	steps:   alone("buy"), responses: got(success200), end: invoiced("9"), more: withoutFaults,
}, {
	name:    "a random value is no race because its first twin happens to draw it again",
	program: storing(func(s Script) string { return fmt.Sprint(s.Variation + s.Twin.Salt/3 + s.Twin.Schedule) }),
	steps:   alone("buy"), responses: got(success200), end: invoiced("9"), more: withoutFaults,
}, {
	name:    "a sum of random amounts is unchecked",
	program: winning(func(balance, prize int) int { return balance + prize }),
	steps:   alone("buy"), responses: got(success200), more: withoutFaults,
	end: withRows(boughtOnce, "wallets: id=ann balance=9"), want: unchecked("wallets.balance"),
}, {
	name:    "a random number that replaces another needs no entry",
	program: winning(func(_, prize int) int { return prize }),
	steps:   alone("buy"), responses: got(success200), more: withoutFaults,
	end: withRows(boughtOnce, "wallets: id=ann balance=9"),
}, {
	name:    "a value that follows the clock needs no entry",
	program: storing(func(s Script) string { return []string{"friday", "saturday", "sunday"}[(s.Variation+s.Twin.Shift)%3] }),
	steps:   alone("buy"), responses: got(success200), end: invoiced("monday"), more: withoutFaults,
}, {
	name:    "a duration that is zero if work takes no time needs no entry",
	program: storing(inExactTime("0", "0", "2", "1")),
	steps:   alone("buy"), responses: got(success200), end: invoiced("9"), more: withoutFaults,
}, {
	name: "a duration that includes a sleep needs no entry, if slow calls make it longer",
	program: storing(func(s Script) string {
		if s.Twin.Slow {
			return "120"
		}
		return inExactTime("100", "103", "102", "104")(s)
	}),
	steps: alone("buy"), responses: got(success200), end: invoiced("9"), more: withoutFaults,
}, {
	name:    "any other value that depends on delays is an unchecked write",
	program: storing(inExactTime("63", "15", "31", "47")),
	steps:   alone("buy"), responses: got(success200), end: invoiced("9"), more: withoutFaults,
	want: unchecked("invoices.total"),
}, {
	name: "a response that depends on delays is no write",
	program: programOf(buy.responding(func(s *shop) Response {
		return successWith(`{"waiting": ` + inExactTime("1", "1", "2", "1")(s.script) + `}`)
	})),
	steps: alone("buy"), responses: got(successWith(`{"waiting": 3}`)), end: boughtOnce, more: withoutFaults,
}, {
	name:    "what the program writes by itself needs no entry",
	program: accruing(buy),
	steps:   alone("buy"), responses: got(success200), more: withoutFaults,
	end: withRows(boughtOnce, "accounts: id=ann balance=10"),
}, {
	name:    "a write to a value that the program also changes by itself is unchecked",
	program: accruing(deposit7),
	steps:   alone("deposit"), responses: got(success200), more: withoutFaults,
	end: data{stock(10), "accounts: id=ann balance=70", "receipts: for=value-1"}, want: unchecked("accounts.balance"),
}, {
	name:    "a row among routine ones is checked if it is of its own kind",
	program: ticking(writing("buy", "orders: item=$", "log: event=order")),
	steps:   alone("buy"), responses: got(success200), more: withoutFaults,
	end: data{stock(10), "orders: item=value-1", "log: event=order"}, warns: "log",
}, {
	name: "a row that passes for a routine one is unchecked",
	program: ticking(writing("buy", "orders: item=$").also(func(s *shop, _ string) {
		s.add(slices.Repeat([]string{"log: event=order"}, 1+s.script.Variation)...)
	})),
	steps: alone("buy"), responses: got(success200), more: withoutFaults,
	end: data{stock(10), "orders: item=value-1"}, want: unchecked("-log"), warns: "log",
}, {
	name:    "a write to a server that can't be read is unchecked",
	program: writingTo(programOf(buy), hasRequest),
	steps:   alone("buy"), responses: got(success200), end: boughtOnce, more: inServer, want: unchecked("-search"),
}, {
	name:    "a GET request for other data does not cover that server",
	program: writingTo(programOf(buy, getStock), hasRequest),
	steps:   alone("buy"), responses: got(success200), end: withRows(boughtOnce, "GET /stock: left=8"), more: inServer,
	want: unchecked("-search"),
}, {
	name:    "a test may ignore that server",
	program: writingTo(programOf(buy), hasRequest).ignoring("search"),
	steps:   alone("buy"), responses: got(success200), end: boughtOnce, more: inServer,
}, {
	name:    "a call that the program makes anyway is no write of the request",
	program: writingTo(programOf(buy), func(Script) bool { return true }),
	steps:   alone("buy"), responses: got(success200), end: boughtOnce, more: inServer,
}, {
	name:    "a call that only one variation makes is no write of the request",
	program: writingTo(programOf(buy), func(s Script) bool { return hasRequest(s) && s.Variation == 0 }),
	steps:   alone("buy"), responses: got(success200), end: boughtOnce, more: inServer,
}, {
	name:    "a server that State shows needs no entry",
	program: withServers("db", "search"),
	steps:   alone("buy"), responses: got(success200), end: boughtOnce, more: withoutFaults,
}, {
	name:    "a server that State omits is unchecked",
	program: withServers("db"),
	steps:   alone("buy"), responses: got(success200), end: boughtOnce, more: withoutFaults, want: unchecked("-search"),
}, {
	name:    "a list has to keep the order that all twins have",
	program: queueing(func(Script) bool { return false }),
	steps:   alone("buy"), responses: got(success200), end: withRows(boughtOnce, lineWithValueFirst),
	want: []found{{results.PartialEffect, plan.SawAccepted, "lines.items"}},
}, {
	name:    "a list may have any order if a few twins have another one",
	program: queueing(func(s Script) bool { return s.Twin.Schedule == 20 }),
	steps:   alone("buy"), responses: got(success200), end: withRows(boughtOnce, lineWithValueFirst),
}, {
	name:    "a write without any effect that is compared is unchecked",
	program: programOf(writing("ping"), buy),
	steps:   alone("ping"), responses: got(success200), end: untouched, more: withoutFaults, want: unchecked(noEffect),
}, {
	name:    "a write whose effects are all ignored needs no entry",
	program: programOf(writing("note", "audit: about=$"), buy).ignoring("audit"),
	steps:   alone("note"), responses: got(success200), end: untouched, more: withoutFaults,
}, {
	name:    "a login that other requests need may have no effect",
	program: programOf(writing("login"), buy.needing(0)),
	steps:   alone("login"), responses: got(success200), end: untouched, more: withoutFaults,
}, {
	name:    "a worker that no final request reaches is unchecked",
	program: programOf(closeShop),
	steps:   alone("close"), responses: got(success200), more: withoutFaults,
	end: data{stock(10), "shops: state=closed", "mail: about=closing"}, want: unchecked(noRecoveryCheck),
}, {
	name:    "a request without work in the background needs no final one that works",
	program: programOf(setting("clear", 0)),
	steps:   alone("clear"), responses: got(success200), end: data{stock(0)}, more: withoutFaults,
}, {
	name:  "a world whose client can't log in again has checked too little",
	steps: alone("buy"), responses: got(success200), end: boughtOnce,
	more: func(h *History, _ data) { h.LostLogin = true }, want: unchecked(noLogin),
}, {
	name:    "a table that a GET request fills is a cache",
	program: caching(buy),
	steps:   alone("buy"), responses: got(success200), more: withoutFaults,
	end: withRows(boughtOnce, "cache: id=stock left=3"),
}, {
	name:    "other data in the table of a cache is unchecked",
	program: caching(buy.also(func(s *shop, _ string) { s.add("cache: id=points left=5") })),
	steps:   alone("buy"), responses: got(success200), end: boughtOnce, more: withoutFaults, want: unchecked("-cache"),
}, {
	name:    "attempts grow by no more than the calls of the world",
	program: programOf(buyWithQueue),
	steps:   alone("buy"), responses: got(success200),
	end:  data{stock(10), paidOrder, receipt, "jobs: id=value-1 state=done attempts=8"},
	want: []found{{results.NoSerialOrder, plan.SawAccepted, "jobs.attempts"}}, ignore: []string{"jobs.attempts"},
}, {
	name:    "each fault and each call may be an attempt",
	program: programOf(buyWithQueue),
	steps:   alone("buy"), responses: got(success200),
	end: data{stock(10), paidOrder, receipt, "jobs: id=value-1 state=done attempts=7"}, warns: "jobs.attempts",
}, {
	name:    "calls after a count was read explain none of it",
	program: programOf(buyWithQueue),
	steps:   alone("buy"), responses: got(success200),
	end:  data{stock(10), paidOrder, receipt, "jobs: id=value-1 state=done attempts=7"},
	more: func(h *History, _ data) { h.Work = []Work{{epoch, 2}, {epoch.Add(time.Hour), 900}} },
	want: []found{{results.NoSerialOrder, plan.SawAccepted, "jobs.attempts"}}, ignore: []string{"jobs.attempts"},
}}

// winning returns a program whose purchase combines a balance with a random prize.
func winning(combine func(balance, prize int) int) program {
	const wallet = "wallets: id=ann balance="
	p := programOf(buy.also(func(s *shop, _ string) {
		balance, _ := strconv.Atoi(strings.TrimPrefix(s.data[s.find(wallet)], wallet))
		s.replace(wallet, fmt.Sprint(wallet, combine(balance, 1+s.script.Variation+s.script.Twin.Salt)))
	}))
	p.boot = func(s *shop) { s.add(wallet + "0") }
	return p
}

func (r route) needing(actions ...int) route { r.Needs = actions; return r }

// caching returns a program whose GET request keeps the stock in a cache.
func caching(r route) program {
	return adjusted(programOf(r), func(_ Script, r *Reference) {
		r.Cached = slices.DeleteFunc(data{"cache: id=stock left=8"}.since(nil), func(d *state.Delta) bool {
			return d.Changes == nil
		})
	})
}
