package trial

import (
	"math"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// The intervals are those of the literature: 5 of 10 is from 0.237 to 0.763 by Wilson, 0 of 100 at most 0.03.
func TestChance(t *testing.T) {
	for _, tt := range []struct {
		a, n      int
		low, high float64
	}{{0, 100, 0, 0.03}, {0, 2, 0, 1}, {5, 10, 0.237, 0.763}, {10, 10, 0.722, 1}} {
		if low, high := chance(tt.a, tt.n); math.Abs(low-tt.low) > 0.001 || math.Abs(high-tt.high) > 0.001 {
			t.Errorf("%d of %d: %.3f to %.3f, want %.3f to %.3f", tt.a, tt.n, low, high, tt.low, tt.high)
		}
	}
}

// The probabilities are those of drawing without putting back.
func TestAllBefore(t *testing.T) {
	for _, tt := range []struct {
		fails, of, later int
		want             float64
	}{{1, 1, 19, 0.05}, {2, 4, 1, 4. / 5 * 3 / 4}, {0, 24, 100, 1}, {8, 8, 0, 1}, {4, 4, 4, 1. / 70}} {
		if got := allBefore(plan.Rate{Fails: tt.fails, Of: tt.of}, tt.later); math.Abs(got-tt.want) > 1e-9 {
			t.Errorf("%+v: %v", tt, got)
		}
	}
}

// A failure is known again by its function, its line or its wording.
func TestFailuresAreKnownAfterEdits(t *testing.T) {
	f := &kept{File: &plan.File{Message: `key "a" is 12, not 0x3f`, Site: plan.Site{Func: "p.check.func1", File: "a.go", Line: 7}}}
	for _, tt := range []struct {
		failure results.Failure
		want    bool
	}{
		{results.Failure{Message: "wrong", Site: plan.Site{Func: "p.check.func2", File: "b.go", Line: 9}}, true},
		{results.Failure{Message: "wrong", Site: plan.Site{Func: "p.audit", File: "a.go", Line: 7}}, true},
		{results.Failure{Message: `key "b c" is -3, not 0xab`, Site: plan.Site{Func: "p.audit", File: "b.go", Line: 9}}, true},
		{results.Failure{Message: `key other is 1, not 2`, Site: plan.Site{Func: "p.audit", File: "b.go", Line: 9}}, true},
		{results.Failure{Message: "the disk is full", Site: plan.Site{Func: "p.audit", File: "a.go", Line: 9}}, false},
		{results.Failure{Property: "deadlock", Message: f.Message, Site: f.Site}, false},
	} {
		if got := f.is(&tt.failure); got != tt.want {
			t.Errorf("%+v: %t", tt.failure, got)
		}
	}
}
