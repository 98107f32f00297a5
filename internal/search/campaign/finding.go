package campaign

import (
	"encoding/json"
	"fmt"
	"path/filepath"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/failure/findings"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search"
)

// findingOf returns a failure as it was found, with another message if that is not empty.
func findingOf(t *target, w *world, message string) *findings.Finding {
	out := &findings.Finding{
		Kind: findings.Property, Package: t.Package, Test: t.Test, Race: t.root.pkg.Race,
		Seed: w.Seed, Schedule: w.Schedule, Events: w.Events, Steps: w.Steps,
	}
	for _, n := range w.Faults {
		out.Faults += n
	}
	if x := w.Failure; x != nil {
		out.Kind, out.Property, out.Message, out.Site = findings.KindOf(x.Ended), x.Property, x.Message, x.Place()
		out.Signature, out.Wrong, out.Stuck, out.Own = x.Signature, x.Wrong, x.Stuck, x.Own()
		if len(x.Anomalies) > 0 {
			out.Anomalies, out.Call = x.Anomalies, t.Call
		}
		out.Steps, out.At = x.Step, plan.Duration(x.At)
	} else {
		out.Kind, out.Message = findings.Nondeterminism, w.Divergence
	}
	if message != "" {
		out.Message = new(secrets.Set).Mask(message) // it may hold what a worker has printed
	}
	if c := w.Case; c.Given || c.Luck != 0 || c.Redraw != 0 {
		text, err := json.Marshal(plan.PlanOf(c))
		if err != nil {
			panic(err) // it is ours
		}
		out.Message += fmt.Sprintf("\nThe seed alone does not show it. Put this plan into a failure file: %s", text)
	}
	return out
}

// asFound returns a failure that is not minimized. If a sweep has found it, it gets a file, because its seed
// alone does not show it.
func (c *Campaign) asFound(t *target, w *world) *findings.Finding {
	found := findingOf(t, w, "")
	if w.step == 0 || w.Failure == nil {
		return found
	}
	dir, err := c.store.scratch()
	if err != nil {
		return found
	}
	defer removeAll(dir)
	file := w.File(plan.PlanOf(w.Case))
	file.Test, file.Package, file.Call, file.Versions.Race = t.Test, t.Package, t.Call, t.root.pkg.Race
	name := filepath.Join(dir, file.FileName())
	if err := file.WriteFile(name); err != nil {
		return found
	}
	saved := c.store.move(name, "", "")
	if saved == nil || saved.File == "" {
		return found
	}
	return saved
}

// addAsFound adds a failure that there is no time to minimize, unless its symptom is known.
func (c *Campaign) addAsFound(g *group, w *world) {
	if alike := g.alike(w); alike != nil {
		c.countFor(g, alike...)
	} else {
		c.addFinding(g, w, c.asFound(g.target, w))
	}
}

// addFinding adds what a failing world has come to. Its target gets more time if the bucket is new.
func (c *Campaign) addFinding(g *group, w *world, found *findings.Finding) {
	newBucket := c.store.add(found)
	c.mu.Lock()
	defer c.mu.Unlock()
	// It keeps the symptom that it had at first, as the worlds that it will be compared with do.
	g.known = append(g.known, search.Bug{Failure: w.symptom().With(found.Cause), Swept: w.step > 0})
	g.findings = append(g.findings, found)
	g.like = append(g.like, found)
	g.saved++
	if newBucket {
		c.schedule.learn(g.target.job, w.place)
	}
}

// countFor notes that a failure of a group is like some findings.
func (c *Campaign) countFor(g *group, like ...*findings.Finding) {
	c.mu.Lock()
	defer c.mu.Unlock()
	g.like = append(g.like, like...)
}

// countOthers reports a failure of each symptom that there was no time to investigate. It adds the
// others to the findings of their group in equal parts, or else to those with their symptom. The
// workers have ended.
func (c *Campaign) countOthers() {
	for _, fam := range c.familyOrder {
		for _, g := range fam.groups {
			c.countGroup(g)
		}
	}
}

func (c *Campaign) countGroup(g *group) {
	switch {
	case g.accepted != "":
		for g.count > 0 {
			c.accept(g, g.accepted, new(results.Outcome))
		}
		return
	case g.like != nil, len(g.waiting) == 0:
	case len(g.known) >= search.MaxBugs && g.alike(g.waiting[0]) == nil:
		c.countFor(g, g.findings[0])
	default:
		c.addAsFound(g, g.waiting[0])
	}
	left := int(g.count) - g.saved
	for i, f := range g.like {
		c.store.count(f, left*(i+1)/len(g.like)-left*i/len(g.like))
	}
}
