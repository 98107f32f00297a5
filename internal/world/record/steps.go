package record

// This file turns the notes of the kernel's journal into steps. A note has only a stack, so the statements between two
// notes of a goroutine are read from the source.

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/quote"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A stepper writes the journal of a trace.
type stepper struct {
	*Recorder
	journal  *trace.Journal
	mask     func(string) string
	panicked bool // the cleanup after a panic is left out

	stacks    map[kernel.NotedStack]*stack
	sites     map[siteKey]int
	objects   map[uint64]uint64
	positions map[uint64]*position // by goroutine
}

// A stack has the calls of the program, the innermost first.
type stack struct {
	frames     []kernel.Frame
	statements []*quote.Statement // of each frame; nil where there is none
	inside     string             // see trace.Site
	panics     bool
}

// A position is where a goroutine stood at its last note.
type position struct {
	*stack
	operations []int // the steps that stand for its statement already
}

type siteKey struct {
	*stack
	depth     int
	statement *quote.Statement
	operates  bool
}

func (r *Recorder) newStepper(mask func(string) string, panicked bool) *stepper {
	return &stepper{
		Recorder: r, journal: &trace.Journal{Sites: []trace.Site{{}}, Focus: r.code.journal.Focused()},
		mask: mask, panicked: panicked,
		stacks: make(map[kernel.NotedStack]*stack), sites: make(map[siteKey]int),
		objects: map[uint64]uint64{0: 0}, positions: make(map[uint64]*position),
	}
}

var ops = map[kernel.NoteKind]trace.Op{
	kernel.NoteRead: trace.OpRead, kernel.NoteWrite: trace.OpWrite,
	kernel.NoteLock: trace.OpLock, kernel.NoteUnlock: trace.OpUnlock,
	kernel.NoteSend: trace.OpSend, kernel.NoteReceive: trace.OpReceive, kernel.NoteClose: trace.OpClose,
	kernel.NoteCount: trace.OpCount, kernel.NoteAwait: trace.OpAwait, kernel.NoteSignal: trace.OpSignal,
	kernel.NoteStart: trace.OpStart, kernel.NoteYield: trace.OpYield, kernel.NoteBlock: trace.OpBlock,
	kernel.NoteFocus: trace.OpFocus, kernel.NoteExit: trace.OpExit,
}

// addApart adds notes between which others are missing.
func (s *stepper) addApart(notes []kernel.Note) {
	for _, n := range notes {
		clear(s.positions)
		s.add(n)
	}
	clear(s.positions)
}

// addAll adds notes that have followed each other.
func (s *stepper) addAll(notes []kernel.Note) {
	for i, n := range notes {
		if i+1 == len(notes) || !isSuperseded(n, notes[i+1]) {
			s.add(n)
		}
	}
}

// isSuperseded reports whether the next note says the same more exactly, or shows that a yield has let nobody run.
func isSuperseded(n, next kernel.Note) bool {
	if n.Goroutine != next.Goroutine {
		return false
	}
	if n.Kind == kernel.NoteYield {
		return next.Kind != kernel.NoteFocus
	}
	return n.Kind == kernel.NoteWrite && next.Kind >= kernel.NoteSend && n.Object == next.Object
}

func (s *stepper) add(n kernel.Note) {
	step := trace.Step{Number: n.Number, Goroutine: n.Goroutine, At: s.nodes.Since(n.At), Next: n.Events}
	step.Node, _ = s.nodes.Owner(n.Group)
	to := s.stackOf(n)
	switch {
	case n.Kind == kernel.NoteFocus:
	case to.panics && s.panicked, to.frames == nil && n.Kind != kernel.NoteExit:
		return
	default:
		s.advance(step, to)
	}
	if n.Kind == kernel.NoteBranch {
		return
	}
	step.Op, step.Finds = ops[n.Kind], findsOf(n.State)
	if n.Kind == kernel.NoteStart {
		step.Started = n.Object
	} else {
		step.Object = s.objectOf(n)
	}
	if to.frames != nil {
		step.Site = s.site(siteKey{to, 0, to.statements[0], true})
	}
	if at := s.positions[n.Goroutine]; to.frames != nil && n.Kind != kernel.NoteYield {
		at.operations = append(at.operations, len(s.journal.Steps))
	}
	s.journal.Steps = append(s.journal.Steps, step)
}

// objectOf numbers the objects in the order of the run, since the kernel's ids depend on the process.
func (s *stepper) objectOf(n kernel.Note) uint64 {
	if _, known := s.objects[n.Object]; !known {
		s.objects[n.Object] = uint64(len(s.objects))
	}
	return s.objects[n.Object]
}

func findsOf(state kernel.NoteState) trace.Finds {
	switch {
	case state&kernel.Candidate != 0:
		return trace.FindsChoice
	case state&kernel.Closed != 0:
		return trace.FindsClosed
	case state&kernel.NotReady == 0:
		return ""
	case state&kernel.NoWait != 0:
		return trace.FindsNobody
	}
	return trace.FindsWait
}

// advance adds the statements by which the goroutine of a step has come to a stack: the rest of the functions that
// have returned, and then those up to its new line. So the statement with a call comes after what that call does.
func (s *stepper) advance(step trace.Step, to *stack) {
	from := s.positions[step.Goroutine]
	if from != nil && slices.Equal(from.statements, to.statements) {
		return
	}
	s.positions[step.Goroutine] = &position{stack: to}
	if from == nil {
		return
	}
	i, j := len(from.frames)-1, len(to.frames)-1
	for i >= 0 && j >= 0 && from.statements[i] == to.statements[j] {
		i, j = i-1, j-1
	}
	for depth := 0; depth <= i; depth++ {
		var goal *quote.Statement
		if depth == i && j >= 0 && from.frames[i].Func == to.frames[j].Func {
			goal = to.statements[j]
		}
		for n, ran := range from.statements[depth].Until(goal) {
			if depth == 0 && n == 0 && from.operations != nil {
				for _, operation := range from.operations {
					s.journal.Steps[operation].Outcome = s.mask(ran.Outcome)
				}
				continue
			}
			step.Site, step.Outcome = s.site(siteKey{from.stack, depth, ran.Statement, false}), s.mask(ran.Outcome)
			s.journal.Steps = append(s.journal.Steps, step)
		}
	}
}

func (s *stepper) stackOf(n kernel.Note) *stack {
	if known := s.stacks[n.Stack]; known != nil {
		return known
	}
	frames, panics := s.code.journal.Frames(n.Stack)
	out := s.newStack(frames, n.Kind == kernel.NoteBranch)
	out.panics, s.stacks[n.Stack] = panics, out
	return out
}

func (s *stepper) newStack(frames []kernel.NotedFrame, ofBranch bool) *stack {
	out := new(stack)
	for _, f := range frames {
		switch {
		case ofProgram(f.Frame):
			taken := out.frames == nil && ofBranch
			out.frames = append(out.frames, f.Frame)
			out.statements = append(out.statements, s.files.Statement(f.File, f.Line, f.Start, taken))
		case out.frames == nil:
			out.inside = place.ShortFunc(f.Func)
		}
	}
	return out
}

// addFailure adds the statement that fails, unless the last operation stands for it already.
func (s *stepper) addFailure(failed *trace.Event, frames []kernel.NotedFrame) {
	to, steps := s.newStack(frames, false), s.journal.Steps
	if to.frames == nil || len(steps) == 0 {
		return
	}
	step := trace.Step{Goroutine: failed.Goroutine, Node: failed.Node, At: failed.At, Next: failed.Number}
	step.Number = steps[len(steps)-1].Number + 1
	s.advance(step, to)
	if s.positions[step.Goroutine].operations == nil {
		step.Op, step.Site = trace.OpFail, s.site(siteKey{to, 0, to.statements[0], false})
		s.journal.Steps = append(s.journal.Steps, step)
	}
}

func (s *stepper) site(k siteKey) int {
	if i, known := s.sites[k]; known {
		return i
	}
	var site trace.Site
	at := k.frames[k.depth]
	if k.statement != nil {
		at.Line, site.Text, site.Blind = k.statement.Line, s.mask(k.statement.Text()), k.statement.IsBlind()
		uses := k.statement.Uses()
		site.Reads, site.Writes, site.Locals, site.Assigns = uses.Reads, uses.Writes, uses.Locals, uses.Assigns
	}
	if k.operates {
		site.Inside = k.inside
		called := k.inside[strings.LastIndexByte(k.inside, '.')+1:]
		if called != "" && (k.statement == nil || k.statement.Returns() && !strings.Contains(site.Text, called)) {
			site.Text = strings.TrimSpace(site.Text + " (the deferred " + called + ")")
		}
	}
	site.Frame = place.Frame(at)
	for _, f := range k.frames[k.depth+1:] {
		site.Callers = append(site.Callers, place.Frame(f))
	}
	s.sites[k] = len(s.journal.Sites)
	s.journal.Sites = append(s.journal.Sites, site)
	return s.sites[k]
}
