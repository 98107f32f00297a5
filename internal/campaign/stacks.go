package campaign

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/results"
)

// A Stack says which programs the worlds of a target have run, and which they have left out.
type Stack struct {
	Target
	Services results.ServiceCounts `json:"services"`
	// Warnings are those that go test would print about the services.
	Warnings []string `json:"warnings,omitempty"`
}

// Stacks returns those of the targets that have one. Call it when the campaign is over.
func (c *Campaign) Stacks() []Stack {
	c.mu.Lock()
	defer c.mu.Unlock()
	var out []Stack
	for _, t := range c.targets {
		if len(t.services) == 0 {
			continue
		}
		s := Stack{Target: t.Target, Services: t.services, Warnings: t.services.ClosedPorts()}
		if idle := t.services.Idle(); idle != "" {
			s.Warnings = append(s.Warnings, idle)
		}
		out = append(out, s)
	}
	slices.SortFunc(out, func(a, b Stack) int { return cmp.Compare(a.String(), b.String()) })
	return out
}
