package follow

import (
	"slices"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/changes"
	"github.com/terrella-go/terrella/internal/report/explain/flow"
	"github.com/terrella-go/terrella/internal/report/explain/match"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// An index takes about maxIndexBytes at most. Each step takes about stepBytes, apart from its fields.
const maxIndexBytes, stepBytes = 16 << 20, 250

// An Index has a step for each message, write and log line, so that the HTML report can list the path of any value.
type Index struct {
	Steps []Step `json:"steps"`
	// Omitted counts the steps at the end of the run for which there was no room.
	Omitted int `json:"omitted,omitempty"`
}

// NewIndex returns the index of a run.
func NewIndex(recorded *trace.Run) *Index {
	run := flow.Read(action.Of(recorded))
	logs := changes.Read(run)
	index, size := &Index{Steps: []Step{}}, 0
	for _, it := range run.Items {
		switch {
		case len(it.Fields) == 0 || it.IsRoutine():
		case size > maxIndexBytes:
			index.Omitted++
		default:
			s := itemStep(it, match.Pattern{}, logs)
			index.Steps = append(index.Steps, s)
			size += stepBytes
			for _, f := range slices.Concat(s.Fields, s.Reply) {
				size += len(f.Name) + len(f.Value)
			}
		}
	}
	return index
}
