package serial

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/worker"
)

// StatusColumn is the only column in the result of a GET request that has failed.
const StatusColumn = "(status)"

// Summary says what a test compares, and what it does not.
func (s *Spec) Summary() *worker.Comparison {
	st, c := s.study(), new(worker.Comparison)
	masks := s.learn(st.scripts, AfterHours).Masks()
	c.IDs, c.Masked = masks.IDs, slices.Concat(masks.Times, masks.Erratic)
	for _, name := range masks.Restless {
		c.Masked = append(c.Masked, "some rows of "+name)
	}
	c.Ignored, c.Doubts = s.Ignore, doubtsOf(masks)
	var tables state.State
	for _, request := range s.writes() {
		_, script := s.alone(request, st.settle)
		r, name := s.reference(script), s.Requests[request].Name
		tables = slices.Concat(tables, r.States[AfterMinutes], r.States[AfterHours])
		for _, d := range st.effects[request] {
			c.Changed = append(c.Changed, d.Table().Name)
		}
		readBack := s.readBack(request, r.States[AfterSteps])
		c.Changed = append(c.Changed, readBack...)
		c.Unread, c.Waited = append(c.Unread, r.Unread...), r.Waited
		switch response := r.Responses[0]; {
		case response.Outcome == Unsent:
			c.Unsent = append(c.Unsent, fmt.Sprintf("%s can't be sent: %s", name, response.Text))
		case response.Outcome != Accepted:
			c.Doubts = append(c.Doubts, fmt.Sprintf("%s is not accepted even without faults: %s", name, response.Text))
		case st.effects[request] == nil && readBack == nil:
			c.Doubts = append(c.Doubts, name+" changes nothing that is compared, so its loss would go unnoticed")
		}
	}
	for _, t := range tables {
		if !s.options.Ignore.Covers(t.Name) {
			c.Tables = append(c.Tables, t.Name)
		}
	}
	c.Tables, c.Changed, c.Unread = distinct(c.Tables), distinct(c.Changed), distinct(c.Unread)
	c.Doubts = append(c.Doubts, s.uselessReads(tables, c.Changed)...)
	return c
}

// readBack returns the GET requests that find what a request has made, by its response. They are not among its
// effects, since they can't be sent without it, but they do show its loss.
func (s *Spec) readBack(request int, after state.State) (names []string) {
	for _, t := range after.Only(state.Read) {
		refers := func(r Request) bool { return r.Name == t.Name && slices.Contains(r.Needs, request) }
		_, failed := slices.Concat(t.Rows...).Value(StatusColumn)
		if !failed && slices.ContainsFunc(s.Requests, refers) && !s.options.Ignore.Covers(t.Name) {
			names = append(names, t.Name)
		}
	}
	return names
}

// uselessReads returns a sentence for each GET request that shows no change, and one if that holds for the
// test's own function.
func (s *Spec) uselessReads(tables state.State, changed []string) (doubts []string) {
	for _, r := range s.Requests {
		if !r.Reads || slices.Contains(changed, r.Name) || s.options.Ignore.Covers(r.Name) {
			continue
		}
		doubt := "no request changes what " + r.Name + " returns, as far as that is compared"
		if i := slices.IndexFunc(tables, func(t *state.Table) bool { return t.Name == r.Name }); i < 0 {
			doubt = r.Name + " is not compared, because the client is not allowed to send it"
		} else if status, failed := slices.Concat(tables[i].Rows...).Value(StatusColumn); failed {
			doubt = r.Name + " shows nothing, because it gets the status " + status
		}
		doubts = append(doubts, doubt)
	}
	own := slices.DeleteFunc(tables.Only(state.Stored), func(t *state.Table) bool { return t.Server != "" })
	if len(own) > 0 && !slices.ContainsFunc(own, func(t *state.Table) bool { return slices.Contains(changed, t.Name) }) {
		doubts = append(doubts, "no request changes what State returns; only the fields that package json encodes count")
	}
	return doubts
}

// doubtsOf returns a sentence for each part of a model that could hide a bug.
func doubtsOf(masks compare.Masks) (doubts []string) {
	for _, name := range masks.Erratic {
		doubts = append(doubts, fmt.Sprintf("%s differs between runs without faults, so it is masked; "+
			"unless that is a race, add %[1]q to Ignore", name))
	}
	for _, name := range masks.Restless {
		doubts = append(doubts, fmt.Sprintf("%s gets rows without any request, so rows that look like those "+
			"are not compared; if some of them matter, let State return them", name))
	}
	if masks.Uneven != nil {
		doubts = append(doubts, fmt.Sprintf("the same requests leave different numbers of rows in %s even without "+
			"faults, which may be a race", source.List(masks.Uneven)))
	}
	return doubts
}

// doubts adds to those of a judge's model the requests that end in an error even in a serial order.
func (j *judge) doubts() []string {
	doubts := doubtsOf(j.model.Masks())
	for _, o := range j.allowed {
		for i, response := range j.reference(o.script).Responses {
			if i > 0 && response.Outcome == Unknown && o.calls[i].Step != o.calls[i-1].Step {
				doubts = append(doubts, fmt.Sprintf("even without faults, %s ends in an error after another request, "+
					"so those worlds show little", j.Requests[o.calls[i].Request].Name))
			}
		}
	}
	return doubts
}

func distinct(texts []string) []string { return slices.Compact(slices.Sorted(slices.Values(texts))) }
