package samebug

import (
	"cmp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// BySeverity orders anomalies, the most severe first. Among those that do the same harm, a broken promise is worse than
// what follows an error.
func BySeverity(a, b plan.Anomaly) int {
	promise := func(a plan.Anomaly) int {
		return slices.Index([]plan.ClientView{"", plan.SawAccepted, plan.SawRefused, plan.SawError}, a.Client)
	}
	return cmp.Or(
		cmp.Compare(HarmOf(a), HarmOf(b)), promise(a)-promise(b),
		results.Severity(a.Kind)-results.Severity(b.Kind), ByRequest(a, b),
	)
}

// Harm is what an anomaly means for the program's users. The gravest comes first.
type Harm int

const (
	Outage Harm = iota // the program ends, hangs, or can't serve a request at all
	Loss               // a client was told of a success, but something is missing
	Duplicate
	OtherDamage
	NoDamage // nothing is known to be wrong
)

// HarmOf goes by the differences too, since a loss has several kinds.
func HarmOf(a plan.Anomaly) Harm {
	switch a.Kind {
	case results.UncheckedWrite, results.OverlappingResponses:
		return NoDamage
	case results.LostEffect:
		return Loss
	case results.DuplicatedEffect:
		return Duplicate
	case results.PartialEffect, results.NoSerialOrder:
		if a.Client == plan.SawAccepted && lacksData(a) {
			return Loss
		}
	}
	if results.Severity(a.Kind) <= results.Severity(results.FailingRequest) {
		return Outage
	}
	return OtherDamage
}

func lacksData(a plan.Anomaly) bool {
	if a.Kind == results.PartialEffect { // even an extra row means that a deletion was lost
		return true
	}
	return slices.ContainsFunc(a.Differences, func(d plan.Difference) bool {
		return d.How != plan.Extra && !strings.HasPrefix(d.Where, results.ResponseTable)
	})
}
