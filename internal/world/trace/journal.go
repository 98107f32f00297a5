package trace

import "time"

// A Journal has what the goroutines of a run did statement by statement, around its focus or else at its end. It
// also has the last operations on the objects that goroutines wait for at the end, however long ago those were.
type Journal struct {
	Steps []Step `json:"steps"`
	Sites []Site `json:"sites"`
	// Focus is the number of the step at which the scheduler has put off the goroutine whose delay the failure
	// needs. It is 0 if there is none. Up to there, a twin has the same steps with the same numbers.
	Focus uint64 `json:"focus,omitempty"`
}

// Focus returns that of the run's journal, or 0.
func (r *Run) Focus() uint64 {
	if r.Code == nil || r.Code.Journal == nil {
		return 0
	}
	return r.Code.Journal.Focus
}

// A Step is one thing that a goroutine does.
type Step struct {
	// Number never falls, but the statements that lead up to an operation have the same as that.
	Number    uint64        `json:"n"`
	Op        Op            `json:"op,omitempty"`
	Goroutine uint64        `json:"g"`
	Node      string        `json:"node,omitempty"`
	At        time.Duration `json:"at"`
	// Next is the number of the first event after it.
	Next uint64 `json:"next"`
	// Site is an index in [Journal.Sites]. The site 0 is empty.
	Site int `json:"site,omitempty"`
	// Object numbers the channel, lock or variable of an operation, from 1.
	Object uint64 `json:"object,omitempty"`
	// Started is the new goroutine of an OpStart.
	Started uint64 `json:"started,omitempty"`
	// Finds is what an operation on a channel or a sync.Cond finds.
	Finds Finds `json:"finds,omitempty"`
	// Outcome is "true" or "false" for an if statement, and the case that a switch or select statement takes.
	Outcome string `json:"outcome,omitempty"`
}

// An Op is a kind of step.
type Op string

// The kinds of steps.
const (
	OpPlain   Op = ""      // a statement in which the runtime has no part
	OpRead    Op = "read"  // of an atomic variable, a sync.Map and the like
	OpWrite   Op = "write" // likewise
	OpLock    Op = "lock"
	OpUnlock  Op = "unlock"
	OpSend    Op = "send"
	OpReceive Op = "receive"
	OpClose   Op = "close"
	OpCount   Op = "count"  // Add or Done of a WaitGroup
	OpAwait   Op = "await"  // Wait of a WaitGroup or a Cond
	OpSignal  Op = "signal" // Signal or Broadcast
	OpStart   Op = "start"
	OpYield   Op = "yield" // the goroutine is preempted, and others run
	OpBlock   Op = "block"
	OpFocus   Op = "focus"
	OpFail    Op = "fail" // the statement panics, or fails the test
	OpExit    Op = "exit"
)

// Finds is empty for an operation that simply succeeds.
type Finds string

// What an operation can find.
const (
	FindsWait   Finds = "wait"   // nobody is at the other end, so it blocks
	FindsNobody Finds = "nobody" // the same, but it does not block, and so has no effect
	FindsClosed Finds = "closed"
	FindsChoice Finds = "choice" // it is one of several cases of a select statement that are ready
)

// A Site is a statement, on one stack.
type Site struct {
	Frame
	// Text is the statement without the contents of its blocks. It is empty if the source can't be read.
	Text string `json:"text,omitempty"`
	// Callers are the calls of the program that have led there, the innermost first.
	Callers []Frame `json:"callers,omitempty"`
	// Inside is the function of the standard library in which an operation happens, as the program has called it.
	Inside string `json:"inside,omitempty"`
	// Reads and Writes are the names of the fields that it uses, and of the variables from outside of its function.
	Reads  []string `json:"reads,omitempty"`
	Writes []string `json:"writes,omitempty"`
	// Locals are the other variables that it names, and Assigns those of them to which it assigns.
	Locals  []string `json:"locals,omitempty"`
	Assigns []string `json:"assigns,omitempty"`
	// Blind says that it is a call whose result is not used.
	Blind bool `json:"blind,omitempty"`
}
