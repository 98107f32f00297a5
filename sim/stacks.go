package sim

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/internal/trace/hang"
)

// formatStacks prints goroutines, but for the simulator's own.
func formatStacks(w *World, stacks []kernel.Stack) string {
	var b strings.Builder
	for _, s := range stacks {
		if !ours(s) {
			b.WriteString(formatStack(w, s))
		}
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// formatStack prints a goroutine, its node, and the calls that are the program's own. What it waits
// for is said once.
func formatStack(w *World, s kernel.Stack) string {
	var b strings.Builder
	who, incarnation := w.dir.owner(s.Group)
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

// mostWaits is how many places a report names at which goroutines wait.
const mostWaits = 6

// waits says where goroutines of nodes wait, a line for each place in the tests' module: one of them may
// be what a property waits for. Servers that wait for connections, and who only sleeps, are left out.
func waits(all []trace.Goroutine) string {
	nodes := make(map[string][]string)
	for _, g := range all {
		at := g.Own()
		if g.Node == "" || at.Place == "" || g.State == "sleep" {
			continue
		}
		text := fmt.Sprintf("%s (%s) [%s]", at.Place, at.Func, g.State)
		if s := g.Socket; s != nil {
			text += fmt.Sprintf(" for %s, since %v", s.Peer, g.Since.Round(time.Millisecond))
		}
		if !slices.Contains(nodes[text], g.Node) {
			nodes[text] = append(nodes[text], g.Node)
		}
	}
	var lines []string
	for at, who := range nodes {
		slices.Sort(who)
		lines = append(lines, "    "+strings.Join(who, ", ")+": "+at+"\n")
	}
	slices.Sort(lines)
	if n := len(lines) - mostWaits; n > 1 {
		lines = append(lines[:mostWaits], "    and "+source.Count(n, "place")+" more\n")
	}
	if len(lines) == 0 {
		return ""
	}
	return "goroutines wait:\n" + strings.Join(lines, "")
}

// failToCome fails the world because a property has not come true within some time. If a goroutine of a node has hung
// for at least half of that time, the failure is one of stuck work.
func (w *World) failToCome(name, message string, err error, within time.Duration, at plan.Site) {
	f := &failure{property: name, message: unlabelled(message), problem: problemIn(err), site: at}
	kernel.Unmarked(0, func() {
		all := w.goroutines(kernel.Stacks())
		f.stack, f.stuck = []byte(waits(all)), w.hangs(all, within)
	})
	w.failWith(f)
	kernel.Stop()
}

// hangs reports whether a goroutine of a node has hung for certain, for at least half of the time that the test has waited.
func (w *World) hangs(all []trace.Goroutine, waited time.Duration) bool {
	hangs := hang.Find(all, w.now()-max(waited/2, hang.Long))
	return slices.ContainsFunc(hangs, func(h hang.Hang) bool { return h.Certain && h.Chain[0].Node != "" })
}

// serves reports whether a goroutine waits for connections or requests. One that a server has started, and that is in a
// call of the user's code, is at work.
func serves(s kernel.Stack) bool {
	for _, f := range s.Frames {
		switch name := f.Func[strings.LastIndexByte(f.Func, '.')+1:]; {
		case name == "Accept" || name == "Serve" || name == "ListenAndServe":
			return true
		case ownCode.written(f):
			return false
		}
	}
	return false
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

// ours reports whether a goroutine is the simulator's own, with no call of the program in it.
func ours(s kernel.Stack) bool {
	for _, f := range s.Frames {
		if !source.Machinery(f.Func) {
			return false
		}
	}
	return len(s.Frames) > 0
}
