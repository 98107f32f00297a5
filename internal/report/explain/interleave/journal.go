package interleave

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A step is one of a journal, with its site.
type step struct {
	*trace.Step
	*trace.Site
	index int   // in the journal
	nth   int   // among the steps of its goroutine
	guard *step // has taken the innermost lock that its goroutine holds; nil if none is known
	calls bool  // the steps before it are those of a function that it has called
	uses  []use
}

// A journal has the steps of a run, also by goroutine.
type journal struct {
	steps []*step
	of    map[uint64][]*step
	// holders has the steps that have taken each lock which is still held at the end.
	holders map[uint64][]*step
}

// read returns nil if a run has no journal. It skips the steps that a damaged file has no site for.
func read(stored *trace.Journal) *journal {
	if stored == nil {
		return nil
	}
	j := &journal{of: make(map[uint64][]*step)}
	for i := range stored.Steps {
		s := &stored.Steps[i]
		if s.Site < 0 || s.Site >= len(stored.Sites) {
			continue
		}
		added := &step{Step: s, Site: &stored.Sites[s.Site], index: len(j.steps), nth: len(j.of[s.Goroutine])}
		added.calls = added.nth > 0 && j.last(s.Goroutine).depth() > added.depth()
		added.uses = added.findUses()
		j.steps, j.of[s.Goroutine] = append(j.steps, added), append(j.of[s.Goroutine], added)
	}
	j.followLocks()
	return j
}

// before returns up to so many steps of a goroutine that come before one of its steps, the nearest first.
func (j *journal) before(s *step, most int) []*step {
	earlier := slices.Clone(j.of[s.Goroutine][max(s.nth-most, 0):s.nth])
	slices.Reverse(earlier)
	return earlier
}

// after does the same for the steps that follow.
func (j *journal) after(s *step, most int) []*step {
	return first(j.of[s.Goroutine][s.nth+1:], most)
}

func first(steps []*step, most int) []*step { return steps[:min(len(steps), most)] }

// last returns the last step of a goroutine, or nil.
func (j *journal) last(goroutine uint64) *step {
	if all := j.of[goroutine]; len(all) > 0 {
		return all[len(all)-1]
	}
	return nil
}

// find returns the first of some steps that is wanted, or nil.
func find(steps []*step, wanted func(*step) bool) *step {
	if i := slices.IndexFunc(steps, wanted); i >= 0 {
		return steps[i]
	}
	return nil
}

// runs reports whether a step does something, as opposed to a mark of the scheduler.
func (s *step) runs() bool {
	return !slices.Contains([]trace.Op{trace.OpYield, trace.OpBlock, trace.OpFocus, trace.OpExit}, s.Op)
}

func (s *step) decides() bool { return s.Outcome != "" && s.runs() }

func (s *step) depth() int { return len(s.Callers) }

// stack returns the calls of a step, the innermost first.
func (s *step) stack() []trace.Frame { return append([]trace.Frame{s.Frame}, s.Callers...) }

// isWithin reports whether one of those calls is in a package.
func (s *step) isWithin(name string) bool {
	return slices.ContainsFunc(s.stack(), func(f trace.Frame) bool { return f.Package() == name })
}

func inTest(f trace.Frame) bool { return strings.Contains(f.Place, "_test.go:") }

// isDirect reports whether the program makes an operation itself, or through packages that exist for that. What
// happens to the channels inside a pipe, say, means nothing to its user.
func (s *step) isDirect() bool {
	name, _, _ := strings.Cut(s.Inside, ".")
	return slices.Contains([]string{"", "sync", "atomic", "context"}, name)
}

// definition returns the statement that has last assigned shared state to a local variable which a step uses, or nil.
func (j *journal) definition(s *step) *step {
	return find(j.before(s, stepsBefore), func(o *step) bool {
		return o.feeds(s) && slices.ContainsFunc(o.Reads, isState)
	})
}

// feeds reports whether a step assigns to a local variable that a later one uses.
func (s *step) feeds(later *step) bool {
	isUsed := func(name string) bool { return slices.Contains(later.Locals, name) }
	return s.Func == later.Func && s.Place != later.Place && slices.ContainsFunc(s.Assigns, isUsed)
}

// longestHelper is how many steps a function may take to count as a helper of its caller.
const longestHelper = 12

// inAccessor reports whether a step is in a call that does hardly anything else, so that its line says little.
func (j *journal) inAccessor(s *step) bool {
	const around = 4
	outside := func(o *step) bool { return o.depth() < s.depth() }
	isCalled := s.depth() > 0 && !inTest(s.Callers[0])
	return isCalled && find(j.after(s, around), outside) != nil && find(j.before(s, around), outside) != nil
}

// lift returns the statement that a reader would name for a step. That is the call, if the step is in a helper which
// only reads, or which is in a package of its own. For example, "if q.Len() == 0" says more than a line of Len.
func (j *journal) lift(s *step) *step {
	changes := false
	for s.depth() > 0 && !inTest(s.Callers[0]) {
		outside := func(o *step) bool { return o.depth() < s.depth() }
		rest := j.after(s, longestHelper)
		end := slices.IndexFunc(rest, outside)
		if end < 0 || rest[end].Func != s.Callers[0].Func {
			break
		}
		inside := append([]*step{s}, rest[:end]...)
		changes = changes || slices.ContainsFunc(inside, (*step).changes)
		onlyReads := !changes && (!s.decides() || rest[end].decides())
		isOtherPackage := s.Package() != s.Callers[0].Package() && !s.Own && !s.Callers[0].Own
		if rest[end].index-s.index != end+1 || !onlyReads && !isOtherPackage { // others may have run in between
			break
		}
		s = rest[end]
	}
	return s
}
