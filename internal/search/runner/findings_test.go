package runner

import (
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
