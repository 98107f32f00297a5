package runner

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
)

// Whether an anomaly is new, and whether it is a finding of its own, follow different rules. They differ for worlds
// with several faults, so this test tries all short sequences of such anomalies.
func TestEachFindingHasAWorld(t *testing.T) {
	var anomalies []plan.Anomaly
	for _, kind := range []string{results.PartialEffect, results.UnfinishedRequest, results.NoSerialOrder} {
		for _, client := range []plan.ClientView{plan.SawAccepted, plan.SawError} {
			for _, a := range []plan.Anomaly{{}, {SeveralFaults: true}, {Interrupted: true, With: "POST /b"}} {
				a.Kind, a.Client, a.Request = kind, client, "POST /a"
				a = a.Adding(plan.Difference{How: plan.Extra, Where: "notes"})
				anomalies = append(anomalies, a, a.Adding(plan.Difference{How: plan.Extra, Where: "index"}))
			}
		}
	}
	world := search.World{Outcome: &pool.Outcome{}}
	world.Serial = new(results.Serial)
	for _, a := range anomalies {
		for _, b := range anomalies {
			for _, c := range anomalies {
				var list sightings
				for _, one := range []plan.Anomaly{a, b, c, a} {
					list.add(world, []plan.Anomaly{one}, false)
				}
				if list[3].world != nil {
					t.Fatalf("the world of a repeated anomaly is kept: %+v", a)
				}
				if len(list.findings()) == 0 { // it reads the world of each finding
					t.Fatalf("there is no finding in %+v", list.all())
				}
			}
		}
	}
}

func TestGravestFindingComesFirst(t *testing.T) {
	const accepted, failed = plan.SawAccepted, plan.SawError
	minor, bookkeeping := results.Advice{Minor: true}, results.Advice{Minor: true, Ignore: []string{"jobs.tries"}}
	ordered := []struct {
		kind   string
		client plan.ClientView
		how    plan.How
		where  string
		advice results.Advice
	}{
		{results.Panicked, "", plan.Message, "nil map", results.Advice{}},
		{results.LostEffect, accepted, plan.Missing, "orders", results.Advice{}},
		{results.PartialEffect, accepted, plan.Missing, "mail", results.Advice{}},
		{results.NoSerialOrder, accepted, plan.Column, "GET /queue.size", minor},
		{results.DuplicatedEffect, accepted, plan.Extra, "mail", results.Advice{}},
		{results.DuplicatedEffect, failed, plan.Extra, "charges", results.Advice{}},
		{results.NoSerialOrder, accepted, plan.Extra, "notes", results.Advice{}},
		{results.PartialEffect, failed, plan.Missing, "mail", results.Advice{}},
		{results.PartialEffect, accepted, plan.Column, "users.last_login", results.Advice{}},
		{results.NoSerialOrder, accepted, plan.Column, "jobs.tries", bookkeeping},
		{results.NoSerialOrder, accepted, plan.Column, results.ResponseTable + "POST /a.total", minor},
		{results.UnfinishedRequest, failed, plan.Missing, "mail", minor},
		{results.UncheckedWrite, "", plan.Column, "orders.note", results.Advice{}},
	}
	comparison := &results.Comparison{Times: []string{"users.last_login"}}
	var list sightings
	var want []string
	for i, c := range slices.Backward(ordered) {
		a := plan.Anomaly{Kind: c.kind, Client: c.client, Request: string(rune('z' - i))}
		a = a.Adding(plan.Difference{How: c.how, Where: c.where})
		world := search.World{Outcome: &pool.Outcome{}}
		world.Serial = &results.Serial{Advice: c.advice, Comparison: comparison}
		list.add(world, []plan.Anomaly{a}, false)
		want = slices.Insert(want, 0, a.Title())
	}
	for i, f := range list.findings() {
		if f.Title() != want[i] {
			t.Errorf("finding %d is %q; want %q", i+1, f.Title(), want[i])
		}
	}
}
