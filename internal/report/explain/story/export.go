package story

import (
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Describe returns any action of a run in the words that a story has for it. The run's last event is at the time end.
func Describe(a *action.Action, end time.Duration) Event { return eventOf(a, end) }

// NameClients is [Story.NameClients] for a run whose story is not at hand.
func NameClients(run *trace.Run, verdict string) string {
	return (&Story{clients: clientNodes(run)}).NameClients(verdict)
}
