package story

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/database"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// evidence returns the requests that an account speaks of.
func (t *builder) evidence(account *database.Account) (events []Event) {
	for _, a := range account.Evidence {
		e := t.eventOf(a)
		e.Transaction = account.Transactions[a]
		e.Wrong = e.Wrong || e.Transaction != "" && e.Transaction == t.Run.Problem.Transaction
		events = append(events, e)
	}
	return events
}

// maxHandovers is how many failovers of one server a story shows.
const maxHandovers = 2

// handovers returns the steps of the last failovers before the harm is done.
func (t *builder) handovers() (events []Event) {
	for _, server := range t.Run.Replicated {
		late := func(f trace.Failover) bool { return f.Fenced > t.last }
		all := slices.DeleteFunc(slices.Clone(server.Failovers), late)
		for _, f := range all[max(0, len(all)-maxHandovers):] {
			step := func(at time.Duration, node, text string) {
				if n := t.EventAt(at); at > 0 && at <= t.last {
					events = append(events, Event{Kind: Process, At: at, Node: node, Text: text, First: n, Last: n})
				}
			}
			step(f.Promoted, f.To, "takes over from "+f.From+" as the primary")
			step(f.Returned, f.From, "is a standby of "+f.To)
			step(f.Moved, f.To, fmt.Sprint("gets the name ", server.Name))
		}
	}
	return events
}
