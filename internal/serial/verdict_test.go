package serial

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// A verdictRow has what a world has recorded, and the verdict on it.
type verdictRow struct {
	name      string
	program   program // the default only has buy
	steps     []plan.Step
	responses []Response
	// first is the data after the time for recovery, if it differs from end, the data of the two later readings.
	first, end data
	// more adds to the history, given the data at its start.
	more func(h *History, start data)

	want []found
	// warns has a name that some warning has to mention. If it is empty, there must be no warning.
	warns string
	// ignore has the entries that the report offers.
	ignore               []string
	repaired, unfinished bool
}

// found is an anomaly without its requests. A difference is a column, or a table with + for an extra row or - for a
// missing one.
type found struct {
	kind        string
	client      plan.ClientView
	differences string
}

func foundIn(v Verdict) (all []found) {
	signs := map[plan.How]string{plan.Extra: "+", plan.Missing: "-"}
	for _, f := range v.Findings {
		for _, a := range f.Anomalies {
			var words []string
			for _, d := range a.Differences {
				words = append(words, signs[d.How]+d.Where)
			}
			all = append(all, found{a.Kind, a.Client, strings.Join(words, " ")})
		}
	}
	return all
}

func (row verdictRow) history(t *testing.T) (*Spec, History) {
	p := row.program
	if p.routes == nil {
		p.routes = []route{buy}
	}
	s := p.spec()
	h := record(t, s, row.steps, row.responses...)
	h.Faults, h.Work = 1, []Work{{Until: epoch.Add(day), Calls: 5}}
	start := p.begin(Script{Setup: h.Scenario.Setup, Settle: h.Scenario.Settle}).data
	for i, stage := range []Stage{AfterMinutes, AfterMinutes, AfterHours} {
		rows := row.end
		if i == 0 && row.first != nil {
			rows = row.first
		}
		at := epoch.Add(time.Duration(i+1) * time.Minute)
		h.Readings = append(h.Readings, Reading{Stage: stage, At: at, Changes: rows.since(start)})
	}
	if row.more != nil {
		row.more(&h, start)
	}
	return s, h
}

func (row verdictRow) judge(t *testing.T) Verdict {
	s, h := row.history(t)
	return complete(s.Judge(h))
}

var verdictRows = slices.Concat(
	kindRows, raceRows, responseRows, harmlessRows, lateRows, blindRows, elementRows, tokenRows)

func TestJudge(t *testing.T) {
	for _, row := range verdictRows {
		t.Run(row.name, func(t *testing.T) {
			v := row.judge(t)
			if got := foundIn(v); !slices.Equal(got, row.want) {
				t.Errorf("it finds %q; want %q", got, row.want)
			}
			mentions := func(warning string) bool { return strings.Contains(warning, row.warns) }
			if slices.ContainsFunc(v.Warnings, mentions) != (row.warns != "") {
				t.Errorf("the warnings are %q; want them to be about %q", v.Warnings, row.warns)
			}
			var ignore []string
			for _, f := range v.Findings {
				ignore = append(ignore, f.Ignore...)
			}
			if !slices.Equal(ignore, row.ignore) {
				t.Errorf("it offers to ignore %q; want %q", ignore, row.ignore)
			}
			if repaired := !v.Repaired.IsZero(); repaired != row.repaired {
				t.Errorf("repaired is %t; want %t", repaired, row.repaired)
			}
			if unfinished := v.Unfinished != nil; unfinished != row.unfinished {
				t.Errorf("it asks for a retry: %t; want %t", unfinished, row.unfinished)
			}
		})
	}
}

var (
	untouched  = data{stock(10)}
	boughtOnce = data{stock(8), paidOrder, receipt}
	lacksMail  = data{stock(8), paidOrder}
)

func got(responses ...Response) []Response { return responses }

func retried(response Response, after data) func(*History, data) {
	return func(h *History, start data) {
		h.Retry = &Retry{Call: Call{Input: h.Calls[0].Input, Response: response}, Changes: after.since(start)}
	}
}

func withRows(d data, more ...string) data { return slices.Concat(d, more) }

// kindRows have a single request, perhaps with its retry.
var kindRows = []verdictRow{{
	name:  "an accepted request with its whole effect passes",
	steps: alone("buy"), responses: got(success200), end: boughtOnce,
}, {
	name:  "a request with an unknown outcome may have its whole effect",
	steps: alone("buy"), responses: got(error500), end: boughtOnce,
}, {
	name:  "a request with an unknown outcome may have no effect",
	steps: alone("buy"), responses: got(error500), end: untouched,
}, {
	name:  "an accepted request without an effect is lost",
	steps: alone("buy"), responses: got(success200), end: untouched,
	want: []found{{results.LostEffect, plan.SawAccepted, "-mail -orders stock.count"}},
}, {
	name:  "a refused request must not have its effect",
	steps: alone("buy"), responses: got(refusal422), end: boughtOnce,
	want: []found{{results.RefusedButApplied, plan.SawRefused, "+mail +orders stock.count"}},
}, {
	name:  "a refused request must not have a part of its effect",
	steps: alone("buy"), responses: got(refusal422), end: lacksMail,
	want: []found{{results.RefusedButApplied, plan.SawRefused, "+orders stock.count"}},
}, {
	name:  "an accepted request that lacks one write is half done",
	steps: alone("buy"), responses: got(success200), end: lacksMail,
	want: []found{{results.PartialEffect, plan.SawAccepted, "-mail"}},
}, {
	name:  "a mail that is sent twice is a duplicate",
	steps: alone("buy"), responses: got(success200), end: withRows(boughtOnce, receipt),
	want: []found{{results.DuplicatedEffect, plan.SawAccepted, "+mail"}},
}, {
	name:  "an amount that is taken twice is a duplicate",
	steps: alone("buy"), responses: got(success200), end: data{stock(6), paidOrder, receipt},
	want: []found{{results.DuplicatedEffect, plan.SawAccepted, "stock.count"}},
}, {
	name:  "a duplicate does not hide a missing write",
	steps: alone("buy"), responses: got(success200), end: data{stock(8), receipt, receipt},
	want: []found{
		{results.DuplicatedEffect, plan.SawAccepted, "+mail"}, {results.PartialEffect, plan.SawAccepted, "-orders"},
	},
}, {
	name:  "a failed request is compared with its whole effect, however early it was interrupted",
	steps: alone("buy"), responses: got(error500), end: data{stock(10), receipt},
	want: []found{{results.PartialEffect, plan.SawError, "-orders stock.count"}}, unfinished: true,
}, {
	name:  "a half-done request is only unfinished if its retry completes it",
	steps: alone("buy"), responses: got(error500), end: lacksMail, more: retried(success200, boughtOnce),
	want: []found{{results.UnfinishedRequest, plan.SawError, "-mail"}},
}, {
	name:  "a retry that repeats a write has not completed the request",
	steps: alone("buy"), responses: got(error500), end: lacksMail,
	more: retried(success200, data{stock(6), paidOrder, paidOrder, receipt}),
	want: []found{{results.PartialEffect, plan.SawError, "-mail"}},
}, {
	name:  "a retry that is refused has not completed the request",
	steps: alone("buy"), responses: got(error500), end: lacksMail, more: retried(refusal422, boughtOnce),
	want: []found{{results.PartialEffect, plan.SawError, "-mail"}},
}, {
	name:  "a retry may have a second effect if it has one without faults, and the test says so",
	steps: two("buy", plan.Retry, "buy"), responses: got(error500, success200),
	end:   data{stock(6), paidOrder, paidOrder, receipt, receipt},
	warns: "Idempotent",
}, {
	name:    "the retry of an idempotent request must have no second effect, even if it has one without faults",
	program: programOf(buy.idempotent()),
	steps:   two("buy", plan.Retry, "buy"), responses: got(error500, success200),
	end:  data{stock(6), paidOrder, paidOrder, receipt, receipt},
	want: []found{{results.DuplicatedEffect, plan.SawError, "+mail +orders stock.count"}},
}, {
	name:  "a write that is missing although the retry was accepted breaks the promise of that retry",
	steps: two("buy", plan.Retry, "buy"), responses: got(error500, success200), end: lacksMail,
	want: []found{{results.PartialEffect, plan.SawAccepted, "-mail"}}, warns: "Idempotent",
}, {
	name:    "a write that is not accepted even without faults fails the test",
	program: programOf(broken),
	steps:   alone("broken"), responses: got(error500), end: untouched,
	want: []found{{kind: results.FailingRequest}},
}, {
	name:    "a response that is unlike the successes promises nothing",
	program: programOf(buy.responding(func(*shop) Response { return successWith(`{"data": "yes"}`) })),
	steps:   alone("buy"), responses: got(successWith(`{"errors": "no"}`)), end: untouched,
	warns: "buy",
}, {
	name:    "a GET request that stays wrong beside the right data is stale",
	program: programOf(buy, getStock),
	steps:   alone("buy"), responses: got(success200), end: withRows(boughtOnce, "GET /stock: left=10"),
	want: []found{{results.StaleRead, plan.SawAccepted, "GET /stock.left"}},
}, {
	name:    "a GET request that keeps failing has not recovered",
	program: programOf(buy, getStock),
	steps:   alone("buy"), responses: got(success200), end: withRows(boughtOnce, "GET /stock: (status)=503"),
	want: []found{{kind: results.NoRecovery}},
}, {
	name:    "the page after a redirect is not compared",
	program: programOf(buy.responding(func(s *shop) Response { return redirect("/orders", page(s.inStock())) })),
	steps:   alone("buy"), responses: got(redirect("/orders", page(3))), end: boughtOnce,
}, {
	name:    "the body of a response that is no redirect is compared",
	program: programOf(buyShowingStock),
	steps:   alone("buy"), responses: got(successWith(page(3))), end: boughtOnce,
	want: []found{{results.NoSerialOrder, plan.SawAccepted, "response to buy.left"}},
}, {
	name:    "a request may change nothing the second time",
	program: programOf(setting("clear", 0)),
	steps:   alone("clear"), responses: got(success200), end: data{stock(0)},
}, {
	name:    "another write then follows the final request",
	program: programOf(setting("clear", 0), restock),
	steps:   alone("clear"), responses: got(success200), end: data{stock(0)},
}}

func page(left int) string { return fmt.Sprintf(`{"left": %d}`, left) }

func redirect(to, body string) Response {
	r := successWith(body)
	r.Redirect.To = to
	return r
}

var (
	buyShowingStock = buy.responding(func(s *shop) Response { return successWith(page(s.inStock())) })
	boughtTwice     = data{stock(6), paidOrder, paidOrder, receipt, receipt}
	claimed         = data{stock(10), "claims: name=value-1"}
)

// raceRows have two requests.
var raceRows = []verdictRow{{
	name:    "a request whose only update is overwritten is lost",
	program: programOf(buy, restock),
	steps:   two("buy", plan.Together, "restock"), responses: got(success200, success200), end: boughtOnce,
	want: []found{{results.LostEffect, plan.SawAccepted, "stock.count"}},
}, {
	name:    "a lost update beside the other writes of its request has no serial order",
	program: programOf(buy, restock),
	steps:   two("buy", plan.Overtaking, "restock"), responses: got(success200, success200),
	end:  data{stock(15), paidOrder, receipt},
	want: []found{{results.NoSerialOrder, plan.SawAccepted, "stock.count"}},
}, {
	name:    "either of two requests may be the one that is refused",
	program: programOf(claim),
	steps:   two("claim", plan.Together, "claim"), responses: got(refusal422, success200), end: claimed,
}, {
	name:    "more requests must not succeed than in a serial order",
	program: programOf(claim),
	steps:   two("claim", plan.Together, "claim"), responses: got(success200, success200), end: claimed,
	want: []found{{results.NoSerialOrder, plan.SawAccepted, "response to claim.(outcome)"}},
}, {
	name:    "an idempotent request may be accepted twice for its one effect",
	program: programOf(claim.idempotent()),
	steps:   two("claim", plan.Together, "claim"), responses: got(success200, success200), end: claimed,
	want: []found{{results.OverlappingResponses, plan.SawAccepted, "response to claim.(outcome)"}},
}, {
	name:    "a response may have seen the commit of a concurrent request",
	program: programOf(buyShowingStock),
	steps:   two("buy", plan.Together, "buy"), responses: got(successWith(page(6)), successWith(page(6))),
	end:  boughtTwice,
	want: []found{{results.OverlappingResponses, plan.SawAccepted, "response to buy.left"}}, warns: "Idempotent",
}, {
	name: "a response may already show the result of work in the background",
	program: programOf(buy.responding(func(s *shop) Response {
		return successWith(`{"status": "new"}`)
	})),
	steps: alone("buy"), responses: got(successWith(`{"status": "paid"}`)), end: boughtOnce,
	want: []found{{results.OverlappingResponses, plan.SawAccepted, "response to buy.status"}},
}, {
	name:      "the first writes of an interrupted request are no duplicate of the other request",
	program:   programOf(buy),
	steps:     []plan.Step{{Request: "buy"}, {Request: "buy", Start: plan.Next, OtherValue: true}},
	responses: got(success200, error500), end: data{stock(6), paidOrder, receipt},
	want: []found{{results.PartialEffect, plan.SawError, "-mail -orders"}}, unfinished: true,
}, {
	name:    "a test names two requests whose order decides the result",
	program: programOf(setting("clear", 0), restock),
	steps:   two("clear", plan.Together, "restock"), responses: got(success200, success200), end: data{stock(5)},
	warns: "Commutes",
}, {
	name:    "the order of two requests must not matter if they are declared to commute",
	program: programOf(setting("clear", 0).commuting(), restock.commuting()),
	steps:   two("clear", plan.Together, "restock"), responses: got(success200, success200), end: data{stock(5)},
	want: []found{{kind: results.OrderMatters, differences: "stock.count"}},
}, {
	name:    "requests that do commute pass",
	program: programOf(buy.commuting(), restock.commuting()),
	steps:   two("buy", plan.Together, "restock"), responses: got(success200, success200),
	end: data{stock(13), paidOrder, receipt},
}, {
	name:    "a test names a request that ends in an error after another, even without faults",
	program: programOf(setting("clear", 0), buy.failingIfRefused()),
	steps:   two("clear", plan.Next, "buy"), responses: got(success200, error500), end: data{stock(0)},
	warns: "buy",
}, {
	name:      "a result passes with a warning if requests without a pause between them lead to it",
	program:   programOf(countsLate),
	steps:     []plan.Step{{Request: "count"}, {Request: "count", Start: plan.Together, OtherValue: true}},
	responses: got(success200, success200), end: data{stock(10), "batches: state=closed"},
	warns: "batches",
}, {
	name:      "a lost amount is not excused because requests without a pause lose it too",
	program:   programOf(restockLate),
	steps:     []plan.Step{{Request: "restock"}, {Request: "restock", Start: plan.Together, OtherValue: true}},
	responses: got(success200, success200), end: data{stock(15)},
	want: []found{{results.LostEffect, plan.SawAccepted, "stock.count"}},
}}

func (r route) failingIfRefused() route {
	handle := r.handle
	r.handle = func(s *shop, value string) Response {
		if response := handle(s, value); response.Outcome != Refused {
			return response
		}
		return error500
	}
	return r
}

var (
	// countsLate puts all requests of one second into one batch.
	countsLate = post("count", func(s *shop, _ string) Response {
		if !s.has("batches: state=open") {
			s.add("batches: state=open")
			s.after(time.Second, func() { s.replace("batches: state=open", "batches: state=closed") })
		}
		return success200
	})
	// restockLate writes a count a second after it has read it.
	restockLate = post("restock", func(s *shop, _ string) Response {
		count := s.inStock()
		s.after(time.Second, func() { s.replace(stockPrefix, stock(count+5)) })
		return success200
	})
)

// skipsToReminder are the skips after which the job of buyWithReminder has run.
var skipsToReminder = []plan.Step{
	{Skip: plan.Duration(6 * time.Minute)},
	{Skip: plan.Duration(61 * time.Minute)},
	{Skip: plan.Duration(24*time.Hour + 54*time.Minute)},
}

// lateRows are about data that changes while a world waits.
var lateRows = []verdictRow{{
	name:  "wrong data that becomes right passes, and the verdict says when",
	steps: alone("buy"), responses: got(success200), first: lacksMail, end: boughtOnce,
	repaired: true,
}, {
	name:  "a duplicate fails although it appears only later",
	steps: alone("buy"), responses: got(success200), first: boughtOnce, end: withRows(boughtOnce, receipt),
	want: []found{{results.DuplicatedEffect, plan.SawAccepted, "+mail"}},
}, {
	name:    "a scheduled job must have its whole effect",
	program: programOf(buyWithReminder),
	steps:   slices.Concat(alone("buy"), skipsToReminder), responses: got(success200), end: lacksMail,
	want: []found{{results.PartialEffect, plan.SawAccepted, "-mail"}},
}, {
	name: "a periodic job must have its effect too",
	program: program{
		routes: []route{claim},
		boot:   func(s *shop) { s.after(day/2, func() { s.replace(stockPrefix, stock(20)) }) },
	},
	steps: slices.Concat(alone("claim"), skipsToReminder), responses: got(success200), end: claimed,
	want: []found{{results.PartialEffect, plan.SawAccepted, "stock.count"}},
}, {
	name:    "a scheduled job must not have its effect twice",
	program: programOf(buyWithReminder),
	steps:   slices.Concat(alone("buy"), skipsToReminder), responses: got(success200),
	end:  withRows(boughtOnce, receipt),
	want: []found{{results.DuplicatedEffect, plan.SawAccepted, "+mail"}},
}, {
	name:    "a request must not overwrite the update of a job that it overtakes",
	program: programOf(buyWithReminder, restock),
	steps: slices.Concat(
		[]plan.Step{{Request: "buy", Start: plan.Setup}}, skipsToReminder,
		[]plan.Step{{Request: "restock", Start: plan.Overtaking}},
	),
	responses: got(success200), end: data{stock(15), "orders: item=value-7 status=paid", "mail: about=value-7"},
	want: []found{{results.NoSerialOrder, plan.SawAccepted, "stock.count"}},
}, {
	name:    "a request with an unknown outcome may take effect after the final request",
	program: programOf(setting("clear", 0), restock),
	steps:   alone("restock"), responses: got(error500), end: data{stock(20)},
	more: withFinal(success200),
}, {
	name:  "an accepted final request must have its effect",
	steps: alone("buy"), responses: got(success200), end: boughtOnce, more: withFinal(success200),
	want: []found{{results.LostEffect, plan.SawAccepted, "-mail -orders stock.count"}},
}, {
	name:    "work of the setup may come after the start, if it does so with the world's seed",
	program: mailingLateIf(func(s Script) bool { return s.Seed == worldSeed }),
	steps:   restockAndBuy, responses: got(success200), end: withLateMail, more: withWorldSeed, warns: "mail",
}, {
	name:    "work of the setup that is late with another seed excuses nothing",
	program: mailingLateIf(func(s Script) bool { return s.Variation == 1 && s.Setup != nil }),
	steps:   restockAndBuy, responses: got(success200), end: withLateMail, more: withWorldSeed, warns: "mail",
	want: []found{{results.DuplicatedEffect, plan.SawAccepted, "+mail"}},
}, {
	name:  "a final request that was never sent promises nothing",
	steps: alone("buy"), responses: got(success200), end: boughtOnce, more: withFinal(Response{Outcome: Unsent}),
}}

const worldSeed = 7

func withWorldSeed(h *History, _ data) { h.Seed = worldSeed }

var (
	restockAndBuy = []plan.Step{{Request: "restock", Start: plan.Setup}, {Request: "buy"}}
	withLateMail  = data{stock(13), paidOrder, receipt, receipt}
)

// mailingLateIf returns a program whose restocking sends a mail like that of a purchase, in some runs a minute later.
func mailingLateIf(isLate func(Script) bool) program {
	return programOf(buy, restock.also(func(s *shop, _ string) {
		if isLate(s.script) {
			s.after(time.Minute, func() { s.add(receipt) })
		}
	}))
}

func withFinal(response Response) func(*History, data) {
	return func(h *History, _ data) {
		h.Ending = Both
		h.Calls = append(h.Calls, Call{Input: h.Scenario.Finals[0], Step: len(h.Scenario.Steps), Response: response})
	}
}

func TestAnomalyNamesItsRequests(t *testing.T) {
	type names struct{ request, with string }
	s := programOf(buyWithReminder, restock, getStock).spec()
	for _, row := range []struct {
		name  string
		steps []plan.Step
		want  names
	}{
		{"a request alone has no other", alone("buy"), names{"buy", ""}},
		{"a retry is no race", two("buy", plan.Retry, "buy"), names{"buy", ""}},
		{"either request may begin a race", two("restock", plan.Together, "buy"), names{"buy", "restock"}},
		{"a GET request comes last", two("GET /stock", plan.Overtaking, "restock"), names{"restock", "GET /stock"}},
		{"a burst is the other side", []plan.Step{{Request: "buy", Copies: 9}}, names{"buy", plan.WithBurst}},
		{"a job goes by its request", slices.Concat(alone("buy"), skipsToReminder), names{"the job after buy", ""}},
	} {
		t.Run(row.name, func(t *testing.T) {
			a := s.Anomaly(results.LostEffect, complete(s.Resolve(plan.Scenario{Steps: row.steps})), false)
			if got := (names{a.Request, a.With}); got != row.want {
				t.Errorf("the anomaly names %q; want %q", got, row.want)
			}
		})
	}
}

func TestHeadlineStatesADifferenceThatIsNew(t *testing.T) {
	f := verdictRow{steps: alone("buy"), responses: got(success200), end: untouched}.judge(t).Findings[0]
	f.FocusOn([]plan.Anomaly{{Differences: []plan.Difference{{How: plan.Column, Where: "stock.count"}}}})
	if first := f.Rows[0]; first.Table != "stock" || f.Headline != first.Text {
		t.Errorf("the headline is %q, and the first row is in %s; want both to be about stock", f.Headline, first.Table)
	}
}
