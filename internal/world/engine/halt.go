package engine

import (
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine"
)

// A halt stops all goroutines of a world at a chosen moment, and has a function run in their place.
//
// The simulator gets control only at marks, which are events, changes of disks and system calls of real programs.
// Between two marks, only the memory of Go programs changes. So one run counts the marks before the moment, and a
// second run halts at the last of them.
type halt struct {
	// The first run counts the marks before this step and this time.
	step uint64
	at   time.Duration

	last      uint64 // the mark at which the second run halts
	atFailure bool   // it halts at the failure instead

	maxTime time.Duration // Config.MaxTime, which the test still goes by
	then    func(*World)  // nil in the first run

	mu      turn.Lock // guards what follows
	marks   uint64    // so far
	halted  bool
	session *session // that runs since the halt; may be nil
}

// findMoment runs a world once, and returns the halt that stops it before a step, or else at a time. If both are 0,
// the halt stops it at its failure.
func (p *program) findMoment(c plan.Case, step uint64, at time.Duration) (*halt, error) {
	if len(c.Script) > 0 {
		return nil, errors.New("a schedule of sim.Exhaustive has no room for a command; --at and --step alone show its state")
	}
	h := &halt{step: math.MaxUint64, at: math.MaxInt64, maxTime: p.config.MaxTime}
	if step > 0 {
		h.step = step
	} else if at > 0 {
		if h.at = at; c.Until == 0 || at < c.Until {
			c.Until = at
		}
	}
	o := p.run(c, how{maxSteps: step, halt: h})
	end := o.result.Elapsed
	switch {
	case step > o.result.Steps:
		return nil, fmt.Errorf("step %d is not reached: the last step of the world is %d", step, o.result.Steps)
	case step > 0:
		h.at = end
	case at > end:
		return nil, fmt.Errorf("--at is %v, and the world ends at %v", at, end)
	case at > 0:
	case o.failure == nil:
		return nil, errors.New("the world does not fail, so choose a moment with --at or --step")
	case o.world.failure != nil:
		h.atFailure, h.at = true, o.failure.At
	default: // it has ended by a deadlock or a limit
		h.at = end
	}
	if h.last = h.marks; h.last == 0 {
		return nil, errors.New("the world has no nodes yet at that moment")
	}
	return h, nil
}

// runUntil runs a world up to the moment that findMoment has found, and calls f inside it. The world ends when f
// returns. It reports whether the moment came.
func (p *program) runUntil(c plan.Case, h *halt, f func(*World)) bool {
	// The limits are for the test, which has kept to them up to that moment.
	defer func(own testConfig) { p.config = own }(p.config)
	p.config.MaxTime, p.config.MaxSteps, p.config.maxWait, p.config.MaxReal, c.Until = 0, 0, 0, 0, 0
	h.then = f
	p.run(c, how{halt: h})
	return h.halted
}

// enter is called before a world begins. Like mark and failing, it does nothing without a halt.
func (h *halt) enter(w *World) {
	if h != nil {
		w.halt, w.config.MaxTime, h.marks = h, h.maxTime, 0
	}
}

// mark is called at each mark, perhaps with locks held.
func (h *halt) mark(w *World) {
	if h == nil {
		return
	}
	m, inWorld := kernel.Now()
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case h.halted || !inWorld:
	case h.then != nil:
		if h.marks++; h.marks == h.last && !h.atFailure {
			h.begin(w)
		}
	case m.Step < h.step && kernel.Since(w.nodes.Start) < h.at:
		h.marks++
	}
}

// called is told of each system call of a real program.
func (h *halt) called(w *World, c machine.RealCall) {
	h.mark(w)
	if _, s := h.state(); s != nil {
		s.called(c)
	}
}

// marker returns a function that calls mark, or nil without a halt.
func (h *halt) marker(w *World) func() {
	if h == nil {
		return nil
	}
	return func() { h.mark(w) }
}

// failing is called by a goroutine that is about to fail the world. In the second run it does not return, because the
// goroutine would go on to end the world.
func (h *halt) failing(w *World, f *failure) {
	if h == nil || h.then == nil || !kernel.InWorld() {
		return
	}
	switch halted, s := h.state(); {
	case s != nil:
		s.end(0, errors.New("the world failed while the command ran: "+f.Message))
	case halted:
	case h.atFailure:
		h.mu.Lock()
		h.begin(w)
		h.mu.Unlock()
	default:
		return // the test goes on after an error, or the moment will not come
	}
	kernel.Unmarked(0, func() { select {} })
}

// begin is called with the lock held.
func (h *halt) begin(w *World) {
	h.halted = true
	kernel.Alone(w.key.Name("halt"), func() {
		kernel.Sleep(h.at - w.Elapsed())
		h.then(w)
		kernel.Stop()
	})
}

// attach has a session told of what happens from now on.
func (h *halt) attach(s *session) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.session = s
}

func (h *halt) state() (halted bool, s *session) {
	if h == nil {
		return false, nil
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.halted, h.session
}

// hasBegun reports whether the world has halted, so that no further fault may begin.
func (h *halt) hasBegun() bool {
	halted, _ := h.state()
	return halted
}
