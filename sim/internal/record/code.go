package record

import (
	"time"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/sim/internal/place"
)

// codeNotes is what a recorded world notes of its program while it runs. It is read when the world is over.
type codeNotes struct {
	branches kernel.Branches
	journal  kernel.Journal
	crashes  map[uint64][]func() []kernel.Stack
	errors   []trace.FailedCall
	left     []trace.Goroutine
	failing  []kernel.NotedFrame // the stack of the goroutine that has noted the end
	end      time.Duration       // when left was noted; 0 before
}

// Branches returns where the kernel notes the branches that the program takes, or nil.
func (r *Recorder) Branches() *kernel.Branches {
	if r == nil {
		return nil
	}
	return &r.code.branches
}

// mostCrashes is for how many crashes a world notes the goroutines that they kill.
const mostCrashes = 100

// Crashing notes the goroutines of a process that the crash of an event is about to kill.
func (r *Recorder) Crashing(event uint64, groups []kernel.Group) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if c := &r.code; len(c.crashes) < mostCrashes {
		for _, g := range groups {
			c.crashes[event] = append(c.crashes[event], g.Stacks())
		}
	}
}

// mostErrors is how many failed calls a world notes.
const mostErrors = 10_000

// FailedCalls returns the function by which a machine reports them, or nil.
func (r *Recorder) FailedCalls() func(call, file string, err error) {
	if r == nil {
		return nil
	}
	return func(call, file string, err error) {
		kernel.Unmarked(0, func() {
			m, _ := kernel.Now()
			c := trace.FailedCall{Call: call, File: file, Error: err.Error(), Goroutine: m.Goroutine, At: r.now(), Next: r.log.Len()}
			if c.Node, _ = r.nodes.Owner(m.Group); r.nodes.Supplies(m.Group) {
				return
			}
			caller := place.Responsible()
			r.mu.Lock()
			defer r.mu.Unlock()
			if caller != nil && len(r.code.errors) < mostErrors {
				c.Place = place.Name(caller)
				r.code.errors = append(r.code.errors, c)
			}
		})
	}
}

func (r *Recorder) now() time.Duration { return kernel.WorldTime().Sub(r.nodes.Start) }

// NoteEnd notes the goroutines at the first failure, or else when the test's function has returned.
func (r *Recorder) NoteEnd() {
	if r == nil {
		return
	}
	kernel.Unmarked(0, func() {
		left, now := r.nodes.Goroutines(kernel.Stacks()), r.now()
		r.mu.Lock()
		defer r.mu.Unlock()
		if c := &r.code; c.end == 0 {
			c.left, c.end, c.failing = left, max(now, 1), kernel.CurrentFrames()
		}
	})
}

// codeOf returns what a world has noted of its program, apart from its branches.
func (r *Recorder) codeOf(end kernel.Result) *trace.Code {
	notes := &r.code
	c := &trace.Code{Errors: notes.errors, Crashes: make(map[uint64][]trace.Goroutine), Left: notes.left, End: notes.end}
	if c.End == 0 { // the kernel has ended it
		c.Left, c.End = r.nodes.Goroutines(end.Stacks), end.Elapsed
	}
	for event, groups := range notes.crashes {
		for _, stacks := range groups {
			if killed := r.nodes.AtWork(stacks()); killed != nil {
				c.Crashes[event] = append(c.Crashes[event], killed...)
			}
		}
	}
	return c
}
