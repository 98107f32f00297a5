package replay

import (
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

// Of two plans only what they mean is compared.
func TestEqualPlans(t *testing.T) {
	faults := func(lines ...string) *plan.Plan { return &plan.Plan{Seed: 7, Faults: &lines} }
	if !equalPlans(faults("crash a at 1s for 2s"), faults("crash a at 1000ms for 2s")) {
		t.Error("one second and a thousand milliseconds differ")
	}
	if equalPlans(faults("crash a at 1s for 2s"), faults()) || equalPlans(faults(), &plan.Plan{Seed: 7}) {
		t.Error("a plan without faults is like one with some, or like one whose faults are drawn")
	}
}
