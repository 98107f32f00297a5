// Package mutants makes small changes to a program, one at a time, to find the line that is to blame
// for a failure: where such a change makes the failure go away, and all else still works, the fault is
// likely to be. The literature calls this mutation-based fault localization (Moon and others, "Ask the
// Mutants", 2014).
//
// All mutants are compiled into one binary. Which of them is in effect, and which points the program
// has come to, is said by variables that the changed packages share with this one.
//
// The constants of [Change] list the kinds of mutants. None of them ignores an error or leaves out an
// answer.
package mutants

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"runtime"
	"slices"
	"sync"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/kernel/patched"
)

// MaxPoints is how many places of a program are watched at most.
const MaxPoints = 1 << 16

// Changed packages declare these variables, too, by their names for the linker.
var (
	selected uint32                   // the point that is changed, shifted by changeBits, and the change
	seen     [MaxPoints]uint32        // how often the program came to each point
	applies  = hosted                 // whether the current goroutine is to run the mutant
	most     = uint32(math.MaxUint32) // see Mutant
	whole    = func() func() { simHold(); return simRelease }
	waits    = noteWait
	rouse    = wakeWaiting
)

// A Change is what is different in a mutant.
type Change uint32

const (
	None       Change = iota
	Skip              // a statement is left out
	Always            // a condition is true
	Never             // a condition is false
	Swap              // a statement and the next one run in the other order
	Edge              // a comparison takes equal values the other way
	Whole             // nothing else runs during a function, unless it waits
	Sync              // what a line changes on a disk is durable before the machine sends or renames anything
	SyncAll           // and so is all else
	Wake              // a condition variable's Signal wakes all goroutines that wait, as Broadcast does
	Rouse             // the goroutines that wait for a condition variable wake up when its lock is unlocked
	Yield             // a case of a select statement is not taken while another channel holds a value
	Less              // a statement lacks an operand: + 1, - 1, or a flag
	Await             // a go statement is a plain call
	Heed              // an error that is dropped is returned
	changeBits = 4
)

// A Mutant is a change at a point.
type Mutant struct {
	Point  uint32 `json:"point"`
	Change Change `json:"change"`
	// Anywhere has the test's own goroutines run the mutant, too. They use the real machine: what they
	// run must not change anything there.
	Anywhere bool `json:"anywhere,omitempty"`
	// Most is how often it may come to one point, before it counts as running for ever.
	Most uint32 `json:"most,omitempty"`
	// Line is the file and line for Sync and SyncAll, which have no point.
	Line string `json:"line,omitempty"`
}

// Select has the program behave as a mutant from now on, and forgets where it was.
func Select(m Mutant) {
	selected = m.Point<<changeBits | uint32(m.Change)
	if m.Line != "" {
		selected = 0
	}
	applies = hosted
	if m.Anywhere {
		applies = func() bool { return true }
	}
	clear(seen[:])
	conds = nil
	most = cmp.Or(m.Most, math.MaxUint32)
	watching, spared, all = true, m.Line, m.Change == SyncAll
	writers = make(map[string]bool)
}

// Ignore ends what Select has begun.
func Ignore() { selected, watching = 0, false }

var (
	watching bool
	spared   string          // the line whose changes of disks are durable
	all      bool            // and those of others before it
	writers  map[string]bool // lines that change disks
)

// Writers returns the lines of the program that have begun to change a disk since Select, in order.
func Writers() []string { return slices.Sorted(maps.Keys(writers)) }

// Spare returns a function for hooks.Disk, or nil if nobody watches the program.
func Spare() func() (own, others bool) {
	if !watching {
		return nil
	}
	return func() (own, others bool) {
		line := caller()
		writers[line] = true
		return line == spared, line == spared && all
	}
}

// A stack is the calls that lead to a change of a disk. The program's are among the first.
type stack [24]uintptr

// lines are what caller has found. To look takes longer than most changes.
var lines = make(map[stack]string)

// caller returns the innermost line of the program on the stack, and the file's full name before it.
func caller() string {
	var s stack
	n := runtime.Callers(3, s[:])
	line, ok := lines[s]
	if !ok {
		line = s.line(n)
		lines[s] = line
	}
	return line
}

func (s *stack) line(n int) string {
	frames := runtime.CallersFrames(s[:n])
	tests := source.TestPackage()
	for {
		f, more := frames.Next()
		if f.Function != "" && source.Blamed(f.Function) && !source.Standard(f.Function, tests) {
			return fmt.Sprintf("%s:%d", f.File, f.Line)
		}
		if !more {
			return ""
		}
	}
}

// Most returns how often the program came to the point that it was at most often.
func Most() uint32 { return slices.Max(seen[:]) }

// Seen returns how often the program came to each of the first n points since Select, up to 255 times.
func Seen(n int) []byte {
	counts := make([]byte, min(n, MaxPoints))
	for i := range counts {
		counts[i] = byte(min(seen[i], 255))
	}
	return counts
}

// conds are the condition variables that goroutines have waited for since Select.
var conds []*sync.Cond

// noteWait is given the address of something whose method Wait is called.
func noteWait(of any) {
	c, _ := of.(*sync.Cond)
	if p, ok := of.(**sync.Cond); ok {
		c = *p
	}
	if c != nil && !slices.Contains(conds, c) {
		conds = append(conds, c)
	}
}

// wakeWaiting is given the address of something whose method Unlock was called.
func wakeWaiting(lock any) {
	switch p := lock.(type) {
	case *sync.Locker:
		lock = *p
	case **sync.Mutex:
		lock = *p
	}
	for _, c := range conds {
		if any(c.L) == lock {
			c.Broadcast()
		}
	}
}

var (
	simHold    = patched.Func("runtime.simHold", func() {})
	simRelease = patched.Func("runtime.simRelease", func() {})
)

var simReal = patched.Func("runtime.simReal", func(hosted bool) (before bool) { return false })

// hosted reports whether the current goroutine runs on a simulated machine, where a mutant can do no harm.
func hosted() bool {
	is := simReal(false)
	simReal(is)
	return is
}
