package plan

import (
	"cmp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/faults"
)

// A Cause is the guilty fault of a failure, and the call sites at which it leads to that failure.
type Cause struct {
	// Class is that of the fault; see faults.Fault.Class. Kind is its own kind, if that is another.
	Class string `json:"class"`
	Kind  string `json:"kind,omitempty"`
	// With has the classes of the other faults that the failure needs, in order.
	With []string `json:"with,omitempty"`
	// Sites follow each other in the program. There is at least one.
	Sites []faults.Place `json:"sites"`
	// Exact says that the window opens at the first site: the fault is harmless one site earlier,
	// and that does not depend on the schedule.
	Exact bool `json:"exact,omitempty"`
	// Stray says that the only site is where the fault happened to be, and that it is harmless when it is aimed there.
	Stray bool `json:"stray,omitempty"`
	// Stronger is the window of the fault as it was found, if minimizing has put one of a weaker class in
	// its place, such as a stop for a kill, or a stall for a partition.
	Stronger *Cause `json:"stronger,omitempty"`
}

// Forms returns the cause, and its stronger form if it has one. The cause may be nil.
func (c *Cause) Forms() (list []*Cause) {
	for ; c != nil; c = c.Stronger {
		list = append(list, c)
	}
	return list
}

// Needs reports whether the failure needs a fault of some class.
func (c *Cause) Needs(class string) bool { return class == c.Class || slices.Contains(c.With, class) }

// Admits reports whether a kind of fault of the cause's class can lead to its failure. If that needs a power failure,
// a plain restart can't.
func (c *Cause) Admits(kind string) bool {
	needsPower := c.Kind != "" && faults.CutsPower(faults.Fault{Kind: c.Kind})
	return !needsPower || faults.CutsPower(faults.Fault{Kind: kind})
}

// Matches reports whether a fault is like the guilty one, wherever it strikes.
func (c *Cause) Matches(f faults.Fault) bool { return f.Class() == c.Class && c.Admits(f.Kind) }

// Placed reports whether the fault has met any call.
func (c *Cause) Placed() bool { return len(c.Sites) > 0 && c.Sites[0].Name != "" }

// HasWindow reports whether the sites are more than where the fault happened to be. They are exact, or
// the failure has survived a move of the fault to the next site.
func (c *Cause) HasWindow() bool { return c.Exact || len(c.Sites) > 1 }

// HasPaths reports whether the sites have their whole call paths, which release 29d296cd did not store.
func (c *Cause) HasPaths() bool { return len(c.Sites) > 0 && c.Sites[0].ID != "" }

// String names the fault and the first site.
func (c *Cause) String() string {
	if !c.Placed() {
		return cmp.Or(c.Kind, c.Class)
	}
	return cmp.Or(c.Kind, c.Class) + " at " + c.Sites[0].String()
}

// Details names all faults and all sites.
func (c *Cause) Details() string {
	var sites []string
	for _, at := range c.Sites {
		sites = append(sites, at.String())
	}
	return strings.Join(append([]string{c.Class}, c.With...), " and ") + " at " + strings.Join(sites, "; ")
}

// Strengthened returns a case whose faults of one class are of a stronger kind instead.
func (c Case) Strengthened(class, kind string) Case {
	c = c.Clone()
	for i, f := range c.Faults {
		if f.Class() != class || class == kind {
			continue
		}
		f.Kind = kind
		if f.Validate() == nil {
			c.Faults[i] = f
		}
	}
	return c
}
