package results

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
)

// An Exit says how often processes have ended in one place because their disks had failed, or a server was
// not up.
type Exit struct {
	Where  string `json:"where"`            // a line of the program, or a node
	Server bool   `json:"server,omitempty"` // it is one that Terrella supplies
	Times  int    `json:"times"`
	// TooEarly says that they have panicked in their start, while a server was not up.
	TooEarly bool `json:"too_early,omitempty"`
}

// Excused has the exits that have failed no world.
type Excused []Exit

// Add counts more exits.
func (all *Excused) Add(more ...Exit) {
	for _, e := range more {
		isSame := func(known Exit) bool { return known.Where == e.Where && known.TooEarly == e.TooEarly }
		if i := slices.IndexFunc(*all, isSame); i >= 0 {
			(*all)[i].Times += e.Times
		} else {
			*all = append(*all, e)
		}
	}
}

// String says how many there were and where, the most frequent first.
func (all Excused) String() string {
	var ofDisks, tooEarly Excused
	for _, e := range all {
		if e.TooEarly {
			tooEarly = append(tooEarly, e)
		} else {
			ofDisks = append(ofDisks, e)
		}
	}
	var parts []string
	if ofDisks != nil {
		parts = append(parts, ofDisks.describe("exit", "after faults of disks"))
	}
	if tooEarly != nil {
		parts = append(parts, tooEarly.describe("panic", "before a server was up"))
	}
	return "excused " + strings.Join(parts, "; and ")
}

func (all Excused) describe(noun, when string) string {
	total, places := 0, []string(nil)
	for _, e := range slices.SortedFunc(slices.Values(all), func(a, b Exit) int {
		return cmp.Or(cmp.Compare(b.Times, a.Times), cmp.Compare(a.Where, b.Where))
	}) {
		total += e.Times
		places = append(places, fmt.Sprintf("%s (%d)", e.Where, e.Times))
	}
	return fmt.Sprintf("%s %s: %s", source.Count(total, noun), when, strings.Join(places, ", "))
}
