package plan

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"time"

	"github.com/terrella-go/terrella/internal/world/faults"
)

// Hash returns a hash of what a plan means, however it is written.
func (p *Plan) Hash() Number {
	c, _ := p.Case() // a plan that makes no sense has some other hash
	h := fnv.New64a()
	_ = json.NewEncoder(h).Encode(PlanOf(c))
	return Number(h.Sum64())
}

// Edited reports whether the plan is known to be another than the one that has failed.
func (f *File) Edited() bool { return f.PlanHash != 0 && f.PlanHash != f.Plan.Hash() }

// A Met keeps a fault by the events that it met. An edit moves these in time, and the fault can
// follow them.
type Met struct {
	// Fault is the line of the plan. If somebody edits that line, this has no effect any more.
	Fault string `json:"fault"`
	// Began is when the fault began.
	Began Duration `json:"began"`
	// At are other ways to write when it began, as in "2nd write of a named /log plus 3ms".
	At []string `json:"at"`
}

// MetOf returns what a fault has met as a file has it.
func MetOf(f faults.Fault, began time.Duration, moments []faults.When) Met {
	m := Met{Fault: f.String(), Began: Duration(began)}
	for _, w := range moments {
		m.At = append(m.At, w.String())
	}
	return m
}

// Moments returns what At says.
func (m *Met) Moments() ([]faults.When, error) {
	var list []faults.When
	for _, text := range m.At {
		f, err := faults.Parse("kill * at " + text)
		if err != nil || f.When.Nth == 0 || f.For > 0 {
			return nil, fmt.Errorf(`%q is no event; want one such as "2nd write of a plus 3ms"`, text)
		}
		list = append(list, f.When)
	}
	return list, nil
}

// A Variation is a way to run a failure again that is not the recorded run.
type Variation string

// The variations.
const (
	Schedules Variation = "schedules" // the same plan in other schedules
	Events    Variation = "events"    // faults at the events that they met
	Near      Variation = "near"      // faults and operations up to a second earlier or later
	Far       Variation = "far"       // faults and operations anywhere in the run
	Seeds     Variation = "seeds"     // everything drawn anew
)

// A Rate says how many runs of a variation failed when the failure was found, and of how many.
type Rate struct {
	In    Variation `json:"in"`
	Fails int       `json:"fails"`
	Of    int       `json:"of"`
}

// Rate returns how often a variation failed. Of is 0 if that is not known. Files of schema 1 tell it
// in other fields.
func (f *File) Rate(v Variation) Rate {
	for _, r := range f.Rarity {
		if r.In == v {
			return r
		}
	}
	r := Rate{In: v}
	switch {
	case v == Schedules && len(f.Odds) > 0 && f.Odds[0].Without == "":
		r.Fails, r.Of = f.Odds[0].Fails, f.Odds[0].Of
	case v == Near && f.Shrunk != nil:
		r.Fails, r.Of = f.Shrunk.Near[0], f.Shrunk.Near[1]
	}
	if r.Fails < 0 || r.Fails > r.Of {
		return Rate{In: v}
	}
	return r
}

// checkKept returns what is wrong with Met and Rarity.
func (f *File) checkKept() error {
	if len(f.Met) > MaxFaults {
		return fmt.Errorf("met has %d entries; the limit is %d", len(f.Met), MaxFaults)
	}
	for i := range f.Met {
		m := &f.Met[i]
		if _, err := m.Moments(); err != nil {
			return fmt.Errorf("met[%d]: %w", i, err)
		}
		if m.Began < 0 || m.Began > maxTime {
			return fmt.Errorf("met[%d].began is %v; want a time from 0 to %v", i, m.Began, maxTime)
		}
	}
	for i, r := range f.Rarity {
		if r.Fails < 0 || r.Fails > r.Of {
			return fmt.Errorf("rarity[%d] says that %d of %d runs failed; want a number from 0 to %d", i, r.Fails, r.Of, r.Of)
		}
	}
	return nil
}

// FirstPlan returns the plan with which the failure was found, before it was minimized.
func (f *File) FirstPlan() *Plan {
	if f.Original != nil {
		return &f.Original.Plan
	}
	return &f.Plan
}

// InAllSchedules reports whether the failure has occurred in each of several schedules that were tried.
func (f *File) InAllSchedules() bool {
	rate := f.Rate(Schedules)
	return rate.Of > 1 && rate.Fails == rate.Of && !f.Edited()
}

// A Sleep is a place where a program has waited for time to pass. It has no line, because edits move lines.
type Sleep struct {
	Func    string   `json:"func"`
	Longest Duration `json:"longest"`
	// Passing is the longest wait in a run that has passed. A failure may cause longer ones, such as those of a backoff.
	// It is 0 for a wait of the test itself, which an edit may replace with a better way to wait.
	Passing Duration `json:"passing,omitempty"`
	// Total is for how long any goroutine has waited there in that run. It is 0 if Passing is.
	Total Duration `json:"total,omitempty"`
}
