package serial

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// pairOf returns the specification and the steps for some requests of an existing test, which stops before the first.
func pairOf(p program, requests ...string) (*Spec, []plan.Step) {
	steps := []plan.Step{{Start: plan.Setup, Test: "TestShop", Sent: p.routes[0].Name}}
	for i, name := range requests {
		steps = append(steps, plan.Step{Request: name, Sent: name})
		if i > 0 {
			steps[i+1].Start = plan.Together
		}
	}
	return New(WorkloadOf(plan.Scenario{Steps: steps}), epoch, p.run), steps
}

func (r route) named(name string) route { r.Name = name; return r }

func TestVerdictsOnRequestsOfAnExistingTest(t *testing.T) {
	twice := []string{"buy", "buy"}
	lostUpdate := data{stock(8), paidOrder, paidOrder, receipt, receipt}
	for _, row := range []struct {
		name      string
		program   program
		requests  []string
		responses []Response
		end       data
		want      []string
	}{{
		"two requests pass in a serial order", programOf(buy), twice, got(success200, success200), boughtTwice, nil,
	}, {
		"a lost update fails", programOf(buy), twice, got(success200, success200), lostUpdate,
		[]string{results.NoSerialOrder},
	}, {
		"the second request may be another one, and may begin the race", programOf(buy, restock),
		[]string{"restock", "buy"}, got(success200, success200), data{stock(15), paidOrder, receipt},
		[]string{results.NoSerialOrder},
	}, {
		"a request that has failed promises nothing", programOf(buy), twice, got(success200, error500), lostUpdate, nil,
	}, {
		"a request that was refused must not have an effect", programOf(buy), twice, got(success200, refusal422),
		boughtTwice, []string{results.RefusedButApplied},
	}, {
		"a request may lose a race, and be refused", programOf(buy), twice, got(success200, refusal422),
		boughtOnce, nil,
	}, {
		"a response may have seen the other commit", programOf(buyShowingStock), twice,
		got(successWith(page(6)), successWith(page(6))), boughtTwice, nil,
	}, {
		"a repeated POST must not succeed more often than in a serial order", programOf(claim.named("POST /name")),
		[]string{"POST /name", "POST /name"}, got(success200, success200), claimed, []string{results.NoSerialOrder},
	}, {
		"a repeated PUT may get another response", programOf(claim.named("PUT /name")),
		[]string{"PUT /name", "PUT /name"}, got(success200, success200), claimed, nil,
	}, {
		"a single request must not claim a write that has failed", programOf(buy), twice[:1], got(success200),
		lacksMail, []string{results.PartialEffect},
	}, {
		"a single request may note a write that has failed", programOf(buy), twice[:1], got(success200),
		withRows(boughtOnce, "audit: event=retry"), nil,
	}} {
		t.Run(row.name, func(t *testing.T) {
			s, steps := pairOf(row.program, row.requests...)
			h := record(t, s, steps, row.responses...)
			h.Readings = []Reading{{Stage: AfterHours, Changes: row.end.since(untouched)}}
			var kinds []string
			for _, f := range complete(s.Judge(h)).Findings {
				kinds = append(kinds, f.Kind)
			}
			if h.Scenario.LeftOut != "" || !slices.Equal(kinds, row.want) {
				t.Errorf("it finds %q; want %q. The reason to leave it out is %q", kinds, row.want, h.Scenario.LeftOut)
			}
		})
	}
}

func TestResponseThatNamesItsItemIsASuccess(t *testing.T) {
	items := map[string]string{"value-1": "mug", "value-2": "pot"}
	added := func(item string) Response { return successWith(`{"added": "` + item + `"}`) }
	add := post("add", func(s *shop, value string) Response {
		s.add("cart: item=" + items[value])
		return added(items[value])
	})
	s, steps := pairOf(programOf(add), "add", "add")
	steps[2].Sent, steps[2].OtherValue = "add again", true
	s = New(WorkloadOf(plan.Scenario{Steps: steps}), epoch, s.lookUp)
	h := record(t, s, steps, added("mug"), added("pot"))
	h.Readings = []Reading{{Stage: AfterHours, Changes: withRows(untouched, "cart: item=pot").since(untouched)}}
	if found := complete(s.Judge(h)).Findings; len(found) != 1 || found[0].Kind != results.LostEffect {
		t.Errorf("it finds %v; want the loss of the mug", found)
	}
}

func TestRequestsOfATestOverlapOnlyIfTheyWorkOneAtATime(t *testing.T) {
	const stopsAt = 42
	failing := programOf(buy)
	failing.adjust = func(_ Script, r *Reference) { r.Failure = "the test has panicked" }
	for _, row := range []struct {
		name    string
		program program
		leftOut bool
	}{
		{"both requests work", programOf(buy, restock), false},
		{"only the first of two has to be accepted", programOf(setting("clear", 0), buy), false},
		{"the other request is not accepted", programOf(buy, broken), true},
		{"a request changes nothing", programOf(buy, writing("ping")), true},
		{"a run without any overlap fails", failing, true},
	} {
		t.Run(row.name, func(t *testing.T) {
			p := row.program
			if p.adjust == nil {
				p.adjust = func(_ Script, r *Reference) { r.Step = stopsAt }
			}
			s, steps := pairOf(p, p.routes[0].Name, p.routes[len(p.routes)-1].Name)
			sc := complete(s.Resolve(plan.Scenario{Steps: steps}))
			if (sc.LeftOut != "") != row.leftOut || (sc.Step == stopsAt) == row.leftOut {
				t.Errorf("the test stops at step %d, and the reason to leave the pair out is %q", sc.Step, sc.LeftOut)
			}
		})
	}
}
