package campaign

import "github.com/terrella-go/terrella/internal/failure/results"

// A Stack says which programs the worlds of a target have run, and which they have left out.
type Stack struct {
	Target
	Services results.ServiceCounts `json:"services"`
}

// Stacks returns those of the targets that have one. Call it when the campaign is over.
func (c *Campaign) Stacks() (out []Stack) {
	for _, t := range c.sortedTargets() {
		if len(t.evidence.Services) > 0 {
			out = append(out, Stack{t.Target, t.evidence.Services})
		}
	}
	return out
}
