package kernel

import (
	"iter"
	"runtime"
	"slices"
)

// A Journal has what the goroutines of a world do step by step: the branches that they take, their
// operations on locks, channels and atomic variables, and where they stop running. To keep it leaves no
// mark in the run.
//
// It has room for only a part of a long run. That is the part around its focus, or else the last part.
type Journal struct {
	// Focus is the number of a note, or 0. In that case the world sets the focus at the last turn of its
	// [Preemptions], or where an [Observer] first holds a goroutine.
	Focus uint64

	noted journal
}

// These types are declared again in package runtime.
type (
	journal struct {
		events          *uint64
		count           uint64
		recent, signals ring
		focus           uint64
		stacks          []notedStack
		known           int
		pcs             []uintptr
	}
	ring struct {
		notes   []noted
		written uint64
	}
	noted struct {
		number, event uint64
		now           int64
		object        uint64
		goroutine     uint32
		group         uint32
		stack         uint32
		kind, state   uint8
	}
	notedStack struct {
		//lint:ignore U1000 Only the runtime uses it.
		hash          uint64
		first, frames uint32
	}
)

// The room of a journal, which comes to 44 MB.
const recentNotes, signalNotes, notedStacks = 1 << 18, 1 << 18, 1 << 16

func (j *Journal) prepare(events *uint64) *journal {
	j.noted = journal{
		events: events, count: 0, focus: j.Focus,
		recent: ring{notes: make([]noted, recentNotes)}, signals: ring{notes: make([]noted, signalNotes)},
		stacks: make([]notedStack, 2*notedStacks), known: 0, pcs: make([]uintptr, 0, 32*notedStacks),
	}
	return &j.noted
}

// A Note is an entry of a journal.
type Note struct {
	Number    uint64 // from 1
	Kind      NoteKind
	State     NoteState
	Goroutine uint64
	Group     Group
	// Object identifies the variable or the channel, and is 0 if no other goroutine can see that. For
	// NoteStart it is the number of the new goroutine.
	Object uint64
	At     int64  // as [Nano] counts
	Events uint64 // how many had been recorded by then
	Stack  NotedStack
}

// A NoteKind says what a goroutine does. Keep in sync with package runtime.
type NoteKind uint8

// The kinds of notes. Those from NoteSend on are signals.
const (
	NoteBranch NoteKind = iota
	NoteRead
	NoteWrite // also precedes each operation on a channel or a sync.Cond, outside of a select
	NoteLock  // it is about to take a mutex, and may have to wait
	NoteUnlock
	NoteYield
	NoteFocus // its next turn is the focus
	NoteSend
	NoteReceive
	NoteClose
	NoteCount  // of a WaitGroup
	NoteAwait  // a WaitGroup or a Cond
	NoteSignal // a Cond
	NoteStart
	NoteBlock
	NoteExit
)

// A NoteState says what an operation on a channel or a sync.Cond finds. Keep in sync with package runtime.
type NoteState uint8

// The bits of a state.
const (
	NotReady  NoteState = 1 << iota // nobody is at the other end, and no buffer helps
	NoWait                          // the goroutine goes on in that case
	Closed                          // the channel is
	OfTimer                         // it is a timer's
	Candidate                       // it is one of several cases of a select statement that are ready
)

// A NotedStack identifies a stack in its journal. It is 0 if a note has none.
type NotedStack uint32

// Recent returns the notes around the focus, or else the last ones.
func (j *Journal) Recent() []Note { return j.noted.recent.all() }

// Signals returns the last of those notes that are signals. They reach further back.
func (j *Journal) Signals() []Note { return j.noted.signals.all() }

// Len returns how many notes the world has made so far.
func (j *Journal) Len() uint64 { return j.noted.count }

// Focused returns the number of the note in focus, or 0.
func (j *Journal) Focused() uint64 { return j.noted.focus }

func (r *ring) all() []Note {
	room := uint64(len(r.notes))
	notes := make([]Note, 0, min(r.written, room))
	for i := r.written - min(r.written, room); i < r.written; i++ {
		n := &r.notes[i%room]
		notes = append(notes, Note{
			Number: n.number, Kind: NoteKind(n.kind), State: NoteState(n.state), Goroutine: uint64(n.goroutine),
			Group: Group(n.group), Object: n.object, At: n.now, Events: n.event, Stack: NotedStack(n.stack),
		})
	}
	return notes
}

// A NotedFrame is a call, with the line at which its function begins.
type NotedFrame struct {
	Frame
	Start int
}

// Frames returns the calls of a stack, without the runtime's own. It also reports whether they are in a
// deferred call that a panic has started.
func (j *Journal) Frames(s NotedStack) (all []NotedFrame, panics bool) {
	if s == 0 {
		return nil, false
	}
	stored := j.noted.stacks[s-1]
	return notedFrames(callsOf(slices.Concat([]uintptr{0}, j.noted.pcs[stored.first:][:stored.frames])))
}

// CurrentFrames returns the calls of the current goroutine in the same form.
func CurrentFrames() []NotedFrame {
	var pcs [128]uintptr
	all, _ := notedFrames(framesOf(pcs[:runtime.Callers(2, pcs[:])]))
	return all
}

func notedFrames(calls iter.Seq[runtime.Frame]) (all []NotedFrame, panics bool) {
	for f := range calls {
		panics = panics || f.Function == "runtime.gopanic"
		if !inRuntime(f) {
			all = append(all, NotedFrame{Frame{Func: f.Function, File: f.File, Line: f.Line}, int(startLine(f))})
		}
	}
	return all, panics
}
