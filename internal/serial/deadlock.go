package serial

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// A database ends a deadlock by failing one transaction, which leaves the data right. That is a finding only if the
// program passes the error on to its client, instead of trying again.

func (r Response) isServerError() bool {
	const firstServerError = 500
	return r.Status >= firstServerError
}

// MayBeDueToDeadlock reports whether a request has got a server error in a race that had no other fault.
func (w *Workload) MayBeDueToDeadlock(h History) bool {
	return h.Interruptions == 0 && w.hasRace(h.Scenario, true) && slices.ContainsFunc(h.Calls, Call.isServerError)
}

// deadlocks returns a finding if a deadlock has failed a request that gets no such error in any serial order.
func (s *Spec) deadlocks(h History) []Finding {
	i := slices.IndexFunc(h.Calls, Call.isServerError)
	if h.Deadlocked == "" || i < 0 {
		return nil
	}
	j := s.newJudge(h, h.Readings[len(h.Readings)-1].Stage, quick)
	for _, o := range j.allowed {
		if slices.ContainsFunc(j.reference(o.script).Responses, Response.isServerError) {
			return nil
		}
	}
	call, action := h.Calls[i], s.Actions[h.Calls[i].Action]
	anomaly := s.Anomaly(results.NoSerialOrder, h.Scenario, false)
	anomaly.Client = plan.SawError
	anomaly.Differences = differencesOf(results.ResponseTable+action.Route, []string{outcomeColumn}, false)
	f := Finding{
		Kind: results.NoSerialOrder, Signature: []string{action.Name + " fails after a deadlock"},
		Anomalies: []plan.Anomaly{anomaly}, ofResponses: true,
		Headline: fmt.Sprintf("%s gets the status %d after a deadlock in %s", action.Name, call.Status, h.Deadlocked),
		Remark:   "Take the locks in one order, or repeat the transaction.",
	}
	f.Lead = j.lead(j.allowed[0])
	return []Finding{f}
}
