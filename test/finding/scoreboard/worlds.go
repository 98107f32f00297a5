package scoreboard

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// A world is what a search keeps of one.
type world struct {
	Seed     plan.Number   `json:"seed"`
	CPU      time.Duration `json:"cpu"`
	Answered int           `json:"answered"`
	Property string        `json:"property,omitempty"`
	Message  string        `json:"message,omitempty"`  // empty if it passed
	Accepted []string      `json:"accepted,omitempty"` // the known failures that it had
	// Swept are the worlds of sweeps that go with a seed, whose CPU includes theirs. Each has its Faults.
	Swept  []world  `json:"swept,omitempty"`
	Faults []string `json:"faults,omitempty"`
}

func worldOf(o *results.Outcome) world {
	w := world{Seed: o.Seed, Answered: o.Answered}
	if o.Divergence != "" {
		w.Property, w.Message = "two runs differ", o.Divergence
	} else if f := o.Failure; f != nil {
		w.Property, w.Message = f.Property, f.Message
		if f.Ended == plan.ByPanic {
			w.Message += "\nin " + f.Site.Func
		}
	}
	for _, a := range o.Accepted {
		if a.Occurred {
			w.Accepted = append(w.Accepted, a.Name)
		}
	}
	return w
}

func (w world) text() string  { return strings.TrimPrefix(w.Property+": "+w.Message, ": ") }
func (w world) title() string { return source.FirstLine(w.text()) }

// with returns the first world of a seed that has a symptom.
func (w world) with(symptom *regexp.Regexp) (_ world, ok bool) {
	for _, one := range (worlds{w}).flat() {
		if one.Message != "" && symptom.MatchString(one.text()) {
			return one, true
		}
	}
	return world{}, false
}

func (w world) has(symptom *regexp.Regexp) bool {
	_, ok := w.with(symptom)
	return ok
}

// particular matches what differs between failures of one kind.
var particular = regexp.MustCompile(`node [\w-]+|0x[0-9a-f]+|\d[\d.]*`)

// kind returns the property of a failure, or else the beginning of its message.
func (w world) kind() string {
	if w.Property != "" {
		return w.Property
	}
	return fmt.Sprintf("%.140s", particular.ReplaceAllString(w.title(), "_"))
}

// worlds are the first of a search. There is at least one.
type worlds []world

func (all worlds) last() world { return all[len(all)-1] }

// flat returns the worlds of seeds and those of sweeps.
func (all worlds) flat() (list worlds) {
	for _, w := range all {
		list = append(append(list, w), w.Swept...)
	}
	return list
}

func (all worlds) cpu() (sum time.Duration) {
	for _, w := range all {
		sum += w.CPU
	}
	return sum
}

func (all worlds) String() string {
	return fmt.Sprintf("%s and %s of sweeps, %.2f CPU minutes",
		source.Count(len(all), "storm"), source.Count(len(all.flat())-len(all), "world"), all.cpu().Minutes())
}

// kinds returns a line for each kind of failure: in how many worlds it is, and the first of them.
func (all worlds) kinds() string {
	seeds := make(map[string][]plan.Number)
	for _, w := range all.flat() {
		if w.Message != "" {
			seeds[w.kind()] = append(seeds[w.kind()], w.Seed)
		}
		for _, name := range w.Accepted {
			seeds["accepted: "+name] = append(seeds["accepted: "+name], w.Seed)
		}
	}
	var b strings.Builder
	for _, kind := range slices.Sorted(maps.Keys(seeds)) {
		fmt.Fprintf(&b, "%8d × %s (seed %#x)\n", len(seeds[kind]), kind, uint64(seeds[kind][0]))
	}
	return b.String()
}
