package serial

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

const cartPrefix = "carts: id=ann items="

// cart returns the row of a cart, which has a line for each of some items.
func cart(items ...string) string { return cartPrefix + listWith(items...) }

func listWith(items ...string) string {
	var lines []string
	for _, item := range items {
		lines = append(lines, `{"item":"`+item+`"}`)
	}
	return "[" + strings.Join(lines, ",") + "]"
}

// pick adds a line to the cart.
var pick = post("pick", func(s *shop, value string) Response {
	row := s.data[s.find(cartPrefix)]
	s.replace(cartPrefix, strings.TrimSuffix(row, "]")+","+listWith(value)[1:])
	return success200
})

func withCart(r route) program {
	return program{routes: []route{r}, boot: func(s *shop) { s.add(cart("bag")) }}
}

// showingCart is pick with the lines as its response.
var showingCart = pick.responding(func(s *shop) Response {
	return successWith(strings.TrimPrefix(s.data[s.find(cartPrefix)], cartPrefix))
})

func cartResponse(items ...string) Response { return successWith(listWith(items...)) }

// songID differs from run to run.
func songID(s *shop, name string) string { return name + s.draw("0f1e2d3", "4c5b6a7", "8e9d0c1") }

// charts is like playlist, but shows only the ids of its songs.
var charts = program{
	boot: func(s *shop) { s.add("songs: id=" + songID(s, "c") + " plays=1") },
	routes: []route{post("play", func(s *shop, _ string) Response {
		s.replace("songs: ", "songs: id="+songID(s, "c")+" plays=9")
		return success200
	}), get("GET /top", func(s *shop) string {
		ids := []any{songID(s, "a"), songID(s, "b"), songID(s, "c")}
		if s.has("songs: id=" + songID(s, "c") + " plays=9") {
			slices.Reverse(ids)
		}
		return fmt.Sprintf(`ids=[%q,%q,%q]`, ids...)
	})},
}

// playlist moves its last song to the top.
var playlist = programOf(writing("play", "songs: id=top name=c"), get("GET /songs", func(s *shop) string {
	if s.has("songs: ") {
		return `names=["c","a","b"]`
	}
	return `names=["a","b","c"]`
}))

// dispatch chooses one of two couriers for an order, and asks a function for the one of its tour.
func dispatch(courier func(s *shop, chosen string) string) program {
	return programOf(post("buy", func(s *shop, _ string) Response {
		chosen := s.draw("ann", "bob")
		s.add("orders: by="+chosen, "tours: by="+courier(s, chosen))
		return success200
	}))
}

var twoPicks = []plan.Step{{Request: "pick"}, {Request: "pick", Start: plan.Overtaking, OtherValue: true}}

var elementRows = []verdictRow{{
	name:    "an element that is added twice is a duplicate",
	program: withCart(pick), steps: alone("pick"), responses: got(success200),
	end:  data{stock(10), cart("bag", "value-1", "value-1")},
	want: []found{{results.DuplicatedEffect, plan.SawAccepted, "carts.items.item"}},
}, {
	name:    "an idempotent request must not add its element again, even without faults",
	program: withCart(pick.idempotent()), steps: two("pick", plan.Retry, "pick"), responses: got(error500, success200),
	end:  data{stock(10), cart("bag", "value-1", "value-1")},
	want: []found{{results.DuplicatedEffect, plan.SawError, "carts.items.item"}},
}, {
	name:    "an element that a race has overwritten is lost",
	program: withCart(pick), steps: twoPicks, responses: got(success200, success200),
	end:  data{stock(10), cart("bag", "value-1")},
	want: []found{{results.LostEffect, plan.SawAccepted, "carts.items.item"}},
}, {
	name:    "a race that loses an earlier element has no serial order",
	program: withCart(pick), steps: twoPicks, responses: got(success200, success200),
	end:  data{stock(10), cart("value-1", "value-2")},
	want: []found{{results.NoSerialOrder, plan.SawAccepted, "carts.items.item"}},
}, {
	name:    "a job may keep a list of its errors",
	program: programOf(buyWithQueue), steps: alone("buy"), responses: got(success200),
	end:   data{stock(10), paidOrder, receipt, `jobs: id=value-1 state=done attempts=2 errors=[{"text":"timeout"}]`},
	warns: "jobs.errors.text",
}, {
	name:    "the list of a job's errors may have counts and Unix times",
	program: programOf(buyWithQueue), steps: alone("buy"), responses: got(success200),
	end: data{stock(10), paidOrder, receipt,
		fmt.Sprintf(`jobs: id=value-1 state=done attempts=2 errors=[{"attempt":1,"at":%d}]`, epoch.Unix())},
	warns: "jobs.errors.attempt",
}, {
	name:    "a new list of amounts is no list of errors",
	program: programOf(buyWithQueue), steps: alone("buy"), responses: got(success200),
	end:    data{stock(10), paidOrder, receipt, `jobs: id=value-1 state=done attempts=2 refunds=[4900]`},
	want:   []found{{results.NoSerialOrder, plan.SawAccepted, "jobs.attempts jobs.refunds"}},
	ignore: []string{"jobs.attempts", "jobs.refunds"},
}, {
	name:    "a GET request that keeps the old order of a list is stale",
	program: playlist, steps: alone("play"), responses: got(success200),
	end:  data{stock(10), "songs: id=top name=c", `GET /songs: names=["a","b","c"]`},
	want: []found{{results.StaleRead, plan.SawAccepted, "GET /songs.names"}},
}, {
	name:    "a list of nothing but ids is stale in its old order too",
	program: charts, steps: alone("play"), responses: got(success200),
	end:  data{stock(10), "songs: id=c0f1e2d3 plays=9", `GET /top: ids=["a0f1e2d3","b0f1e2d3","c0f1e2d3"]`},
	want: []found{{results.StaleRead, plan.SawAccepted, "GET /top.ids"}},
}, {
	name:    "a list of nothing but ids passes in its new order",
	program: charts, steps: alone("play"), responses: got(success200),
	end: data{stock(10), "songs: id=c0f1e2d3 plays=9", `GET /top: ids=["c0f1e2d3","b0f1e2d3","a0f1e2d3"]`},
}, {
	name: "a cached ranking is stale although its scores are fresh",
	program: programOf(playlist.routes[0], get("GET /songs", func(s *shop) string {
		if s.has("songs: ") {
			return `top=[{"name":"b","plays":3},{"name":"a","plays":2}]`
		}
		return `top=[{"name":"a","plays":2},{"name":"b","plays":1}]`
	})),
	steps: alone("play"), responses: got(success200),
	end:  data{stock(10), "songs: id=top name=c", `GET /songs: top=[{"name":"a","plays":2},{"name":"b","plays":3}]`},
	want: []found{{results.StaleRead, plan.SawAccepted, "GET /songs.top.name GET /songs.top.plays"}},
}, {
	name: "a fair choice may be the same in all usual references",
	program: programOf(post("buy", func(s *shop, _ string) Response {
		s.add("users: id=ann variant=" + map[bool]string{false: "control", true: "treatment"}[s.script.Twin.Salt == 5])
		return success200
	})),
	steps: alone("buy"), responses: got(success200), end: data{stock(10), "users: id=ann variant=treatment"},
}, {
	name: "a choice that two rows share stays where all references copy it",
	program: programOf(post("buy", func(s *shop, _ string) Response {
		chosen := s.draw("ann", "bob", "cyd")
		s.add("orders: id=first by="+chosen, "orders: id=second by="+chosen, "tours: by="+chosen)
		return success200
	})),
	steps: alone("buy"), responses: got(success200),
	end:  data{stock(10), "orders: id=first by=ann", "orders: id=second by=ann", "tours: by=bob"},
	want: []found{{results.NoSerialOrder, plan.SawAccepted, "tours.by"}},
}, {
	name: "a job may name its worker once for each attempt",
	program: programOf(buyWithQueue.also(func(s *shop, value string) {
		job := "jobs: id=" + value
		s.after(time.Second, func() { s.replace(job, job+` state=done attempts=1 by=["worker"]`) })
	})),
	steps: alone("buy"), responses: got(success200), warns: "jobs.by",
	end: data{stock(10), paidOrder, receipt, `jobs: id=value-1 state=done attempts=2 by=["worker","worker"]`},
}, {
	name:    "a list may have an order that is neither the old nor the new one",
	program: playlist, steps: alone("play"), responses: got(success200),
	end: data{stock(10), "songs: id=top name=c", `GET /songs: names=["c","b","a"]`},
}, {
	name: "a list may keep its old order if that is the order of a map",
	program: programOf(playlist.routes[0], get("GET /songs", func(s *shop) string {
		if s.script.Twin.Schedule == 9 { // only the twins before an alarm show it
			return `names=["b","a","c"]`
		}
		return playlist.routes[1].view(s)
	})),
	steps: alone("play"), responses: got(success200),
	end: data{stock(10), "songs: id=top name=c", `GET /songs: names=["a","b","c"]`},
}, {
	name:    "a choice between two words stays where all references copy it",
	program: dispatch(func(_ *shop, chosen string) string { return chosen }),
	steps:   alone("buy"), responses: got(success200), end: data{stock(10), "orders: by=ann", "tours: by=bob"},
	want: []found{{results.NoSerialOrder, plan.SawAccepted, "tours.by"}},
}, {
	name: "two choices may agree by chance in the usual references",
	program: dispatch(func(s *shop, chosen string) string {
		if s.script.Twin.Salt == 8 {
			return "bob"
		}
		return chosen
	}),
	steps: alone("buy"), responses: got(success200), end: data{stock(10), "orders: by=ann", "tours: by=bob"},
}, {
	name: "a job may not repeat an element along with its attempt",
	program: programOf(buyWithQueue.also(func(s *shop, value string) {
		job := "jobs: id=" + value
		s.after(time.Second, func() { s.replace(job, job+" state=done attempts=1 paid=[49]") })
	})),
	steps: alone("buy"), responses: got(success200),
	end:  data{stock(10), paidOrder, receipt, "jobs: id=value-1 state=done attempts=2 paid=[49,49]"},
	want: []found{{results.DuplicatedEffect, plan.SawAccepted, "jobs.attempts jobs.paid"}},
}, {
	name: "a fault-free world can damage an object whose names are dates",
	program: program{
		routes: []route{post("book", func(s *shop, value string) Response {
			s.replace("rooms: ", `rooms: id=hall days={"2031-05-01":["`+value+`"]}`)
			return success200
		})},
		boot: func(s *shop) { s.add("rooms: id=hall days={}") },
	},
	steps: alone("book"), responses: got(success200), more: withoutFaults,
	end: data{stock(10), `rooms: id=hall days={"2031-05-01":["value-1"]}`},
}, {
	name: "the work of a nightly job that only one variation reaches is left to that job's scenario",
	program: programOf(buy.also(func(s *shop, value string) {
		untilMidnight := []time.Duration{day / 2, time.Hour, day / 3}[s.script.Variation]
		s.after(untilMidnight, func() { s.add("invoices: for=" + value) })
	})),
	steps: alone("buy"), responses: got(success200), more: withoutFaults, end: boughtOnce, warns: "invoices",
}, {
	name: "an element that a job changes in only some runs is no write of the request",
	program: program{routes: []route{buy}, boot: func(s *shop) {
		const late, done = `rooms: id=hall days=["done","open"]`, `rooms: id=hall days=["done","done"]`
		if s.script.Variation == 0 {
			s.add(done)
			return
		}
		s.add(late)
		s.after(time.Second, func() { s.replace(late, done) })
	}},
	steps: alone("buy"), responses: got(success200), more: withoutFaults,
	end: withRows(boughtOnce, `rooms: id=hall days=["done","done"]`),
}, {
	name:    "a response may have the element of a concurrent request",
	program: withCart(showingCart), steps: twoPicks,
	responses: slices.Repeat(got(cartResponse("bag", "value-1", "value-2")), 2),
	end:       data{stock(10), cart("bag", "value-1", "value-2")},
	want:      []found{{results.OverlappingResponses, plan.SawAccepted, "response to pick.item"}},
}}
