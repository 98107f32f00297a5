package results

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/source"
)

// An Exit says how often processes have ended in one place because their disks had failed.
type Exit struct {
	Where  string `json:"where"`            // a line of the program, or a node
	Server bool   `json:"server,omitempty"` // it is one that Terrella supplies
	Times  int    `json:"times"`
}

// Excused has the exits that have failed no world.
type Excused []Exit

// Add counts more exits.
func (all *Excused) Add(more ...Exit) {
	for _, e := range more {
		if i := slices.IndexFunc(*all, func(known Exit) bool { return known.Where == e.Where }); i >= 0 {
			(*all)[i].Times += e.Times
		} else {
			*all = append(*all, e)
		}
	}
}

// String says how many there were and where, the most frequent first.
func (all Excused) String() string {
	total, places := 0, []string(nil)
	for _, e := range slices.SortedFunc(slices.Values(all), func(a, b Exit) int {
		return cmp.Or(cmp.Compare(b.Times, a.Times), cmp.Compare(a.Where, b.Where))
	}) {
		total += e.Times
		places = append(places, fmt.Sprintf("%s (%d)", e.Where, e.Times))
	}
	return fmt.Sprintf("excused %s after faults of disks: %s", source.Count(total, "exit"), strings.Join(places, ", "))
}
