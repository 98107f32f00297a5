package engine

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// judge returns the failure of a world that ended without reporting one itself.
func (p *program) judge(o *outcome) *failure {
	f := &failure{Failure: results.Failure{Step: o.result.Steps, At: o.result.Elapsed}}
	if end := &o.result.Outcome; o.result.Circled && (*end == kernel.StepLimit || *end == kernel.TimeLimit) {
		*end = kernel.LockCycle // the limit has come before the patience with that circle ran out
	}
	switch o.result.Outcome {
	case kernel.Deadlock, kernel.LockCycle, kernel.Unserved:
		f.Waits, f.problem.Wrong = waitingSite(o.result.Stacks), trace.Deadlock
	case kernel.Livelock, kernel.Stuck, kernel.StepLimit, kernel.TimeLimit, kernel.RealLimit, kernel.MemoryLimit:
		f.Ended = plan.ByLimit
	}
	stacks := func() string {
		return "; the goroutines at that point:\n" + o.world.nodes.FormatStacks(o.result.Stacks)
	}
	switch o.result.Outcome {
	case kernel.Done:
		if o.returned || o.world.skipped || o.world.leftOut {
			return nil
		}
		f.Message = "the test's function ended by runtime.Goexit"
	case kernel.Deadlock:
		f.Property = "deadlock"
		f.Message = "all goroutines are blocked, and no timer is pending\n" +
			o.world.nodes.FormatStacks(o.result.Stacks)
	case kernel.Unserved:
		f.Property = "deadlock"
		f.Message = fmt.Sprintf("all goroutines are blocked, some of them on a channel, timer or WaitGroup that "+
			"was made outside of the world, and nothing woke them within %v of real time (Config.Watchdog):\n%s",
			p.config.Watchdog, o.world.nodes.FormatStacks(o.result.Stacks))
	case kernel.LockCycle:
		f.Property = "deadlock"
		f.Message = "some goroutines are waiting for each other's locks, while the rest keep running:\n" +
			o.world.nodes.FormatStacks(waiting(o.result.Stacks))
	case kernel.Livelock:
		f.Property = "livelock"
		f.Message = fmt.Sprintf("goroutines kept running for at least %d scheduling decisions, "+
			"without waiting for time to pass (Config.MaxStill)%s", p.config.MaxStill, stacks())
	case kernel.Stuck:
		f.Property = "no yield"
		f.Message = fmt.Sprintf("a goroutine ran for %v of real time without coming to a scheduling point "+
			"(Config.Watchdog; set Config.Preempt to preempt it instead)%s", p.config.Watchdog, stacks())
	case kernel.StepLimit:
		f.Property = "step limit"
		f.Message = fmt.Sprintf("%d scheduling decisions were made without the test ending (Config.MaxSteps)%s",
			o.result.Steps, stacks())
	case kernel.TimeLimit:
		f.Property = "time limit"
		f.Message = fmt.Sprintf("virtual time reached %v without the test ending (Config.MaxTime)%s", p.config.MaxTime,
			stacks())
	case kernel.RealLimit:
		f.Property = "real-time limit"
		f.Message = fmt.Sprintf("the world took more than %v of real time (Config.MaxReal)%s", p.config.MaxReal, stacks())
	case kernel.MemoryLimit:
		f.Property = "memory limit"
		f.Message = fmt.Sprintf("the heap of the process grew beyond %d MB (Config.MaxMemory)%s",
			p.config.MaxMemory>>20, stacks())
	case kernel.Overflow:
		o.world.overflowed(f, o.result.Stacks)
	case kernel.Diverged:
		return nil // whoever compares runs tells
	default:
		f.Message = "the world ended for an unknown reason: " + o.result.Outcome.String()
	}
	return f
}

// overflowed describes the failure of a goroutine whose stack has grown too large. That is the goroutine
// with the longest stack.
func (w *World) overflowed(f *failure, stacks []kernel.Stack) {
	s := slices.MaxFunc(stacks, func(a, b kernel.Stack) int { return len(a.Frames) - len(b.Frames) })
	// The innermost and the outermost calls may be any, but those of the recursion come again and again.
	times := make(map[kernel.Frame]int)
	for _, frame := range s.Frames {
		times[frame]++
	}
	repeated := slices.DeleteFunc(slices.Clone(s.Frames), func(frame kernel.Frame) bool { return times[frame] < 3 })
	slices.SortFunc(repeated, func(a, b kernel.Frame) int { return cmp.Or(cmp.Compare(a.Func, b.Func), a.Line-b.Line) })
	s.State, s.Frames = "stack overflow", slices.Compact(repeated)
	f.Node, _ = w.nodes.Owner(s.Group)
	f.Ended, f.Site = plan.ByPanic, place.OfPanic(s)
	f.Property, f.Message = "stack overflow", "the stack of a goroutine has grown beyond Go's limit (debug.SetMaxStack)"
	f.stack = []byte("these calls repeat in " + w.nodes.FormatStack(s))
}

// awaitCircle is called at the end of a world. If goroutines wait for each other's locks, it lets time pass
// until that ends or counts as a deadlock. Whoever is to unlock one may wait for a node that is paused or
// cut off, so such faults end first. A search of all schedules waits only for a circle that may open.
func (w *World) awaitCircle(steered bool) {
	if kernel.CircleMayOpen() {
		w.injector.Heal()
		w.nodes.Net.Heal()
		for _, n := range w.nodes.All() {
			if n.Running() {
				n.Revive()
			}
		}
	} else if steered {
		return
	}
	kernel.AwaitCircle()
}

// followCutCircle decides whether a long wait for a lock was a deadlock, if a fault has ended the waiting process
// before that was clear. It runs the world again with only the faults that came before each such one, and returns
// the first run that fails. Otherwise it returns o. If the test itself has ended the process, no run can tell, and
// the user has to.
func (p *program) followCutCircle(o *outcome, h how) *outcome {
	if o.result.Cut.Func == "" || o.failure != nil {
		return o
	}
	if h.maxSteps > 0 || h.steered != nil || h.halt != nil || h.script != nil { // the caller wants this very run
		return o
	}
	h.Steps, h.Compare, h.branch = nil, nil, nil
	var earlier []string
	stillCut := true // by the test, since no run without a fault has got past the wait
	for _, a := range o.world.injector.Begun() {
		if a.Fault.Spec().Ending {
			c := o.detail().Case.Clone()
			c.Faults = slices.DeleteFunc(c.Faults, func(f faults.Fault) bool {
				return !f.Spec().Setting && !slices.Contains(earlier, f.String())
			})
			longer := p.runToVerdict(c, h)
			if longer.failure != nil {
				return longer
			}
			stillCut = stillCut && longer.result.Cut.Func != ""
		}
		earlier = append(earlier, a.Fault.String())
	}
	if at := o.result.Cut; stillCut {
		place := fmt.Sprintf("%s:%d", source.ShortFile(at.File), at.Line)
		p.warnOnce(place, fmt.Sprintf("at seed 0x%x, a goroutine had waited at %s for more than a minute when the test "+
			"ended its process. It held that lock itself, or one that the holder was waiting for. That is a deadlock, unless "+
			"another goroutine was going to unlock the mutex", o.input.Seed, place))
	}
	return o
}

// waitingSite returns a place in the program that waits for a lock of another goroutine, or nil. Of
// several it is the one whose function comes first by its name, whatever the order of the goroutines.
func waitingSite(stacks []kernel.Stack) *plan.Site {
	var best *plan.Site
	for _, s := range waiting(stacks) {
		for _, f := range s.Frames {
			if !source.Blamed(f.Func) || source.Standard(f.Func, source.TestPackage()) {
				continue
			}
			if best == nil || f.Func < best.Func {
				best = &plan.Site{Func: f.Func, File: source.ShortFile(f.File), Line: f.Line}
			}
			break
		}
	}
	return best
}

// waiting returns the goroutines that wait for a lock.
func waiting(stacks []kernel.Stack) []kernel.Stack {
	var out []kernel.Stack
	for _, s := range stacks {
		if s.Waits != nil {
			out = append(out, s)
		}
	}
	return out
}

// panicked is called by a goroutine of the world that panics and is not recovered. It does not return.
func (w *World) panicked(v any) {
	m, _ := kernel.Now()
	who := "the test's function"
	if m.Goroutine > 1 {
		who = fmt.Sprintf("goroutine %d", m.Goroutine)
	}
	if n := w.nodes.At(m.Group); n != nil {
		who += " of node " + n.Name
	}
	w.panicIn(who, v)
}

// panicIn fails the world for a panic, or crashes the node if that is what the configuration wants.
func (w *World) panicIn(what string, v any) {
	values := append(kernel.Panics(), v)
	message := fmt.Sprintf("panic in %s: %s", what, node.PanicText(values))
	panicked := kernel.PanicStack()
	stack := w.nodes.FormatStack(panicked)
	if n := w.nodes.Current(); n != nil {
		n.Panicked(values, message, stack)
		message += n.Advice()
	}
	w.failWith(&failure{
		Failure: results.Failure{
			Message: message, Site: place.OfPanic(panicked), Ended: plan.ByPanic,
			Refusal: w.passesOnRefusal(message, values),
		},
		stack: []byte(stack), caller: place.CallerOfPanic(panicked),
	})
	w.endAtFailure()
}
