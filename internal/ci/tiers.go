package main

import (
	"fmt"
	"slices"
	"strings"
)

// A tier is a group of steps that a flag includes. The other steps need only Go and git.
type tier struct {
	flag, what string
	on         bool
}

var (
	known       = &tier{flag: "known", what: "the comparison of the examples' worlds with their stored hashes"}
	integration = &tier{flag: "integration", what: "the tests of the command, of real programs and of planted bugs, " +
		"and the comparisons with Linux"}
	lint = &tier{flag: "lint", what: "staticcheck, the checks of documents and workflows, " +
		"and the guard of released names"}
	browser   = &tier{flag: "browser", what: "the viewer's tests, which need Chromium and npm"}
	servers   = &tier{flag: "servers", what: "the tests of the MCP server"}
	examples  = &tier{flag: "examples", what: "the tests of the programs that read compose files and pull images"}
	databases = &tier{flag: "databases", what: "the installation of the servers that some tests need"}
	long      = &tier{flag: "long", what: "other Go releases and systems, vet, the race detector, most examples, " +
		"the linked servers, the decoder, the fleet, most comparisons with real systems, " +
		"and the tests that go test -short skips"}

	tiers = []*tier{known, integration, lint, browser, servers, examples, databases, long}
)

// choose returns the steps whose name holds a text or, without one, those of the tiers that are on.
func choose(all []step, only string) []step {
	return slices.DeleteFunc(slices.Clone(all), func(s step) bool {
		if only != "" {
			return !strings.Contains(s.name, only)
		}
		return s.tier != nil && !s.tier.on
	})
}

// leftOut says which tiers are off, and how to include them.
func leftOut() string {
	var text strings.Builder
	for _, t := range tiers {
		if !t.on {
			fmt.Fprintf(&text, "ci: left out: %s. Add -%s to include that.\n", t.what, t.flag)
		}
	}
	return text.String()
}
