package kernel

import (
	"bytes"
	"iter"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"time"
	"unsafe"
)

// What follows is declared again, field by field, in package runtime; see
// internal/build/toolchain/inserts/runtime.

type config struct {
	seed      uint64
	start     int64
	maxTime   int64
	ahead     int64
	maxSteps  uint64
	maxWait   uint64
	maxStill  uint64
	strategy  strategy
	fifo      bool
	record    bool
	steps     []step
	stacks    []uintptr
	expect    []step
	note      string
	onPanic   func(any)
	onRecover func(any, string, bool)
	value     any

	steer  *steer
	exact  bool
	pace   uint32
	seldom uint64
	reach  int64

	redraw     uint64
	redrawFrom uint64

	maxObject uint64
	branches  *branches
	observer  observer

	journal     *journal
	preemptions *preemptions
}

type strategy struct {
	spread     uint32
	longSpread uint32
	order      order
	passOn     bool
	burst      bool
	drops      uint8
	single     bool
	nested     bool
}

type order uint8

const (
	byChance order = iota
	byArrival
	byRank
	bySpeed
)

type result struct {
	outcome Outcome
	steps   uint64
	hash    uint64
	now     int64
	created uint64
	live    int
	logged  int
	served  bool
	asked   bool
	wrote   bool
	circled bool
	cut     uintptr

	computed uint64

	helper       string
	unshared     []unshared
	unregistered unshared
}

type step struct {
	hash  uint64
	num   uint64
	now   int64
	stack uint32
	group uint32
}

const stackDepth = 16

// A Record is the steps of a world and, for each, where the goroutine that was given the turn had
// left off. Its zero value has room for DefaultRecord steps.
type Record struct {
	// Room is how many steps are recorded; later ones are known by the final hash alone.
	Room int

	start  int64
	steps  []step
	stacks []uintptr
}

// DefaultRecord is the number of steps that a Record has room for unless told otherwise.
const DefaultRecord = 1 << 16

func (r *Record) prepare(c *config) {
	room := r.Room
	if room == 0 {
		room = DefaultRecord
	}
	if cap(r.steps) < room {
		r.steps = make([]step, 0, room)
		r.stacks = make([]uintptr, 0, room*stackDepth)
	}
	r.start = c.start
	r.steps, r.stacks = r.steps[:0], r.stacks[:0]
	c.record, c.steps, c.stacks = true, r.steps, r.stacks
}

func (r *Record) finish(res *result) {
	r.steps = r.steps[:res.logged]
	r.stacks = r.stacks[:cap(r.stacks)]
}

// Len returns the number of steps recorded.
func (r *Record) Len() int { return len(r.steps) }

// Hash returns the schedule hash as it was at step i, counted from 0.
func (r *Record) Hash(i int) uint64 { return r.steps[i].hash }

// Goroutine returns the number of the goroutine that was given the turn at step i.
func (r *Record) Goroutine(i int) uint64 { return r.steps[i].num }

// Time returns the virtual time, since the start of the world, of step i.
func (r *Record) Time(i int) time.Duration { return time.Duration(r.steps[i].now - r.start) }

// Stack returns the goroutine that was given the turn at step i and where it had left off.
func (r *Record) Stack(i int) Stack {
	s := &r.steps[i]
	out := Stack{Goroutine: s.num, Group: Group(s.group), State: "runs next"}
	if s.stack == 0 {
		return out
	}
	out.Frames = expand(r.stacks[int(s.stack-1)*stackDepth:][:stackDepth])
	return out
}

// expand returns the calls of a stack, without the runtime's own.
func expand(stack []uintptr) (out []Frame) {
	for f := range callsOf(stack) {
		if !inRuntime(f) {
			out = append(out, Frame{Func: f.Function, File: f.File, Line: f.Line})
		}
	}
	return out
}

func inRuntime(f runtime.Frame) bool {
	return f.Function == "" || strings.HasPrefix(f.Function, "runtime.")
}

// callsOf yields the calls of a stack as the runtime has noted it: a word that says what follows, return addresses,
// and zeros.
func callsOf(stack []uintptr) iter.Seq[runtime.Frame] {
	n := 1
	for n < len(stack) && stack[n] != 0 {
		n++
	}
	pcs := make([]uintptr, 4*len(stack)) // with the calls that were inlined
	return framesOf(pcs[:simExpand(pcs, stack[:n])])
}

func framesOf(pcs []uintptr) iter.Seq[runtime.Frame] {
	return func(yield func(runtime.Frame) bool) {
		frames := runtime.CallersFrames(pcs)
		for {
			f, more := frames.Next()
			if !yield(f) || !more {
				return
			}
		}
	}
}

// A Stack is a goroutine and what it is doing.
type Stack struct {
	Goroutine uint64 // number in the world's order of creation, from 1
	Group     Group
	State     string // why it waits, or "runnable"
	Frames    []Frame
	Holds     []HeldLock // locks that it holds
	Waits     *HeldLock  // lock that it waits for
	Wait
}

// A Wait is what is known of a goroutine's latest wait.
type Wait struct {
	Since int64  // when its latest turn ended, as [Nano] counts
	Turns uint64 // how many it has had
	// Waker is the goroutine that ended its wait before this one. It is 0 for a timer.
	Waker uint64
	// Channel is the address of the first channel that it waits for. Timed says that one of them is a timer's.
	Channel uintptr
	Timed   bool
}

// A Frame is one call in a stack, the innermost first.
type Frame struct {
	Func string
	File string
	Line int
}

// Stacks returns the stacks of the goroutines of the current world, but for the current one.
func Stacks() []Stack { return stacks(simCurrent()) }

// Panics returns the values of the panics that are under way in the current goroutine, the first
// one first. A deferred call may panic, too, or panic again with what it has recovered.
func Panics() []any { return simPanics() }

// DeferredFrame stands in a stack between a call that panicked, below, and the deferred calls that
// panicked after that.
var DeferredFrame = Frame{Func: "panic"}

// PanicStack returns the current goroutine as it was when it panicked. It is called while the panic lasts.
func PanicStack() Stack {
	m, _ := Now()
	s := Stack{Goroutine: m.Goroutine, Group: m.Group, State: "panicked"}
	pcs := make([]uintptr, 128)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(1, pcs)])
	panicked := false
	for {
		f, more := frames.Next()
		switch {
		case f.Function != "runtime.gopanic" && f.Function != "runtime.simFatal":
			if f.Function != "" && !strings.HasPrefix(f.Function, "runtime.") {
				s.Frames = append(s.Frames, Frame{Func: f.Function, File: f.File, Line: f.Line})
			}
		case panicked:
			s.Frames = append(s.Frames, DeferredFrame)
		default:
			s.Frames = nil // what is above reports it
			panicked = true
		}
		if !more {
			return s
		}
	}
}

// Stacks notes the stacks of the goroutines of g, but for the current one, and leaves no mark in the run. The
// function that it returns reads them. Call that after the run.
func (g Group) Stacks() func() []Stack {
	group := []byte(" " + strconv.Itoa(int(g)) + " [")
	var text []byte
	for stack := range bytes.SplitAfterSeq(printStacks(simCurrent()), []byte("\n\n")) {
		if header, _, _ := bytes.Cut(stack, []byte("]:\n")); bytes.Contains(header, group) {
			text = append(text, stack...)
		}
	}
	return func() []Stack { return parseStacks(text) }
}

func stacks(world unsafe.Pointer) []Stack {
	out := parseStacks(printStacks(world))
	addLocks(out, simLocks(world))
	return out
}

func printStacks(world unsafe.Pointer) []byte {
	for size := 1 << 18; ; size *= 4 {
		buf := make([]byte, size)
		if n := simStacks(world, buf); n < size || size > 1<<26 {
			return buf[:n]
		}
	}
}

var stackHeader = regexp.MustCompile(`^goroutine (\d+) (\d+) \[(.*)\]:$`)

// parseStacks reads the runtime's own way of printing stacks. Arguments, which
// hold addresses, are left out.
func parseStacks(text []byte) []Stack {
	var out []Stack
	var fn string
	var wait Wait
	for line := range bytes.Lines(text) {
		l := strings.TrimRight(string(line), "\n")
		if words := strings.Split(l, " "); len(words) == 6 && words[0] == "wait" {
			number := func(i int) uint64 { n, _ := strconv.ParseUint(words[i], 10, 64); return n }
			wait = Wait{int64(number(1)), number(2), number(3), uintptr(number(4)), words[5] == "true"}
			continue
		}
		if m := stackHeader.FindStringSubmatch(l); m != nil {
			num, _ := strconv.ParseUint(m[1], 10, 64)
			group, _ := strconv.ParseUint(m[2], 10, 32)
			state := strings.TrimSuffix(m[3], " (durable)")
			out = append(out, Stack{Goroutine: num, Group: Group(group), State: state, Wait: wait})
			continue
		}
		if len(out) == 0 || l == "" {
			continue
		}
		if !strings.HasPrefix(l, "\t") {
			fn = l
			continue
		}
		file, line := splitPosition(l[1:])
		fn = strings.TrimPrefix(fn, "created by ")
		fn, _, _ = strings.Cut(fn, " in goroutine ")
		if i := strings.LastIndexByte(fn, '('); i > 0 && strings.HasSuffix(fn, ")") {
			fn = fn[:i]
		}
		if fn == "runtime.goexit" || strings.HasPrefix(fn, "runtime.gopark") {
			continue
		}
		s := &out[len(out)-1]
		s.Frames = append(s.Frames, Frame{Func: fn, File: file, Line: line})
	}
	return out
}

// splitPosition takes "file.go:12 +0x34" apart.
func splitPosition(s string) (file string, line int) {
	s, _, _ = strings.Cut(s, " +0x")
	i := strings.LastIndexByte(s, ':')
	if i < 0 {
		return s, 0
	}
	line, _ = strconv.Atoi(s[i+1:])
	return s[:i], line
}
