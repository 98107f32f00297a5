package kernel

import (
	"iter"
	"runtime"
	"slices"
)

// Branches are the branches of the program that a world has taken: the bodies of its functions, of if and else, and of
// cases. The compiler of the toolchain marks them. To note them leaves no mark in the run.
type Branches struct {
	// Events points to the number of events that the world has recorded so far.
	Events *uint64

	noted branches
}

// Rare is how many times of each branch are noted one by one. Later times are only counted.
const Rare = 4

// These three types are declared again in package runtime.

type branches struct {
	events *uint64
	counts []branchCount
	taken  []branchTaken
	first  uint32
	known  int
}

type branchCount struct {
	pc    uintptr
	count uint32
}

type branchTaken struct {
	event, num uint64
	now        int64
	group      uint32
	stack      [24]uintptr
}

// mostBranches is how many different branches a world notes.
const mostBranches = 1 << 15

func (b *Branches) prepare() *branches {
	b.noted = branches{
		events: b.Events, first: Rare, known: 0,
		counts: make([]branchCount, 2*mostBranches), taken: make([]branchTaken, 0, 2*mostBranches),
	}
	return &b.noted
}

// Counts yields each branch that was taken, and how often. A line that was inlined may come several times.
func (b *Branches) Counts() iter.Seq2[Frame, int] {
	return func(yield func(Frame, int) bool) {
		for _, c := range b.noted.counts {
			if c.pc != 0 && !yield(caller(c.pc), int(c.count)) {
				return
			}
		}
	}
}

// A Taken is one time that a goroutine has taken a branch.
type Taken struct {
	Branch    Frame
	Goroutine uint64
	Group     Group
	At        int64  // as [Nano] counts
	Events    uint64 // how many had been recorded by then

	stack []uintptr
}

// Frames returns the stack, which begins with the branch.
func (t Taken) Frames() []Frame { return expand(t.stack) }

// Panics reports whether the branch is in a deferred call that a panic has started.
func (t Taken) Panics() bool {
	return slices.ContainsFunc(t.stack, func(pc uintptr) bool { return runtime.FuncForPC(pc).Name() == "runtime.gopanic" })
}

// First yields the first times of all branches, in the order of the run.
func (b *Branches) First() iter.Seq[Taken] {
	return func(yield func(Taken) bool) {
		for i := range b.noted.taken {
			t := &b.noted.taken[i]
			if !yield(Taken{caller(t.stack[1]), t.num, Group(t.group), t.now, t.event, t.stack[:]}) {
				return
			}
		}
	}
}
