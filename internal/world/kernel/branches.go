package kernel

import (
	"cmp"
	"iter"
	"runtime"
	"slices"
)

// Branches are the branches of the program that a world has taken: the bodies of its functions, of if and else, and of
// cases. The compiler of the toolchain marks them. To note them leaves no mark in the run.
type Branches struct {
	// Events points to the number of events that the world has recorded so far.
	// If it is nil, the world only notes which branches it takes, for [Branches.Set]. That costs
	// little, and such Branches may serve one world after another.
	Events *uint64

	noted   branches
	earlier []uintptr // see Restart
}

// rare is how many times a group of goroutines may take a branch for each of them to be noted. Of more frequent
// branches only the first and the last time are known. It is the same as trace.RareTimes.
const rare = 4

// These three types are declared again in package runtime.

type branches struct {
	events *uint64
	counts []branchCount
	taken  []branchTaken
	first  uint32
	known  int
	total  uint64
	set    []uintptr
	filled []uint32
}

type branchCount struct {
	pc           uintptr
	group, count uint32
	first, last  uint32
}

type branchTaken struct {
	order, event, num uint64
	now               int64
	entry             uint32
	stack             [32]uintptr
}

// mostBranches is how many different branches a world notes. Those of each group count apart.
const mostBranches = 1 << 16

// mostInSet is the same for a world that only notes which they are.
const mostInSet = 1 << 18

func (b *Branches) prepare() *branches {
	if b.Events == nil {
		if b.noted.set == nil {
			b.noted.set, b.noted.filled = make([]uintptr, 2*mostInSet), make([]uint32, 0, mostInSet)
		}
		b.Restart()
		b.earlier = b.earlier[:0]
		return &b.noted
	}
	b.noted = branches{
		events: b.Events, first: rare - 1, known: 0, total: 0,
		counts: make([]branchCount, 2*mostBranches), taken: make([]branchTaken, 0, 3*mostBranches),
	}
	return &b.noted
}

// A Branch identifies one in this process.
type Branch uintptr

// Frame returns where it begins.
func (b Branch) Frame() Frame { return caller(uintptr(b)) }

// Set yields the branches that a world without Events has taken. After a restart, some may come twice.
func (b *Branches) Set(yield func(Branch) bool) {
	for _, pc := range b.earlier {
		if !yield(Branch(pc)) {
			return
		}
	}
	b.SinceRestart(yield)
}

// Restart begins anew to note the branches of such a world, for [Branches.SinceRestart] and [Branches.Len].
//
//go:norace
func (b *Branches) Restart() {
	for _, at := range b.noted.filled {
		b.earlier = append(b.earlier, b.noted.set[at])
		b.noted.set[at] = 0
	}
	b.noted.filled = b.noted.filled[:0]
}

// SinceRestart yields the branches that such a world has taken since it began, or since the latest restart.
func (b *Branches) SinceRestart(yield func(Branch) bool) {
	for _, at := range b.noted.filled {
		if !yield(Branch(b.noted.set[at])) {
			return
		}
	}
}

// Len returns how many branches such a world has taken so far.
func (b *Branches) Len() int { return len(b.noted.filled) }

// A Taken is one time that a goroutine has taken a branch.
type Taken struct {
	Branch    Frame
	Goroutine uint64
	Group     Group
	At        int64  // as [Nano] counts
	Events    uint64 // how many had been recorded by then
	// Times is how often the group has taken the branch in the whole run. It is set only at the first time.
	Times int

	stack []uintptr
}

// Frames returns the stack, which begins with the branch. A deep one lacks some calls in its middle.
func (t Taken) Frames() []Frame { return expand(t.stack) }

// Panics reports whether the branch is in a deferred call that a panic has started.
func (t Taken) Panics() bool {
	end := slices.Index(t.stack[1:], 0) + 1
	return slices.ContainsFunc(t.stack[:cmp.Or(end, len(t.stack))], func(pc uintptr) bool {
		return runtime.FuncForPC(pc).Name() == "runtime.gopanic"
	})
}

// All yields the times that were noted in some groups, in the order of the run.
func (b *Branches) All(wanted func(Group) bool) iter.Seq[Taken] {
	var order []uint32
	for i := range uint32(len(b.noted.taken)) {
		c := &b.noted.counts[b.noted.taken[i].entry]
		if (c.count <= rare || i == c.first || i == c.last) && wanted(Group(c.group)) {
			order = append(order, i)
		}
	}
	slices.SortFunc(order, func(i, j uint32) int { return cmp.Compare(b.noted.taken[i].order, b.noted.taken[j].order) })
	return func(yield func(Taken) bool) {
		for _, i := range order {
			t := &b.noted.taken[i]
			c := &b.noted.counts[t.entry]
			one := Taken{caller(c.pc), t.num, Group(c.group), t.now, t.event, 0, t.stack[:]}
			if i == c.first {
				one.Times = int(c.count)
			}
			if !yield(one) {
				return
			}
		}
	}
}
