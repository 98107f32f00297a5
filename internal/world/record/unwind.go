package record

// This file follows an error up its stack, to the first function that does not return it. The branches of a run can't
// show that function if it takes its usual way, as when it mistakes the error for the end of its input. The journal
// has each statement, though only for the last part of a long run.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/quote"
	"github.com/terrella-go/terrella/internal/world/trace"
)

const (
	// maxUnwinding is for how many notes an error is followed.
	maxUnwinding = 100_000
	// longestCleanup is how many statements a function may run before it returns an error.
	longestCleanup = 25
)

// An unwinder has the notes of each goroutine. It has none in a run that passes.
type unwinder struct {
	*stepper
	notes map[uint64][]kernel.Note
}

func (r *Recorder) newUnwinder(run *trace.Run) *unwinder {
	u := &unwinder{r.newStepper(run.Secrets.Mask, false), make(map[uint64][]kernel.Note)}
	if run.Failure != "" {
		for _, n := range r.code.journal.Recent() {
			u.notes[n.Goroutine] = append(u.notes[n.Goroutine], n)
		}
	}
	return u
}

// afterCall returns where the error of a failed call stops, or nil.
func (u *unwinder) afterCall(c *failedCall) *trace.Stop {
	notes := u.notes[c.Goroutine]
	i, _ := slices.BinarySearchFunc(notes, c.notesBefore+1, byNumber)
	if i == 0 {
		return nil // the journal does not reach back so far
	}
	return u.follow(u.newStack(c.stack, false), 0, notes[i:])
}

// afterBranch does the same for the error that a branch returns.
func (u *unwinder) afterBranch(t kernel.Taken) *trace.Stop {
	notes := u.notes[t.Goroutine]
	compare := func(n kernel.Note, t kernel.Taken) int {
		return cmp.Or(cmp.Compare(n.At, t.At), cmp.Compare(n.Events, t.Events))
	}
	for i, _ := slices.BinarySearchFunc(notes, t, compare); i < len(notes) && compare(notes[i], t) == 0; i++ {
		if s := u.stackOf(notes[i]); s.frames != nil && s.frames[0] == t.Branch {
			return u.follow(s, 1, notes[i+1:])
		}
	}
	return nil
}

// follow reads the notes that come after an error has been returned to some depth of a stack.
func (u *unwinder) follow(origin *stack, depth int, notes []kernel.Note) *trace.Stop {
	c, panicked := callerAt(origin, depth), false
	for _, n := range notes[:min(len(notes), maxUnwinding)] {
		to := u.stackOf(n)
		if to.panics || to.frames == nil && n.Kind != kernel.NoteExit {
			panicked = panicked || to.panics // some libraries pass their errors on in this way
			continue
		}
		for ; c != nil; c = callerAt(origin, c.depth+1) {
			ended := c.advance(to)
			if !panicked && c.ran.FindsNoError() {
				return nil
			}
			if ended && !panicked && !c.ran.MayReturnError() || !ended && len(c.ran) > longestCleanup {
				return u.stopIn(c)
			}
			if !ended {
				break
			}
		}
		if c == nil {
			return nil
		}
		panicked = false
	}
	if c == nil || len(notes) > maxUnwinding {
		return nil
	}
	if c.at.Returns() { // no note follows the last return statements of a goroutine
		if ran := c.ran.Finished(c.at); !panicked && !ran.MayReturnError() {
			c.ran = ran
		}
	}
	if len(c.ran) < 2 {
		return nil
	}
	return u.stopIn(c) // it is still in that function when the run ends
}

// A caller is a call on the stack of an error, with what it has done since.
type caller struct {
	origin *stack
	depth  int
	at     *quote.Statement
	ran    quote.Reaction
}

// callerAt returns nil if the stack ends before that depth, or if its source can't be read.
func callerAt(origin *stack, depth int) *caller {
	if depth >= len(origin.frames) || origin.statements[depth] == nil {
		return nil
	}
	if depth > 0 && strings.Contains(origin.frames[depth-1].Func, "-range") {
		return nil // the body of a loop returns past its iterator
	}
	return &caller{origin: origin, depth: depth, at: origin.statements[depth]}
}

// advance adds the statements up to the goroutine's next stack, and reports whether the call has ended by then.
func (c *caller) advance(to *stack) (ended bool) {
	outer := c.origin.statements[c.depth+1:]
	i := len(to.frames) - len(outer) - 1
	if i < 0 || to.frames[i].Func != c.origin.frames[c.depth].Func || !slices.Equal(to.statements[i+1:], outer) {
		c.ran = c.ran.Finished(c.at)
		return true
	}
	if goal := to.statements[i]; goal != nil {
		c.ran, c.at = append(c.ran, c.at.Until(goal)...), goal
	}
	return c.ran.HasReturned() // and has been made again
}

func (u *unwinder) stopIn(c *caller) *trace.Stop {
	runs := u.mask(strings.Join(c.ran.Summary(), ", "))
	return &trace.Stop{
		Frame: place.Frame(c.origin.frames[c.depth]), Runs: runs, Catches: c.ran.Catches(), HandsOn: c.ran.HandsOn(),
	}
}
