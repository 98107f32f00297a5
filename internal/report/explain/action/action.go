// Package action reads the events of a recorded run as what its nodes did: requests with their answers, changes of files,
// log lines, operations of clients, faults and the ends of processes. All that explains a failure works from these.
package action

import (
	"cmp"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// An Action is something that a node did, or that was done to it. It stands for one or more events.
type Action struct {
	Kind Kind
	// Event is its first event and Last its last one. Until is when it was over, or 0.
	Event, Last uint64
	At, Until   time.Duration
	// From is the node that acts, and To the one that gets a message. Nodes are those that a fault strikes.
	From, To  string
	Nodes     []string
	Goroutine uint64
	// Verb says what it does, and holds no data. Text says it with data, and Result says what came of it.
	Verb, Text, Result string
	// Place is the line of the program that did it.
	Place string
	// Callers has all lines of the user that have led to it, the innermost first. Only runs of workload.Serial note
	// them. Delegated says that they are on another goroutine than the action.
	Callers   []string
	Delegated bool
	// Fields are its data. Shown is what the program's own decoder makes of a message.
	Fields []trace.Field
	Shown  string
	// Answer is what an operation returned, in the words of its model, if that is empty in whole or in part.
	Answer string
	// Facts are the keys and values of a structured log line.
	Facts []trace.Field
	// Destination is where the error of a failed call goes.
	trace.Destination

	Delivery
	Change
}

// A Kind is a kind of action.
type Kind uint8

// The kinds.
const (
	Message   Kind = iota // a decoded one, or a packet that nobody has decoded
	Write                 // of data to a file
	Read                  // all that one process reads of a file
	Rename                // of a file
	Remove                // of a file
	Loss                  // a crash takes changes of files that no other action stands for
	Log                   // a line
	Error                 // a call on a socket or a file fails
	Operation             // of a client, as a history has it
	Fault                 // from its beginning to its end
	Process               // it ends, and may start again
)

// A Delivery is what is known of a message.
type Delivery struct {
	// Decoded is nil for a packet that nobody has decoded.
	Decoded *trace.Message
	// Arrival is the event that delivered it, or [trace.None]. Dropped is why its last packet was lost, if it was.
	Arrival   uint64
	ArrivedAt time.Duration
	Dropped   string
	// InFlight says that the run ended too soon for it to arrive. Unread says that its receiver had hung up by then.
	InFlight, Unread bool
	// HungUp says that its sender has closed the connection since, or that it was reset.
	HungUp bool
	// Request is the message that it answers or continues, and Reply is its own answer.
	Request, Reply *Action
	// Conn names its connection, and Dialled is when that was asked for. Behind a pooler, Dialled
	// is when the pooler has opened its session.
	Conn    string
	Dialled time.Duration
	// Pooler is the node that has passed it on, if one has. Session then numbers the pooler's connection to the server.
	Pooler  string
	Session int
	// OneWay says that no answer belongs to it, as on a stream of gRPC.
	OneWay bool
}

// A Change is what is known of an action on a file.
type Change struct {
	// File is its name at that time. Offset and Bytes are the part that was written, or that was read last.
	File          string
	Offset, Bytes int64
	// Wanted is how many bytes a write was given that ended early. Over is how far before the end of a log it began.
	Wanted, Over int64
	Synced       bool
	// UndoneAt is when a crash took it. DamagedAt is when a crash may have taken a part of it.
	UndoneAt, DamagedAt time.Duration
}

// Arrived reports whether a message has reached a process. It is true of other actions.
func (a *Action) Arrived() bool { return a.Kind != Message || a.Arrival != trace.None }

// Lost reports whether a crash has taken or damaged a change.
func (a *Action) Lost() bool { return a.UndoneAt > 0 || a.DamagedAt > 0 }

// Service returns the name that replicas share: api for api-1 and api-2.
func Service(node string) string { return cmp.Or(strings.TrimRight(node, "0123456789-_."), node) }

// Tester is the node on which the function of a test uses the network.
const Tester = "test"

// WithoutDigits makes texts equal that differ only in numbers, such as times and counters.
func WithoutDigits(text string) string {
	return strings.Map(func(c rune) rune {
		if '0' <= c && c <= '9' {
			return -1
		}
		return c
	}, text)
}
