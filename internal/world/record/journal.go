package record

// This file chooses the notes of the kernel's journal that a report may need.

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Journal returns where the kernel notes what goroutines do, or nil. A twin is given the focus of the failing run.
func (r *Recorder) Journal(focus uint64) *kernel.Journal {
	if r == nil {
		return nil
	}
	r.code.journal.Focus = focus
	return &r.code.journal
}

const (
	notesBefore, notesAfter = 5_000, 15_000 // the focus, or the failure
	longestDelay            = 50_000        // between the focus and the next step of its goroutine
	// lastSignals is how many are kept of each goroutine that is left, and of each line that uses one of their objects.
	lastSignals = 8
)

func (r *Recorder) readJournal(run *trace.Run, panicked bool) *trace.Journal {
	j, failed := &r.code.journal, run.Failed()
	unwanted := func(n kernel.Note) bool {
		return r.nodes.Supplies(n.Group) || failed != nil && n.Events > failed.Number
	}
	recent := slices.DeleteFunc(j.Recent(), unwanted)
	middle := len(recent)
	if j.Focused() != 0 {
		middle, _ = slices.BinarySearchFunc(recent, j.Focused(), byNumber)
	}
	end := min(middle+delayOf(recent[middle:])+notesAfter, len(recent))
	reachesEnd := end == len(recent)
	recent = recent[max(middle-notesBefore, 0):end]
	if len(recent) == 0 {
		return nil
	}
	signals := ofLastObjects(slices.DeleteFunc(j.Signals(), unwanted), run)
	before, _ := slices.BinarySearchFunc(signals, recent[0].Number, byNumber)
	after, _ := slices.BinarySearchFunc(signals, recent[len(recent)-1].Number+1, byNumber)

	s := r.newStepper(run.Secrets.Mask, panicked)
	s.addApart(signals[:before])
	s.addAll(recent)
	if !reachesEnd || after < len(signals) {
		s.addApart(signals[after:])
	}
	if failed != nil {
		s.addFailure(failed, r.code.failing)
	}
	return s.journal
}

// delayOf returns how many notes follow the first one before its goroutine goes on, or 0 if it does not soon.
func delayOf(notes []kernel.Note) int {
	for i := 1; i < min(len(notes), longestDelay); i++ {
		if notes[i].Goroutine == notes[0].Goroutine {
			return i
		}
	}
	return 0
}

func byNumber(n kernel.Note, number uint64) int { return cmp.Compare(n.Number, number) }

// ofLastObjects returns the last signals of the goroutines that are left at the end of a run, the last signals on the
// same objects, and the ends of the goroutines that have given those.
func ofLastObjects(signals []kernel.Note, run *trace.Run) []kernel.Note {
	room := make(map[uint64]int) // by goroutine
	for _, g := range run.Code.Left {
		room[g.Number] = lastSignals
	}
	if failed := run.Failed(); failed != nil {
		room[failed.Goroutine] = lastSignals
	}
	objects, kept := make(map[uint64]bool), make(map[uint64]bool)
	for _, n := range slices.Backward(signals) {
		if room[n.Goroutine] > 0 {
			room[n.Goroutine]--
			objects[n.Object], kept[n.Number] = n.Object != 0, true
		}
	}
	type use struct {
		object uint64
		stack  kernel.NotedStack
		state  kernel.NoteState
	}
	uses, users := make(map[use]int), make(map[uint64]bool)
	for _, n := range slices.Backward(signals) {
		if u := (use{n.Object, n.Stack, n.State}); objects[n.Object] && uses[u] < lastSignals {
			uses[u]++
			users[n.Goroutine], kept[n.Number] = true, true
		}
	}
	return slices.DeleteFunc(signals, func(n kernel.Note) bool {
		return !kept[n.Number] && (n.Kind != kernel.NoteExit || !users[n.Goroutine])
	})
}
