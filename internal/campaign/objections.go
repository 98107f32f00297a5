package campaign

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/campaign/findings"
	"github.com/terrella-go/terrella/internal/results"
)

// This file has the findings that no single world shows; see Config.Objects.

// object adds those findings when the last world has run.
func (c *Campaign) object() {
	if !c.config.Objects {
		return
	}
	for _, t := range c.Fruitless() {
		for _, o := range c.targets[t].evidence.Objections() {
			c.store.add(c.targets[t].unreached(string(o.Reason), o.Text))
		}
	}
	if !c.config.Alone {
		return
	}
	for _, check := range c.checks.NeverTrue() {
		c.objectToSometimes(check)
	}
}

// objectToSometimes blames the first test that has reached a check.
func (c *Campaign) objectToSometimes(check results.Check) {
	var reaching []*target
	worlds := 0
	for _, t := range c.sortedTargets() {
		if _, reached := t.evidence.Checks.Named(check.Name, check.Kind); !reached {
			continue
		}
		if t.failed > 0 { // the bug may be what keeps it from coming true
			return
		}
		reaching = append(reaching, t)
		worlds += t.evidence.Worlds
	}
	text := fmt.Sprintf("this Sometimes was never true in %s, so the state that it describes was not tested",
		source.Count(worlds, "world"))
	c.store.add(reaching[0].unreached(check.Name, text))
}

func (t *target) unreached(property, message string) *findings.Finding {
	return &findings.Finding{
		Kind: findings.Unreached, Package: t.Package, Test: t.Test, Race: t.root.pkg.Race,
		Property: property, Message: message,
	}
}

// held returns the names of the checks that should hold sometimes, and have done so.
func (c *Campaign) held() (names []string) {
	for _, check := range c.checks {
		if check.Kind == results.Sometimes && check.Held > 0 {
			names = append(names, check.Name)
		}
	}
	return names
}

// Fruitless returns the targets whose worlds have all passed, and are no reason to pass the test.
func (c *Campaign) Fruitless() (out []Target) {
	for _, t := range c.sortedTargets() {
		if t.failed == 0 && t.evidence.Objections() != nil {
			out = append(out, t.Target)
		}
	}
	return out
}

func (c *Campaign) sortedTargets() []*target {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.SortedFunc(maps.Values(c.targets), func(a, b *target) int { return cmp.Compare(a.String(), b.String()) })
}
