package sim

import (
	"runtime"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/trace"
)

// codeNotes is what a recorded world notes of its program while it runs. It is read when the world is over.
type codeNotes struct {
	branches kernel.Branches
	crashes  map[uint64][]func() []kernel.Stack
	errors   []trace.FailedCall
	left     []trace.Goroutine
	end      time.Duration // when left was noted; 0 before
}

// mostCrashes is for how many crashes a world notes the goroutines that they kill.
const mostCrashes = 100

// noteCrash notes the goroutines of a process that the crash of an event is about to kill.
func (w *World) noteCrash(event uint64, groups []kernel.Group) {
	if c := w.code; c != nil {
		w.recorder.mu.Lock()
		defer w.recorder.mu.Unlock()
		if len(c.crashes) < mostCrashes {
			for _, g := range groups {
				c.crashes[event] = append(c.crashes[event], g.Stacks())
			}
		}
	}
}

// mostErrors is how many failed calls a world notes.
const mostErrors = 10_000

// failedCalls returns the function that notes them, or nil if the world is not recorded.
func (w *World) failedCalls() func(call, file string, err error) {
	if w.code == nil {
		return nil
	}
	return func(call, file string, err error) {
		kernel.Unmarked(0, func() {
			m, _ := kernel.Now()
			c := trace.FailedCall{Call: call, File: file, Error: err.Error(), Goroutine: m.Goroutine, At: w.now(), Next: w.log.Len()}
			if c.Node, _ = w.dir.owner(m.Group); w.supplies(m.Group) {
				return
			}
			c.Place = ownCode.ofCaller()
			w.recorder.mu.Lock()
			defer w.recorder.mu.Unlock()
			if c.Place != "" && len(w.code.errors) < mostErrors {
				w.code.errors = append(w.code.errors, c)
			}
		})
	}
}

// noteEnd notes the goroutines at the first failure, or else when the test's function has returned.
func (w *World) noteEnd() {
	if c := w.code; c != nil {
		kernel.Unmarked(0, func() {
			left, now := w.goroutines(kernel.Stacks()), w.now()
			w.recorder.mu.Lock()
			defer w.recorder.mu.Unlock()
			if c.end == 0 {
				c.left, c.end = left, max(now, 1)
			}
		})
	}
}

// goroutines describes those that have calls of the program, or wait for a connection.
func (w *World) goroutines(stacks []kernel.Stack) (all []trace.Goroutine) {
	var sockets map[uintptr]trace.Socket
	if w.net != nil {
		sockets = hooks.Waiters(w.net)
	}
	for _, s := range stacks {
		g := w.describe(s)
		if socket, ok := sockets[s.Channel]; ok {
			g.Socket = &socket
		}
		if s.Waits != nil && len(s.Waits.Holders) > 0 {
			g.Holder = s.Waits.Holders[0]
			g.Orphaned = s.Waits.Ended
			at := s.Waits.Left
			for _, h := range goroutine(stacks, g.Holder).Holds {
				if !g.Orphaned && h.Same(s.Waits) {
					at = h.Where
				}
			}
			if at.File != "" {
				g.Locked = ownCode.frame(at).Place
			}
		}
		if (g.Frames != nil || g.Socket != nil) && !serves(s) {
			all = append(all, g)
		}
	}
	return all
}

func (w *World) describe(s kernel.Stack) trace.Goroutine {
	g := trace.Goroutine{Number: s.Goroutine, State: waitState(s), Since: w.since(s.Since), Timed: s.Timed, Waker: s.Waker}
	g.Node, _ = w.dir.owner(s.Group)
	g.Supplied = w.supplies(s.Group)
	for _, f := range s.Frames[:max(0, len(s.Frames)-1)] { // the last has only started it
		if ownCode.owns(f.Func) || ownCode.inProgram(f.Func) {
			g.Frames = append(g.Frames, ownCode.frame(f))
		}
	}
	return g
}

// supplies reports whether a group of goroutines is a process of a server that Terrella supplies.
func (w *World) supplies(g kernel.Group) bool {
	n := w.dir.at(g)
	return n != nil && n.isServer()
}

// since returns the virtual time of a moment that the runtime has noted.
func (w *World) since(nano int64) time.Duration { return time.Duration(max(0, nano-w.startNano)) }

func (p *places) frame(f kernel.Frame) trace.Frame {
	name := p.name(&runtime.Frame{Function: f.Func, File: f.File, Line: f.Line})
	return trace.Frame{Place: name, Func: shortFunc(f.Func), Own: p.written(f)}
}

// shortFunc returns the name of a function with only the last part of its package's path.
func shortFunc(name string) string {
	name = strings.ReplaceAll(name, "[...]", "")
	return name[strings.LastIndexByte(name, '/')+1:]
}

// written reports whether the user has written a call: it is in the module of the tests, or in another one that is
// neither downloaded nor vendored.
func (p *places) written(f kernel.Frame) bool {
	return p.owns(f.Func) || p.inProgram(f.Func) && !strings.Contains(f.File, "@v") && !strings.Contains(f.File, "/vendor/")
}

// code returns what a recorded world has noted of its program.
func (o *outcome) code(mask func(string) string) *trace.Code {
	w, notes := o.world, o.world.code
	c := &trace.Code{Errors: notes.errors, Crashes: make(map[uint64][]trace.Goroutine), Left: notes.left, End: notes.end}
	if c.End == 0 { // the kernel has ended it
		c.Left, c.End = w.goroutines(o.result.Stacks), o.result.Elapsed
	}
	for event, groups := range notes.crashes {
		for _, stacks := range groups {
			for _, s := range stacks() {
				if g := w.describe(s); g.Frames != nil && !serves(s) {
					c.Crashes[event] = append(c.Crashes[event], g)
				}
			}
		}
	}
	o.addBranches(c, mask)
	return c
}
