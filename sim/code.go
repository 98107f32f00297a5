package sim

import (
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/trace"
)

// codeNotes is what a recorded world notes of its program while it runs. It is read when the world is over.
type codeNotes struct {
	branches kernel.Branches
	crashes  map[uint64]func() []kernel.Stack
	left     []trace.Goroutine
	end      time.Duration // when left was noted; 0 before
}

// mostCrashes is for how many crashes a world notes the goroutines that they kill.
const mostCrashes = 100

// noteCrash notes the goroutines of a process that the crash of an event is about to kill.
func (w *World) noteCrash(event uint64, g kernel.Group) {
	if c := w.code; c != nil {
		w.recorder.mu.Lock()
		defer w.recorder.mu.Unlock()
		if len(c.crashes) < mostCrashes {
			c.crashes[event] = g.Stacks()
		}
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
	for _, f := range s.Frames[:max(0, len(s.Frames)-1)] { // the last has only started it
		if ownCode.owns(f.Func) || ownCode.inProgram(f.Func) {
			g.Frames = append(g.Frames, ownCode.frame(f))
		}
	}
	return g
}

// since returns the virtual time of a moment that the runtime has noted.
func (w *World) since(nano int64) time.Duration { return time.Duration(max(0, nano-w.startNano)) }

func (p *places) frame(f kernel.Frame) trace.Frame {
	name := p.name(&runtime.Frame{Function: f.Func, File: f.File, Line: f.Line})
	fn := strings.ReplaceAll(f.Func, "[...]", "")
	return trace.Frame{Place: name, Func: fn[strings.LastIndexByte(fn, '/')+1:], Own: p.written(f)}
}

// written reports whether the user has written a call: it is in the module of the tests, or in another one that is
// neither downloaded nor vendored.
func (p *places) written(f kernel.Frame) bool {
	return p.owns(f.Func) || p.inProgram(f.Func) && !strings.Contains(f.File, "@v") && !strings.Contains(f.File, "/vendor/")
}

// code returns what a recorded world has noted of its program.
func (o *outcome) code(mask func(string) string) *trace.Code {
	w, notes := o.world, o.world.code
	c := &trace.Code{Times: make(map[string]int), Crashes: make(map[uint64][]trace.Goroutine), Left: notes.left, End: notes.end}
	if c.End == 0 { // the kernel has ended it
		c.Left, c.End = w.goroutines(o.result.Stacks), o.result.Elapsed
	}
	for event, stacks := range notes.crashes {
		for _, s := range stacks() {
			if g := w.describe(s); g.Frames != nil && !serves(s) {
				c.Crashes[event] = append(c.Crashes[event], g)
			}
		}
	}
	for f, n := range notes.branches.Counts() {
		c.Times[ownCode.frame(f).Place] += n
	}
	files, told, fakes := make(sources), make(map[string]bool), make(map[kernel.Group]bool)
	for t := range notes.branches.First() {
		b := trace.Branch{Frame: ownCode.frame(t.Branch), Goroutine: t.Goroutine, At: w.since(t.At), Next: t.Events}
		if f := o.failure; f != nil && f.stack != nil && b.At == f.at && t.Panics() {
			break // all else is the cleanup after the panic that has failed the world
		}
		if c.Times[b.Place] > kernel.Rare && told[b.Place] || !b.Own && !ownCode.inProgram(t.Branch.Func) {
			continue
		}
		told[b.Place] = true
		frames := t.Frames()
		fakes[t.Group] = fakes[t.Group] || slices.ContainsFunc(frames, fake)
		lead, text := files.quote(t.Branch)
		if fakes[t.Group] {
			continue
		}
		if i := slices.IndexFunc(frames, ownCode.written); i >= 0 && !b.Own {
			b.Caller = ownCode.frame(frames[i]).Place
		}
		b.Node, _ = w.dir.owner(t.Group)
		b.Lead, b.Text = mask(lead), mask(text)
		c.Branches = append(c.Branches, b)
	}
	return c
}

// fake reports whether a call belongs to one of Terrella's own servers.
func fake(f kernel.Frame) bool { return strings.Contains(f.Func, "/sim/services/servers/") }

// sources has the lines of the source files that were read.
type sources map[string][]string

// quote returns the line of a frame, and the line above it that opens its block. Both are empty without the file.
func (s sources) quote(f kernel.Frame) (lead, text string) {
	lines, ok := s[f.File]
	if !ok {
		lines = source.Lines(f.File)
		s[f.File] = lines
	}
	if f.Line < 1 || f.Line > len(lines) {
		return "", ""
	}
	indent := func(line string) int { return len(line) - len(strings.TrimLeft(line, "\t ")) }
	line := lines[f.Line-1]
	for _, above := range slices.Backward(lines[:f.Line-1]) {
		if t := strings.TrimSpace(above); t != "" && !strings.HasPrefix(t, "//") {
			if indent(above) < indent(line) && strings.ContainsAny(t, "{:") {
				lead = t
			}
			break
		}
	}
	return lead, strings.TrimSpace(line)
}
