package follow

import (
	"github.com/terrella-go/terrella/internal/explain/action"
	"github.com/terrella-go/terrella/internal/trace"
)

// mostIndexed is how many bytes an index may take, roughly.
const mostIndexed = 16 << 20

// An Index has each carrier of a run as a step, so that a page can list the path of any value.
type Index struct {
	Steps []Step `json:"steps"`
	// Omitted counts the carriers at the end of the run for which there was no room.
	Omitted int `json:"omitted,omitempty"`
}

// NewIndex returns the index of a run.
func NewIndex(run *trace.Run) *Index {
	index, size := &Index{Steps: []Step{}}, 0
	for _, c := range read(action.Of(run)).carriers {
		switch {
		case len(c.Fields) == 0 || c.Decoded != nil && c.Decoded.Routine:
		case size > mostIndexed:
			index.Omitted++
		default:
			s := c.step(pattern{})
			index.Steps = append(index.Steps, s)
			size += 250 // for its other members
			for _, fields := range [][]trace.Field{s.Fields, s.Reply} {
				for _, f := range fields {
					size += len(f.Name) + len(f.Value)
				}
			}
		}
	}
	return index
}
