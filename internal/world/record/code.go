package record

import (
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// codeNotes is what a recorded world notes of its program while it runs. It is read when the world is over.
type codeNotes struct {
	branches kernel.Branches
	journal  kernel.Journal
	errors   []failedCall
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

func (r *Recorder) now() time.Duration { return kernel.WorldTime().Sub(r.nodes.Start) }

// NoteEnd notes the goroutines at the first failure, or else when the test's function has returned.
func (r *Recorder) NoteEnd() {
	if r == nil {
		return
	}
	kernel.Aside(func() {
		left, now := r.nodes.Goroutines(kernel.Stacks()), r.now()
		r.mu.Lock()
		defer r.mu.Unlock()
		if c := &r.code; c.end == 0 {
			c.left, c.end, c.failing = left, max(now, 1), kernel.CurrentFrames()
		}
	})
}

// codeOf returns what a world has noted of its program, apart from its branches and errors.
func (r *Recorder) codeOf(end kernel.Result) *trace.Code {
	notes := &r.code
	c := &trace.Code{Left: notes.left, End: notes.end}
	if c.End == 0 { // the kernel has ended it
		c.Left, c.End = r.nodes.Goroutines(end.Stacks), end.Elapsed
	}
	return c
}
