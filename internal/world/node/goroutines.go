package node

import (
	"fmt"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// This file says whose a goroutine is and where it stands, for reports and for traces.

// FormatStacks prints goroutines, but for the simulator's own.
func (c *Cluster) FormatStacks(stacks []kernel.Stack) string {
	var b strings.Builder
	for _, s := range stacks {
		if !place.OfSimulator(s) {
			b.WriteString(c.FormatStack(s))
		}
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// FormatStack prints a goroutine, its node, and the calls that are the program's own. What it waits
// for is said once.
func (c *Cluster) FormatStack(s kernel.Stack) string {
	var b strings.Builder
	who, incarnation := c.Owner(s.Group)
	switch {
	case who == "":
		who = "world"
	case incarnation > 0:
		who = fmt.Sprintf("node %s, start %d", who, incarnation+1)
	default:
		who = "node " + who
	}
	fmt.Fprintf(&b, "goroutine %d [%s] (%s)\n", s.Goroutine, s.State, who)
	if s.Waits != nil {
		fmt.Fprintf(&b, "    waits for a lock %s\n", holders(s.Waits.Holders, s.Goroutine))
		if at := s.Waits.Left; at.File != "" {
			fmt.Fprintf(&b, "    which was locked at %s:%d, by a goroutine that has ended\n", source.ShortFile(at.File), at.Line)
		}
	}
	for _, h := range s.Holds {
		if h.Where.File == "" || source.Machinery(h.Where.Func) {
			continue // the simulator's own lock
		}
		fmt.Fprintf(&b, "    %s, at %s:%d\n", h.How, source.ShortFile(h.Where.File), h.Where.Line)
	}
	above := b.Len()
	for _, f := range s.Frames {
		if f == kernel.DeferredFrame && b.Len() > above {
			b.WriteString("    in a deferred call, after this had panicked:\n")
		} else if f != kernel.DeferredFrame && !source.Machinery(f.Func) && !strings.HasPrefix(f.Func, "sync.") {
			fmt.Fprintf(&b, "    %s:%d  %s\n", source.ShortFile(f.File), f.Line, f.Func)
		}
	}
	return b.String()
}

// holders tells a goroutine who holds the lock that it waits for.
func holders(nums []uint64, self uint64) string {
	switch {
	case len(nums) == 0:
		return "of a goroutine that is not in this world"
	case len(nums) == 1 && nums[0] == self:
		return "that it holds itself"
	}
	var b strings.Builder
	for i, n := range nums {
		if i > 0 {
			b.WriteString(", ")
		} else {
			b.WriteString("of ")
		}
		fmt.Fprintf(&b, "goroutine %d", n)
	}
	return b.String()
}

// Goroutines describes those that have calls of the program, or wait for a connection.
func (c *Cluster) Goroutines(stacks []kernel.Stack) (all []trace.Goroutine) {
	var sockets map[uintptr]trace.Socket
	if c.Net != nil {
		sockets = hooks.OfNetwork(c.Net).Waiters()
	}
	for _, s := range stacks {
		g := c.describe(s)
		if socket, ok := sockets[s.Channel]; ok {
			g.Socket = &socket
		}
		if s.Waits != nil && len(s.Waits.Holders) > 0 {
			g.Holder = s.Waits.Holders[0]
			g.Orphaned = s.Waits.Ended
			at := s.Waits.Left
			for _, h := range Goroutine(stacks, g.Holder).Holds {
				if !g.Orphaned && h.Same(s.Waits) {
					at = h.Where
				}
			}
			if at.File != "" {
				g.Locked = place.Frame(at).Place
			}
		}
		if (g.Frames != nil || g.Socket != nil) && !serves(s) {
			all = append(all, g)
		}
	}
	return all
}

func (c *Cluster) describe(s kernel.Stack) trace.Goroutine {
	g := trace.Goroutine{Number: s.Goroutine, State: waitState(s), Since: c.Since(s.Since), Timed: s.Timed, Waker: s.Waker}
	g.Node, _ = c.Owner(s.Group)
	g.Supplied = c.Supplies(s.Group)
	for _, f := range s.Frames[:max(0, len(s.Frames)-1)] { // the last has only started it
		if place.InProgram(f.Func) {
			g.Frames = append(g.Frames, place.Frame(f))
		} else if g.Frames == nil && !source.Machinery(f.Func) {
			g.Inside = place.ShortFunc(f.Func)
		}
	}
	return g
}

// Supplies reports whether a group of goroutines is a process of a server that Terrella supplies.
func (c *Cluster) Supplies(g kernel.Group) bool {
	n := c.At(g)
	return n != nil && n.Server
}

// Since returns the virtual time of a moment that the runtime has noted.
func (c *Cluster) Since(nano int64) time.Duration { return time.Duration(max(0, nano-c.StartNano)) }

// waitState returns what a goroutine waits for, as Go would say it. The simulator's sockets and pipes wait on channels.
func waitState(s kernel.Stack) string {
	for _, f := range s.Frames {
		switch pkg := source.PackageOf(f.Func); {
		case strings.HasPrefix(s.State, "runnable"):
		case pkg == "internal/poll", source.Machinery(f.Func) && strings.HasSuffix(pkg, "terrella/net"):
			return "IO wait"
		case source.Machinery(f.Func):
			continue
		}
		break
	}
	return s.State
}

// serves reports whether a goroutine waits for connections or requests. One that a server has started, and that is in a
// call of the user's code, is at work.
func serves(s kernel.Stack) bool {
	for _, f := range s.Frames {
		switch name := f.Func[strings.LastIndexByte(f.Func, '.')+1:]; {
		case name == "Accept" || name == "Serve" || name == "ListenAndServe":
			return true
		case place.Written(f):
			return false
		}
	}
	return false
}

// Goroutine returns the stack of a goroutine by its number, or the zero Stack.
func Goroutine(all []kernel.Stack, number uint64) kernel.Stack {
	for _, s := range all {
		if s.Goroutine == number {
			return s
		}
	}
	return kernel.Stack{}
}
