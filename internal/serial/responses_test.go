package serial

import (
	"fmt"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

var (
	// register responds with its own name, and with the number of patients.
	register = post("register", func(s *shop, value string) Response {
		s.add("patients: name=" + value)
		return patient(value, len(s.data)-1)
	})
	twoPatients = data{stock(10), "patients: name=value-1", "patients: name=value-2"}

	// receive stores each event once, and tells a repeat so.
	receive = post("receive", func(s *shop, value string) Response {
		if s.has("events: id=" + value) {
			return toldDuplicate
		}
		s.add("events: id=" + value)
		return successWith(`{"status": "ok"}`)
	})
	toldDuplicate = successWith(`{"status": "duplicate"}`)
	toldFailed    = successWith(`{"status": "failed"}`)
	toldLater     = Response{Outcome: Accepted, Status: 202, Text: "202", Body: `{"status": "queued"}`}
)

func patient(name string, total int) Response {
	return successWith(fmt.Sprintf(`{"name": %q, "total": %d}`, name, total))
}

func tagged(id int) Response { return successWith(fmt.Sprintf(`{"url": "/tags/%d"}`, id)) }

// marking returns a route that gives a state to the stock of mugs, and responds with that state.
func marking(name, state string) route {
	return post(name, func(s *shop, _ string) Response {
		s.replace(stockPrefix, stock(10)+" state="+state)
		return successWith(`{"state": "` + state + `"}`)
	})
}

// claimWithFee has one effect and one response, however often it is sent.
var claimWithFee = post("claim", func(s *shop, value string) Response {
	claim.handle(s, value)
	return successWith(`{"fee": 49}`)
}).idempotent()

func twoValuesAtOnce(request string) []plan.Step {
	return []plan.Step{{Request: request}, {Request: request, Start: plan.Together, OtherValue: true}}
}

// responseRows say whose response is whose, and what it promises.
var responseRows = []verdictRow{{
	name:    "the status 202 promises the effect, whatever its body",
	program: programOf(receive), steps: alone("receive"), responses: got(toldLater), end: data{stock(10)},
	want: []found{{results.LostEffect, plan.SawAccepted, "-events"}},
}, {
	name:    "the status 202 does not promise the usual body",
	program: programOf(receive), steps: alone("receive"), responses: got(toldLater),
	end: data{stock(10), "events: id=value-1"},
}, {
	name:    "a response may count the other client's row",
	program: programOf(register), steps: twoValuesAtOnce("register"), end: twoPatients,
	responses: got(patient("value-1", 2), patient("value-2", 2)),
	want:      []found{{results.OverlappingResponses, plan.SawAccepted, "response to register.total"}},
}, {
	name: "a response must not name the other client's row, even if all runs have the same keys",
	program: programOf(post("tag", func(s *shop, value string) Response {
		id := 1
		for s.has(fmt.Sprint("tags: id=tags-", id)) {
			id++
		}
		s.add(fmt.Sprint("tags: id=tags-", id, " name=", value))
		return tagged(id)
	})),
	steps:     twoValuesAtOnce("tag"),
	end:       data{stock(10), "tags: id=tags-1 name=value-1", "tags: id=tags-2 name=value-2"},
	responses: got(tagged(2), tagged(2)),
	want:      []found{{results.NoSerialOrder, plan.SawAccepted, "response to tag.url"}},
}, {
	name:    "a concurrent commit explains no field that is the same in all serial orders",
	program: programOf(register.responding(func(*shop) Response { return successWith(`{"fee": 49}`) })),
	steps:   twoValuesAtOnce("register"), end: twoPatients,
	responses: got(successWith(`{"fee": 98}`), successWith(`{"fee": 0}`)),
	want:      []found{{results.NoSerialOrder, plan.SawAccepted, "response to register.fee"}},
}, {
	name:    "the response to a repeat may differ from the first",
	program: programOf(claimWithFee), steps: two("claim", plan.Together, "claim"), end: claimed,
	responses: got(successWith(`{"fee": 49}`), successWith(`{"fee": 7}`)),
	want:      []found{{results.OverlappingResponses, plan.SawAccepted, "response to claim.fee"}},
}, {
	name:    "the response to a repeat must not have a zero in the place of an amount",
	program: programOf(claimWithFee), steps: two("claim", plan.Together, "claim"), end: claimed,
	responses: got(successWith(`{"fee": 49}`), successWith(`{"fee": 0}`)),
	want:      []found{{results.NoSerialOrder, plan.SawAccepted, "response to claim.fee"}},
}, {
	name:    "a response must not have the other client's record",
	program: programOf(register), steps: twoValuesAtOnce("register"), end: twoPatients,
	responses: got(patient("value-2", 1), patient("value-2", 2)),
	want:      []found{{results.NoSerialOrder, plan.SawAccepted, "response to register.name"}},
}, {
	name:    "two clients must not get each other's responses",
	program: programOf(register), steps: twoValuesAtOnce("register"), end: twoPatients,
	responses: got(patient("value-2", 1), patient("value-1", 2)),
	want:      []found{{results.NoSerialOrder, plan.SawAccepted, "response to register.name"}},
}, {
	name:    "a response may show what the other client has written to the same row",
	program: programOf(marking("open", "opened"), marking("close", "closed")),
	steps:   two("open", plan.Together, "close"), end: data{stock(10) + " state=closed"},
	responses: got(successWith(`{"state": "closed"}`), successWith(`{"state": "closed"}`)),
	want:      []found{{results.OverlappingResponses, plan.SawAccepted, "response to open.state"}},
	warns:     "open",
}, {
	name:    "a retry that is told that it is a duplicate promises the effect",
	program: programOf(receive), steps: two("receive", plan.Retry, "receive"), end: untouched,
	responses: got(error500, toldDuplicate),
	want:      []found{{results.LostEffect, plan.SawAccepted, "-events"}}, warns: "unlike",
}, {
	name:    "such a retry passes if the effect is there",
	program: programOf(receive), steps: two("receive", plan.Retry, "receive"),
	end:       withRows(untouched, "events: id=value-1"),
	responses: got(error500, toldDuplicate), warns: "unlike",
}, {
	name:    "a request that is told so in a race with itself promises the effect too",
	program: programOf(receive), steps: two("receive", plan.Together, "receive"), end: untouched,
	responses: got(toldDuplicate, error500),
	want:      []found{{results.LostEffect, plan.SawAccepted, "-events"}}, warns: "unlike",
}, {
	name:    "another error with the status 200 promises nothing",
	program: programOf(receive), steps: two("receive", plan.Retry, "receive"), end: untouched,
	responses: got(error500, toldFailed), warns: "unlike",
}, {
	name:    "the response to a repeat promises nothing if the first request gets it",
	program: programOf(receive), steps: two("receive", plan.Retry, "receive"), end: untouched,
	responses: got(toldDuplicate, error500), warns: "unlike",
}, {
	name:    "nor does it if both requests get it",
	program: programOf(receive), steps: two("receive", plan.Retry, "receive"), end: untouched,
	responses: got(toldDuplicate, toldDuplicate), warns: "unlike",
}, {
	name:  "a deadlock must not reach a client",
	steps: twoValuesAtOnce("buy"), responses: got(success200, error500), end: boughtOnce, more: deadlocked,
	want: []found{{results.NoSerialOrder, plan.SawError, "response to buy.(outcome)"}},
}, {
	name:  "another error in a race promises nothing",
	steps: twoValuesAtOnce("buy"), responses: got(success200, error500), end: boughtOnce,
}, {
	name:    "a deadlock is not to blame for an error that a serial order has too",
	program: programOf(onlyOnce), steps: twoValuesAtOnce("open"), responses: got(success200, error500),
	end: withRows(untouched, "shops: state=open"), more: deadlocked, warns: "open",
}}

func deadlocked(h *History, _ data) { h.Deadlocked = "db" }

var onlyOnce = post("open", func(s *shop, _ string) Response {
	if s.has("shops: ") {
		return error500
	}
	s.add("shops: state=open")
	return success200
})
