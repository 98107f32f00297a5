package hooks

import (
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A Clock is the inside of a *clock.Skewed.
type Clock interface {
	// GovernTime makes package time follow the clock for the goroutines of a group. A clock governs one group, the
	// latest.
	GovernTime(g kernel.Group)
	// ShareTime is GovernTime for a further group. That holds until end is called, or until the clock governs another.
	ShareTime(g kernel.Group) (end func())
	// WallTime returns what the clock showed at a time of its world. It does not know of strobes that are over.
	WallTime(at time.Time) time.Time
	// Read returns the monotonic time of the clock, and how long that has stood still.
	Read() (monotonic, stopped time.Duration)
	// Correct takes back what drifts and leap seconds have done to the wall time of the clock, as a time service does.
	Correct()
	// HoldTimers keeps the timers of frozen groups from firing until release is called. A ticker would
	// otherwise fire for each of its periods, although nobody can receive.
	HoldTimers() (release func())
}
