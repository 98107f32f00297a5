package branches

import (
	"context"
	"os"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/snapshot"
)

// References runs references of workload.Serial in branches. They have another seed than the worlds of a sweep, so they
// share their beginning only with each other, and need a stack of their own. A process has one such stack. A branch
// that lacks a reference asks the test's process for it, and runs it from the start if that stack is busy.
//
// Observe and Run do nothing if the receiver is nil.
type References struct {
	pool *Pool

	mu    sync.Mutex
	stack *stack
	// known has run from the start, for knownTask. No branch is believed until another has repeated that.
	known        *pool.Outcome
	knownTask    pool.Task
	checked, off bool
	count        int // of the references that have come from branches
}

// References returns the part of the pool that runs references.
func (p *Pool) References() *References {
	if p.references.pool == nil {
		p.references.pool = p
	}
	return &p.references
}

// Observe is given references that have run from the start, with the real time that each took. Run does nothing until
// there is one.
func (r *References) Observe(t pool.Task, o *pool.Outcome, took time.Duration) {
	if r == nil || snapshot.InCopy() {
		return
	}
	r.pool.allowFor(took) // no world has ended yet, and a slow start must not look like a hang
	r.mu.Lock()
	defer r.mu.Unlock()
	// One existing test may be cheap, and the next one costly.
	if r.known == nil || r.known.Effort < minEffort && t.Scenario.HasTest() {
		// o itself would keep its whole world alive.
		r.known, r.knownTask = &pool.Outcome{Outcome: o.Outcome, Asked: o.Asked, Effort: o.Effort}, t
	}
	r.off = r.off || o.Escaped
}

// Run returns the Branch.Reference of a task, or nil if the caller has to run the task itself. It is called between
// two worlds, and in the test's own process with the lock of the host.
func (r *References) Run(t pool.Task) []byte {
	switch {
	case r == nil, r.pool.Disabled, r.pool.CompareAll:
		return nil
	case snapshot.InCopy():
		return snapshot.Call(encodeTask(t))
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.off || r.known == nil || r.known.Effort < minEffort || r.pool.Host.Obstacle() != nil {
		return nil
	}
	if state := r.pool.Program.State(); r.stack == nil || r.stack.state != state {
		r.closeStack()
		var err error
		if r.stack, err = r.pool.start(state); err != nil {
			r.off = true
			return nil
		}
	}
	return r.run(t)
}

// runFor is Run for a branch of another stack.
func (r *References) runFor(asking *stack, request []byte) []byte {
	if !r.mu.TryLock() {
		return nil
	}
	defer r.mu.Unlock()
	if r.stack == nil || r.stack.state != asking.state {
		return nil
	}
	return r.run(decode(request))
}

func (r *References) run(t pool.Task) []byte {
	got := r.stack.ask(context.Background(), t)
	if got.Resumed && got.Unsound == "" && !r.checked {
		again := r.stack.ask(context.Background(), r.knownTask)
		r.checked = again.Unsound == "" && pool.Compare(r.known, again.outcome(r.knownTask)) == pool.Identical
	}
	// One existing test may get no snapshot, and the next one gain much by it.
	isUseful := got.Resumed && r.checked || !got.Resumed && t.Scenario.HasTest()
	if !isUseful || got.Unsound != "" {
		r.off = true
		r.closeStack()
		return nil
	}
	r.count++
	os.Stdout.WriteString(got.Output)
	return got.Reference
}

// turnOff has all further references run from the start.
func (r *References) turnOff() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.off = true
	r.closeStack()
}

// Close ends the stack. Run starts another when it needs one.
func (r *References) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closeStack()
}

func (r *References) closeStack() {
	if r.stack != nil {
		r.stack.Close()
		r.stack = nil
	}
}
