package serial

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// StatusColumn is the only column in the result of a GET request that has failed.
const StatusColumn = "(status)"

// Summary says what a test compares, and what it does not.
func (s *Spec) Summary() (*results.Comparison, []Script) { return ask(s, s.summary) }

func (s *Spec) summary(p *profile) *results.Comparison {
	model := s.learn(p.scripts, AfterHours)
	masks := model.Masks()
	c := &results.Comparison{IDs: masks.IDs, Times: masks.Times, Ignored: s.Ignore, Warnings: warningsOf(masks)}
	switch d := s.Deploy; {
	case d == nil:
		c.NoDeploy = "no old release is named"
	case d.Nodes == nil:
		c.NoDeploy = d.LeftOut
		c.Warnings = append(c.Warnings, "no deploy is checked, since "+d.LeftOut)
	default:
		c.HasDeploy = true
	}
	c.Masked = slices.Concat(masks.AnyTimes, masks.Nondeterministic)
	for _, name := range masks.Background {
		c.Masked = append(c.Masked, "some rows of "+name)
	}
	var tables state.Changes
	for _, t := range p.allTrials() {
		_, with := t.scripts()
		r := s.reference(with)
		tables = slices.Concat(tables, model.WithKeys(r.Changes[AfterMinutes]), model.WithKeys(r.Changes[AfterHours]))
		for _, d := range t.effects {
			c.Changed = append(c.Changed, d.Table().Name)
		}
		c.Changed = append(c.Changed, t.readBack...)
		c.Unread = append(c.Unread, r.Unread...)
		c.Warnings = append(c.Warnings, r.Warnings...)
		c.Waited = r.Waited
		for _, found := range t.jobs {
			when := "within " + source.Span(Skipped(found.skips))
			if found.isOwn {
				when += " after " + s.Actions[t.action].Name
			}
			c.Jobs = append(c.Jobs, when)
		}
		if t.unswept > 0 {
			c.Warnings = append(c.Warnings, fmt.Sprintf("scheduled work that comes %s or more after %s got no faults",
				source.Span(t.unswept), s.Actions[t.action].Name))
		}
		if t == p.best(t.action) {
			s.summarizeAction(c, t, r)
		}
	}
	for _, t := range tables {
		if !s.options.Ignore.Covers(t.Name) {
			c.Tables = append(c.Tables, t.Name)
		}
	}
	c.Subjects = s.describeSubjects(p, tables)
	c.Tables = distinct(slices.Concat(c.Tables, c.Changed))
	c.Changed = distinct(c.Changed)
	c.Unread = distinct(c.Unread)
	c.Warnings = append(c.Warnings, s.uselessReads(tables, c.Changed)...)
	for _, table := range p.leases {
		c.Warnings = append(c.Warnings, table+" is not compared, because it only holds leases or heartbeats")
	}
	for _, table := range p.caches {
		c.Warnings = append(c.Warnings, table+" is not compared, because a GET request fills it like a cache")
	}
	if p.hangs {
		c.Warnings = append(c.Warnings, "requests hang after all nodes were paused to skip time, although they don't otherwise")
	}
	for _, node := range p.exits {
		c.Warnings = append(c.Warnings, fmt.Sprintf("the process of %s ends when all nodes are paused to skip time, "+
			"so it is started again after each skip", node))
	}
	return c
}

// summarizeAction says so if the best trial of a write does not work.
func (s *Spec) summarizeAction(c *results.Comparison, t *trial, r *Reference) {
	name := s.Actions[t.action].Name
	switch {
	case t.works():
		return
	case t.response.Outcome == Unsent && r.SetupError != "":
		c.Unsent = append(c.Unsent, r.SetupError)
	case t.response.Outcome == Unsent:
		c.Unsent = append(c.Unsent, name+" "+t.problem())
	default:
		c.Warnings = append(c.Warnings, name+" "+t.problem())
	}
	c.Ineffective = append(c.Ineffective, name)
}

// problem returns the rest of a sentence about a write that does not work, or "".
func (t *trial) problem() string {
	switch {
	case t.works():
		return ""
	case t.response.Outcome == Unsent:
		return "can't be sent: " + t.response.Text
	case t.response.Outcome != Accepted:
		return "is not accepted even without faults: " + t.response.Text
	}
	return "changes nothing that is compared, so its loss would go unnoticed"
}

// problemOfRead is like [trial.problem] for a GET request, given the tables of all trials.
func problemOfRead(name string, tables state.Changes) string {
	problem := "is not compared, because the client is not allowed to send it"
	for _, t := range tables {
		if t.Name != name {
			continue
		}
		status, failed := slices.Concat(t.Written()...).Value(StatusColumn)
		if !failed {
			return ""
		}
		problem = "shows nothing, because it gets the status " + status
	}
	return problem
}

// describeSubjects returns the test's requests, and then its jobs.
func (s *Spec) describeSubjects(p *profile, tables state.Changes) (all []results.Subject) {
	stored := func(places []place) (names []string) {
		for _, t := range tables.Only(state.Stored) {
			if slices.ContainsFunc(places, func(at place) bool { return at.table == t.ID() }) {
				names = append(names, t.Name)
			}
		}
		return distinct(names)
	}
	for i, a := range s.Actions {
		if a.Reads {
			all = append(all, results.Subject{Name: a.Name, Alias: a.Alias, Problem: problemOfRead(a.Name, tables)})
		} else {
			all = append(all, results.Subject{
				Name: a.Name, Alias: a.Alias, Problem: p.best(i).problem(), Writes: stored(places(p.effects(i))),
			})
		}
	}
	for _, t := range p.allTrials() {
		for _, found := range t.jobs {
			name := s.jobName(t, found)
			i := slices.IndexFunc(all, func(other results.Subject) bool { return other.IsJob && other.Name == name })
			if i < 0 {
				i = len(all)
				all = append(all, results.Subject{Name: name, IsJob: true})
			}
			all[i].Writes = distinct(append(all[i].Writes, stored(found.places)...))
		}
	}
	return all
}

// uselessReads returns a sentence for each GET request that shows no change, and one if that holds for the
// test's own function.
func (s *Spec) uselessReads(tables state.Changes, changed []string) (warnings []string) {
	for _, r := range s.Actions {
		if !r.Reads || slices.Contains(changed, r.Name) || s.options.Ignore.Covers(r.Name) {
			continue
		}
		if problem := problemOfRead(r.Name, tables); problem != "" {
			warnings = append(warnings, r.Name+" "+problem)
		} else {
			warnings = append(warnings, "no request changes what "+r.Name+" returns, as far as that is compared")
		}
	}
	own := slices.DeleteFunc(tables.Only(state.Stored), func(t *state.Delta) bool { return t.Server != "" })
	if len(own) > 0 && !slices.ContainsFunc(own, func(t *state.Delta) bool { return slices.Contains(changed, t.Name) }) {
		warnings = append(warnings, "no request changes what State returns; only the fields that package json encodes count")
	}
	return warnings
}

// warningsOf returns a sentence for each part of a model that could hide a bug.
func warningsOf(masks compare.Masks) (warnings []string) {
	for _, name := range masks.Background {
		warnings = append(warnings, fmt.Sprintf("%s gets rows without any request, so rows that look like those "+
			"are not compared; if some of them matter, let State return them", name))
	}
	if masks.Uneven != nil {
		warnings = append(warnings, fmt.Sprintf("the same requests leave different numbers of rows in %s even without "+
			"faults, which may be a race", source.List(masks.Uneven)))
	}
	return warnings
}

// warnings returns the warnings of a judge's model, and adds the requests that end in an error even in a serial order.
func (j *judge) warnings() []string {
	warnings := warningsOf(j.model.Masks())
	for _, o := range j.allowed {
		for i, c := range o.calls {
			if i > 0 && j.reference(o.script).Responses[i].Outcome == Unknown && c.Input != o.calls[i-1].Input {
				warnings = append(warnings, fmt.Sprintf("even without faults, %s ends in an error after another request, "+
					"so those worlds show little", j.Actions[c.Action].Name))
			}
		}
	}
	return warnings
}

func listSome(names []string) string { return source.Some(names, 3) }

func distinct(texts []string) []string { return slices.Compact(slices.Sorted(slices.Values(texts))) }
