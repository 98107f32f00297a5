package worker

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/plan"
)

// The properties of workload.Serial.
const (
	LostEffect        = "lost effect"
	DuplicatedEffect  = "duplicated effect"
	PartialEffect     = "partial effect"
	RefusedButApplied = "refused but applied"
	NoSerialOrder     = "no serial order"
	StaleRead         = "stale read"
	// OverlappingResponses is only a warning, since most of its findings in public services are harmless.
	OverlappingResponses = "overlapping responses"
)

// Gravity returns the place of a property among those, where 0 is the gravest. It is -1 for any other.
func Gravity(property string) int {
	return slices.Index([]string{
		LostEffect, DuplicatedEffect, PartialEffect, RefusedButApplied, NoSerialOrder, StaleRead, OverlappingResponses,
	}, property)
}

// Serial is what a world of workload.Serial adds to its outcome.
type Serial struct {
	// Scenarios and Comparison are the same in all worlds of a test.
	Scenarios  []Scenario  `json:"scenarios,omitempty"`
	Comparison *Comparison `json:"comparison,omitempty"`
	// Doubts are sentences on what has excused a difference in this world.
	Doubts []string `json:"doubts,omitempty"`
	// Took is how long after healing the data became right. Late says that this was longer than the
	// system may take to recover.
	Took time.Duration `json:"took,omitempty"`
	Late bool          `json:"late,omitempty"`
	// Minor has the entries of Ignore that would hide the world's failure, if that may be harmless.
	Minor []string `json:"minor,omitempty"`
}

// A Scenario is one that a test allows, with what a search needs to know of it.
type Scenario struct {
	plan.Scenario
	// Opening is the same for scenarios whose worlds are the same until a fault begins.
	Opening string `json:"opening"`
	// Code is the same for scenarios that differ only in the data of their requests, and share it in the same way.
	Code    string  `json:"code"`
	Overlap Overlap `json:"overlap,omitempty"`
	// Settle is how long the work of a request takes at most.
	Settle time.Duration `json:"settle"`
}

// An Overlap says how much data two requests have in common.
type Overlap int

const (
	SameRows Overlap = iota
	SameTables
	Apart
)

// A Comparison says what a test compares, by the names of tables and columns.
type Comparison struct {
	// Tables are compared, and Changed are those of them that any request changes.
	Tables, Changed []string `json:",omitempty"`
	// IDs are matched up. Masked is what varies by itself, and Ignored what the test leaves out.
	IDs, Masked, Ignored []string `json:",omitempty"`
	// Unread has a noun phrase for each store that could not be read.
	Unread []string `json:",omitempty"`
	// Doubts are sentences on why a pass may mean less than it seems.
	Doubts []string `json:",omitempty"`
	// Unsent has a sentence for each request that can't even be sent.
	Unsent []string `json:",omitempty"`
	// Waited is how long the system gets for late work.
	Waited time.Duration
}

// IgnoreLine returns the field of workload.Serial that has some entries.
func IgnoreLine(entries []string) string { return fmt.Sprintf("Ignore: %#v", entries) }
