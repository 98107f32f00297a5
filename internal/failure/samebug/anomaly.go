package samebug

import (
	"cmp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// A failure of workload.Serial says what went wrong as data. Such failures are compared by that alone, wherever their
// faults were injected.

// Subtract returns the parts of some anomalies that no known one covers. A known anomaly covers only its own
// differences, for its own kind, requests and response.
func Subtract(found, known []plan.Anomaly) (left []plan.Anomaly) {
	for _, b := range found {
		var covered []plan.Difference
		isKnown := false
		for _, k := range known {
			if k.PowerFailure && !b.PowerFailure { // the same damage from a milder fault is a worse flaw
				continue
			}
			if appliesTo(k, b) || appliesTo(k, withoutUnrelatedError(b)) {
				isKnown = true
				covered = append(covered, k.Differences...)
			}
		}
		b.Differences = slices.DeleteFunc(slices.Clone(b.Differences), func(d plan.Difference) bool {
			return slices.Contains(covered, d)
		})
		if !isKnown || len(b.Differences) > 0 {
			left = append(left, b)
		}
	}
	return left
}

// withoutUnrelatedError returns an anomaly as it would be if its client had got no error, provided that another fault
// or request may have caused that error. A storm often hits both a client and the worker that has a known flaw.
func withoutUnrelatedError(a plan.Anomaly) plan.Anomaly {
	if a.Client == plan.SawError && (a.Interrupted || a.SeveralFaults) {
		a.Client = plan.SawAccepted
	}
	return a
}

// appliesTo reports whether a known anomaly is about the same kind, requests and response as b.
func appliesTo(known, b plan.Anomaly) bool {
	if known.Client != b.Client {
		return false
	}
	known = withNamesOf(b, known)
	if known.Request == b.Request && known.With == b.With {
		// If both requests win a race and one of them gets an error, that looks like a duplicate.
		isKnownRace := b.Interrupted && known.Kind == results.NoSerialOrder
		return known.Kind == b.Kind || known.Kind == results.Broader(b.Kind) || isKnownRace
	}
	// The fault may have hit one of the two requests, and the other request was only there too. The judge can then tell
	// neither whether a retry would help, nor whether a number is wrong because of the race.
	isOneOfThem := known.With == "" && (known.Request == b.Request || known.Request == b.With)
	isSameKind := results.Broader(known.Kind) == results.Broader(b.Kind) || b.Kind == results.NoSerialOrder
	return b.Interrupted && isOneOfThem && isSameKind
}

// withNamesOf returns a known anomaly with the names that b has for its requests.
func withNamesOf(b, known plan.Anomaly) plan.Anomaly {
	if b.Aliases == nil {
		return known
	}
	known.Request = cmp.Or(b.Aliases[known.Request], known.Request)
	known.With = cmp.Or(b.Aliases[known.With], known.With)
	if known.Request == b.With && known.With == b.Request { // the requests of a race are sorted by their names
		known.Request, known.With = b.Request, b.With
	}
	return known
}

// Shows reports whether some anomaly of a world is a part of a finding.
func Shows(found []plan.Anomaly, finding plan.Anomaly) bool {
	return slices.ContainsFunc(found, func(b plan.Anomaly) bool { return sameFinding(finding, b) })
}

// ShowsAny reports whether two lists of anomalies have a finding in common.
func ShowsAny(found, findings []plan.Anomaly) bool {
	return slices.ContainsFunc(findings, func(finding plan.Anomaly) bool { return Shows(found, finding) })
}

// sameFinding reports whether two anomalies are probably one flaw. The earlier a sequence of writes is interrupted,
// the more of them are missing, so all such anomalies have its last write in common.
func sameFinding(a, b plan.Anomaly) bool {
	if !appliesTo(a, b) && !appliesTo(b, a) {
		return false
	}
	for _, d := range a.Differences {
		if slices.ContainsFunc(b.Differences, func(e plan.Difference) bool { return overlaps(d, e) }) {
			return true
		}
	}
	return len(a.Differences) == 0 && len(b.Differences) == 0
}

// overlaps reports whether two differences are equal, or one is about a column of the rows that the other is about.
func overlaps(d, e plan.Difference) bool {
	isColumnOf := func(column, rows plan.Difference) bool {
		return column.How == plan.Column && column.IsIn(rows.Where)
	}
	return d == e || isColumnOf(d, e) || isColumnOf(e, d)
}

// Findings merges some anomalies into one for each flaw, the most severe first. The result covers all of them, and does
// not depend on their order.
func Findings(all []plan.Anomaly) []plan.Anomaly {
	var ordinary, withPowerFailure []plan.Anomaly
	for _, a := range all {
		if a.PowerFailure {
			withPowerFailure = append(withPowerFailure, a)
		} else {
			ordinary = append(ordinary, a)
		}
	}
	findings := mergeAll(ordinary)
	// Only the damage that no other fault has done needs a power failure.
	findings = append(findings, mergeAll(Subtract(withPowerFailure, findings))...)
	slices.SortFunc(findings, BySeverity)
	return findings
}

// mergeAll is Findings for anomalies that all have a power failure, or all lack one.
func mergeAll(all []plan.Anomaly) []plan.Anomaly {
	var certain, doubtful []plan.Anomaly
	for _, a := range all {
		if a.Interrupted || a.SeveralFaults {
			doubtful = append(doubtful, a)
		} else {
			certain = merge(certain, a)
		}
	}
	findings := certain
	for _, a := range doubtful {
		left := Subtract([]plan.Anomaly{a}, certain)
		if left == nil {
			continue
		}
		if a.Interrupted { // its known part is of one request alone
			a = left[0]
		}
		a.Interrupted, a.SeveralFaults = false, false
		findings = merge(slices.Clone(findings), a)
	}
	return findings
}

// merge adds an anomaly to some findings, and joins the findings that it connects.
func merge(findings []plan.Anomaly, a plan.Anomaly) []plan.Anomaly {
	i := slices.IndexFunc(findings, func(other plan.Anomaly) bool { return sameFinding(other, a) })
	if i < 0 {
		return append(findings, a)
	}
	if other := findings[i]; other.Kind != a.Kind {
		a.Kind = results.Broader(a.Kind)
	}
	a = a.Adding(findings[i].Differences...)
	return merge(slices.Delete(findings, i, i+1), a)
}

// ByRequest orders anomalies by what they are about.
func ByRequest(a, b plan.Anomaly) int {
	return cmp.Or(
		strings.Compare(a.Request, b.Request), strings.Compare(a.With, b.With), strings.Compare(a.Kind, b.Kind),
		cmp.Compare(a.Client, b.Client), slices.CompareFunc(a.Differences, b.Differences, plan.Difference.Compare),
	)
}

// haveAnomalies reports whether two failures can be compared by their anomalies.
func haveAnomalies(a, b *results.Failure) bool {
	return a != nil && b != nil && len(a.Anomalies) > 0 && len(b.Anomalies) > 0
}

func sawSameAs(a plan.Anomaly) func(plan.Anomaly) bool {
	return func(b plan.Anomaly) bool { return a.Client == b.Client }
}

// related reports whether two lists of anomalies have a request or a difference in common.
func related(these, those []plan.Anomaly) bool {
	for _, a := range these {
		for _, b := range those {
			isShared := func(d plan.Difference) bool { return slices.Contains(b.Differences, d) }
			sameRequest := a.Request == b.Request || a.Request == b.With || a.With == b.Request
			if sameRequest || slices.ContainsFunc(a.Differences, isShared) {
				return true
			}
		}
	}
	return false
}
