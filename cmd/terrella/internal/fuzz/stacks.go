package fuzz

import (
	"fmt"

	"github.com/terrella-go/terrella/internal/search/campaign"
)

// reportStacks says which programs the tests of stacks have run, and which they have left out.
func (f *fuzz) reportStacks(c *campaign.Campaign) {
	f.result.Stacks = c.Stacks()
	for _, s := range f.result.Stacks {
		fmt.Fprintf(f.out, "\nThe stack of %s:\n", s.Target)
		for _, line := range s.Services.Lines() {
			fmt.Fprintf(f.out, "    %s\n", line)
		}
	}
}
