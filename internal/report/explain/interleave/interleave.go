// Package interleave shows both sides of a race: where one goroutine stood, what the others did meanwhile to the state
// that it uses, and how it went on. For a panic or a wait that never ends, it shows the last operations on that very
// channel, lock or WaitGroup.
//
// It chooses a few steps from the journal of a recorded run. Two steps conflict if they use the same state and one of
// them changes it (conflicts.go). The runtime knows exactly which channel, lock or atomic variable a step uses. Other
// state is known only by the names in the source, so two structs of one type look alike.
//
// The minimizer has proved which preemption decides the failure, so this package need not guess that. It takes the
// conflicts that are nearest to the preemption (race.go), and those that are nearest to the failure (ending.go).
package interleave

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Table has some steps of several goroutines, in the order of the run.
type Table struct {
	// Summary says in a sentence or two what the rows show.
	Summary string `json:"summary"`
	Rows    []Row  `json:"rows"`
	// Race says that the test passes without the preemption that one of the rows marks.
	Race bool `json:"race,omitempty"`
}

// A Row is a statement that a goroutine runs, or something that happens to the goroutine.
type Row struct {
	At        time.Duration `json:"at"`
	Node      string        `json:"node,omitempty"`
	Goroutine uint64        `json:"goroutine"`
	// Function is the one that the goroutine runs, or that the test has called on it.
	Function string `json:"function"`
	// Code is the statement, and Note says what came of it. Either may be empty.
	Code string `json:"code,omitempty"`
	Note string `json:"note,omitempty"`
	// Place is the line of the statement, and Within is its function if that is not Function.
	Place  string `json:"place,omitempty"`
	Within string `json:"within,omitempty"`
	// Caller is the line that has called that function, if the statement says little without it.
	Caller string `json:"caller,omitempty"`
	// Marked is set for the preemption, and for the steps in which the failure shows.
	Marked bool `json:"marked,omitempty"`
}

// HasTwoSides reports whether the rows are those of several goroutines.
func (t *Table) HasTwoSides() bool {
	return slices.ContainsFunc(t.Rows, func(r Row) bool { return r.Goroutine != t.Rows[0].Goroutine })
}

// Preemption returns its row, or nil.
func (t *Table) Preemption() *Row {
	if i := slices.IndexFunc(t.Rows, func(r Row) bool { return r.Marked && r.Code == "" }); i >= 0 && t.Race {
		return &t.Rows[i]
	}
	return nil
}

// An Ending says in which goroutines a failure shows.
type Ending struct {
	// Failing is the goroutine that panics or fails a check, or 0.
	Failing uint64
	// Waiting are those whose waits never end.
	Waiting []uint64
	// Ready are those that could have run when the test failed.
	Ready []uint64
	// InOneProcess says that no fault and no message can explain the failure. The table then shows who has written
	// what the failing goroutine has read last, if it has nothing better.
	InOneProcess bool
	// NeedsFault says that the run passes without one of its faults. A preemption may then only provide the timing.
	NeedsFault bool
}

// Of returns the table of a run, or nil if it would have no rows. The twin is the same run
// without the preemption in the journal's focus. It is nil if there is none, or if that run fails too.
func Of(run, twin *trace.Journal, end Ending) *Table {
	j := read(run)
	if j == nil {
		return nil
	}
	c := &choice{journal: j, notes: make(map[int]string), marked: make(map[int]bool), users: indexOf(j.steps)}
	r := j.race(read(twin))
	if r != nil {
		c.addRace(r)
	}
	c.addEnding(end)
	if r != nil {
		c.addVictim(r, end.Failing)
		c.addConflicts(r)
	} else if len(c.notes) == 0 && end.InOneProcess {
		c.addLastWriters(end.Failing)
		c.addLastSignals(end.Failing)
		c.addReady(end.Ready)
		c.addUnstarted(end.Failing)
	}
	for _, goroutine := range end.Waiting {
		if s := c.last(goroutine); s != nil && s.Op == trace.OpBlock && c.has(s) {
			c.note(s, stillWaits)
		}
	}
	if len(c.notes) == 0 {
		return nil
	}
	return &Table{Summary: c.summary(r, end), Rows: c.rows(), Race: r != nil}
}
