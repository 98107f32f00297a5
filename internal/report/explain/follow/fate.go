package follow

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/detect"
	"github.com/terrella-go/terrella/internal/report/explain/hang"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Fate is what became of the value that a failure names, as far as that is the same in all runs of one bug.
type Fate struct {
	Finding Finding
	// Holder is the service that had a lost value last, without the number of its replica. It may be empty.
	Holder string
	// Acknowledged says that a consumer has acknowledged the value.
	Acknowledged bool
	// Reached has the services that sent or received the value.
	Reached []string
	// Path has the messages and writes that have carried the value, and the requests that have fetched it, in order.
	// The test's own reads are not among them. For a lost update, it has only the two reads and their writes.
	Path []*action.Action
}

// FateOf returns the fate of the first value of a run's failure that the run has carried, or nil.
func FateOf(recorded *trace.Run) *Fate {
	run := detect.Read(action.Of(recorded))
	p := namedPath(run)
	if p == nil {
		if _, f := run.LostUpdateByWord(); f != nil {
			return &Fate{Finding: f.Kind, Path: collidingRequests(f)}
		}
		return nil
	}
	f := cmp.Or(run.Compare(p), new(detect.Finding))
	fate := &Fate{Finding: f.Kind, Holder: action.Service(f.Holder), Acknowledged: p.FirstAck(run.Run, p.Items) != nil}
	for _, it := range slices.Concat(p.Mentions, f.Embedded) {
		if it.Kind == action.Log || it.ForCheck {
			continue
		}
		if it.IsMessage() && it.Arrived() {
			fate.Reached = append(fate.Reached, action.Service(it.To), action.Service(it.From))
		}
		if it.Request != nil && !slices.Contains(fate.Path, it.Request.Action) {
			fate.Path = append(fate.Path, it.Request.Action)
		}
		fate.Path = append(fate.Path, it.Action)
	}
	slices.SortStableFunc(fate.Path, compareTimes)
	if f.Kind == detect.Overwritten && f.Change == nil {
		fate.Path = collidingRequests(f)
	}
	return fate
}

// collidingRequests returns the reads and writes of a lost update, in order.
func collidingRequests(f *detect.Finding) (path []*action.Action) {
	for _, it := range f.Related {
		path = append(path, it.Action)
	}
	slices.SortStableFunc(path, compareTimes)
	return path
}

func compareTimes(a, b *action.Action) int { return cmp.Compare(a.At, b.At) }

// LongWaits returns, for each service, the lines at which its goroutines have waited for long when a run ends.
func LongWaits(run *trace.Run) map[string][]string {
	if run.Code == nil {
		return nil
	}
	waits := make(map[string][]string)
	for _, h := range hang.Find(run.Code.Left, run.Code.End-hang.Long) {
		service := action.Service(h.Chain[0].Node)
		waits[service] = append(waits[service], h.Chain[0].Own().Place)
	}
	return waits
}
