package trace

import (
	"strings"
	"time"
)

// Code is what a recorded run knows of its program beyond events: which branches it took, and where its goroutines
// stood when a crash or the end of the run stopped them. No hash depends on it.
type Code struct {
	// Branches has each time of the rare branches, and the first and last time of the others, in the order of the run.
	// Each process counts apart. The code of the servers that Terrella supplies is left out.
	Branches []Branch `json:"branches,omitempty"`
	// Times says how often each branch was taken, by its place. Newer traces have [Branch.Times] instead.
	Times map[string]int `json:"times,omitempty"`
	// Sets has the statements of each branch that change a field, by the branch's place.
	Sets map[string][]Assignment `json:"sets,omitempty"`
	// Errors are the calls on sockets and files that have failed, in the order of the run.
	Errors []FailedCall `json:"errors,omitempty"`
	// EOFs are the other reads that have found the end of a connection.
	EOFs []FailedCall `json:"eofs,omitempty"`
	// Crashes has the goroutines that each crash has killed, by the number of its event. Only the traces of
	// earlier releases have them.
	Crashes map[uint64][]Goroutine `json:"crashes,omitempty"`
	// Journal is nil in a run that passes, unless that is the twin of a race.
	Journal *Journal `json:"journal,omitempty"`
	// Missing says what the nodes that have failed to start have looked for in vain.
	Missing string `json:"missing,omitempty"`
	// Left are the goroutines at the failure, or at the end of a run that passes. End is that time.
	Left []Goroutine   `json:"left,omitempty"`
	End  time.Duration `json:"end"`
}

// RareTimes is how often a process may take a branch for it to count as rare.
const RareTimes = 4

// A Frame is a call in the program or in one of its dependencies.
type Frame struct {
	Place string `json:"place"` // as in an Event
	Func  string `json:"func"`  // such as store.(*Store).Ship
	// Own says that it is the user's code, and no dependency's.
	Own bool `json:"own,omitempty"`
}

// Package returns the name of the package of its function.
func (f Frame) Package() string {
	name, _, _ := strings.Cut(f.Func, ".")
	return name
}

// IsClosure reports whether its function is a function literal.
func (f Frame) IsClosure() bool { return strings.Contains(f.Func, ".func") }

// WithoutLauncher returns a stack without its outermost call, if that is a closure by which a library such as errgroup
// runs the function of another package.
func WithoutLauncher(stack []Frame) []Frame {
	n := len(stack) - 1
	if n > 0 && stack[n].IsClosure() && !stack[n].Own && stack[n].Package() != stack[n-1].Package() {
		return stack[:n]
	}
	return stack
}

// A Branch is one time that a goroutine entered a function, the body of an if or else, or a case.
type Branch struct {
	Frame
	// Text is its first statement, and the one that leaves it. Lead is the condition, such as "if err != nil".
	Text string `json:"text,omitempty"`
	Lead string `json:"lead,omitempty"`
	// Past says that the condition was false. Entry says that the branch is the body of a function.
	Past  bool `json:"past,omitempty"`
	Entry bool `json:"entry,omitempty"`
	// Fails says that it returns an error.
	Fails bool `json:"fails,omitempty"`
	// Catches says that its condition has found an error, and Call is the one that has returned it, if that is known.
	// Passes says that it hands that error on.
	Catches bool   `json:"catches,omitempty"`
	Passes  bool   `json:"passes,omitempty"`
	Call    string `json:"call,omitempty"`
	// Tests are the names of the fields that its condition reads.
	Tests []string `json:"tests,omitempty"`
	// Times is how often the process has taken it in the whole run. It is set only at the first time.
	Times int `json:"times,omitempty"`
	// Caller is the user's innermost line on the stack, if the branch is in a dependency.
	Caller string `json:"caller,omitempty"`
	// Calls are the functions of the program on the stack, from its own to the one that the goroutine runs.
	Calls []string `json:"calls,omitempty"`
	// Destination is that of the error that it returns.
	Destination
	Node      string        `json:"node,omitempty"`
	Goroutine uint64        `json:"goroutine"`
	At        time.Duration `json:"at"`
	// Next is the number of the first event after it.
	Next uint64 `json:"next"`
}

// A Destination is where an error goes.
type Destination struct {
	// Ignored is the statement that throws the error away, or nil.
	Ignored *Statement `json:"ignored,omitempty"`
	// Stop is nil if it is not known.
	Stop *Stop `json:"stop,omitempty"`
}

// A Stop is the first caller that does not return an error which it has got.
type Stop struct {
	Frame
	// Runs quotes the call, and what the function does with the error.
	Runs string `json:"runs"`
	// Catches says that it has a branch for any error, and takes that.
	Catches bool `json:"catches,omitempty"`
	// HandsOn says that it sends the error, or stores it.
	HandsOn bool `json:"hands_on,omitempty"`
}

// IgnoredAt returns the place at which the error is thrown away, or "".
func (d Destination) IgnoredAt() string {
	if d.Ignored == nil {
		return ""
	}
	return d.Ignored.Place
}

// A Statement is a line of the source that drops an error.
type Statement struct {
	Place string `json:"place"`
	Text  string `json:"text"`
	// Check is the call that would have returned the error, such as "rows.Err()". It is empty if the error is a result.
	Check string `json:"check,omitempty"`
	Depth int    `json:"depth,omitempty"` // its index in the branch's Calls, in older traces
}

// An Assignment is a statement that changes a field of some struct.
type Assignment struct {
	Field string `json:"field"`
	Place string `json:"place"`
	Text  string `json:"text"`
}

// A FailedCall is a call on a socket or a file that has returned an error.
type FailedCall struct {
	Call  string `json:"call"`           // such as "write"
	File  string `json:"file,omitempty"` // if that is known
	Error string `json:"error"`
	Place string `json:"place"` // as in an Event
	Destination

	Node      string        `json:"node,omitempty"`
	Goroutine uint64        `json:"goroutine"`
	At        time.Duration `json:"at"`
	// Next is the number of the first event after it.
	Next uint64 `json:"next"`
}

// A Goroutine is one that has calls of the program on its stack, or waits for a socket.
type Goroutine struct {
	Number uint64  `json:"number"`
	Node   string  `json:"node,omitempty"`
	Frames []Frame `json:"frames,omitempty"` // the innermost first
	// State is Go's own word for its wait, such as "chan receive" or "IO wait".
	State string        `json:"state"`
	Since time.Duration `json:"since"`
	// Inside is the function of the standard library in which it waits, as the program has called it.
	Inside string `json:"inside,omitempty"`
	// Timed says that a timer will end the wait.
	Timed bool `json:"timed,omitempty"`
	// Waker is the goroutine that ended its previous wait, and Holder the one that has the lock that it wants.
	Waker  uint64 `json:"waker,omitempty"`
	Holder uint64 `json:"holder,omitempty"`
	// Locked is where the holder took that lock. Orphaned says that the holder has ended since.
	Locked   string  `json:"locked,omitempty"`
	Orphaned bool    `json:"orphaned,omitempty"`
	Socket   *Socket `json:"socket,omitempty"`
	// Supplied says that it belongs to a server that Terrella supplies.
	Supplied bool `json:"supplied,omitempty"`
}

// Own returns the user's innermost call. Its place is empty if there is none.
func (g *Goroutine) Own() Frame {
	for _, f := range g.Frames {
		if f.Own {
			return f
		}
	}
	return Frame{}
}

// A Socket is a TCP connection that a goroutine waits for.
type Socket struct {
	Peer     string `json:"peer"`
	Dialled  bool   `json:"dialled,omitempty"`
	Writes   bool   `json:"writes,omitempty"` // the goroutine waits for room, and not for data
	Deadline bool   `json:"deadline,omitempty"`
	// Asked says that the program has written since it last got data, most recently at AskedAt.
	Asked   bool          `json:"asked,omitempty"`
	AskedAt time.Duration `json:"asked_at,omitempty"`
	// Broken says why the connection is half-open. It is empty if it is not.
	Broken string `json:"broken,omitempty"`
}
