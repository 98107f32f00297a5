package story

import (
	"encoding/json"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/follow"
	"github.com/terrella-go/terrella/internal/report/explain/interleave"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Story is all that is shown of a failure.
type Story struct {
	Test string `json:"test,omitempty"`
	Seed string `json:"seed,omitempty"`
	// Headline says what is wrong, in a line. Message is the whole text of the failure.
	Headline string `json:"headline"`
	Message  string `json:"message,omitempty"`
	// Lead says what the clients of workload.Serial saw. Departure has sentences on where the run has left one without
	// faults, and Place is the line that these sentences are about.
	Lead      string   `json:"lead,omitempty"`
	Departure []string `json:"departure,omitempty"`
	Place     string   `json:"place,omitempty"`
	// Contradiction says in a sentence what a checker has found, if two operations are enough for that.
	Contradiction string `json:"contradiction,omitempty"`
	// Databases has sentences on what failovers, standbys, poolers and other transactions have to do with the failure.
	Databases []string `json:"databases,omitempty"`
	// Data has a sentence for each of the first few rows and keys that differ from those of the twin.
	Data []string `json:"data,omitempty"`
	// Missing says in a few lines what the nodes that have failed to start have looked for in vain.
	Missing string `json:"missing,omitempty"`
	// Twin says in a sentence with which run this one is compared, or that there is none.
	Twin string `json:"twin,omitempty"`
	// Events are what happened, in order. The last one is the failure.
	Events []Event `json:"events"`
	// Code is what the program did around these events: its unusual branches, the goroutines that have ended, and
	// the waits that never ended. Stuck says in a sentence what hangs.
	Code  []Event `json:"code,omitempty"`
	Stuck string  `json:"stuck,omitempty"`
	// Interleaving has the steps of the goroutines that race, or that have last used the object of a panic or a wait.
	Interleaving *interleave.Table `json:"interleaving,omitempty"`
	// Rows are the rows that differ from a serial order of the requests. In the stories of earlier releases, Serial has
	// the statements that write them in such an order.
	Rows   []trace.RowDifference `json:"rows,omitempty"`
	Serial []Event               `json:"serial,omitempty"`
	// Followed is the trail of a value that the message names. The events are then its steps.
	Followed *follow.Trail `json:"followed,omitempty"`
	// Undecoded says why the events show bytes and no messages, if the decoder has failed.
	Undecoded string `json:"undecoded,omitempty"`
	// Odds say how often the failure occurs in other schedules: first with the plan as it is, then
	// without each of its faults.
	Odds []Odds `json:"odds,omitempty"`
	// Machines are the nodes in the story, clients first.
	Machines []Machine `json:"machines,omitempty"`
	// Marks say when something happened on each machine, in steps of 1/120 of the run.
	Marks [][]int `json:"marks,omitempty"`
	// Count is how many events were recorded, and Span the time of the last.
	Count int           `json:"count"`
	Span  time.Duration `json:"span"`
	// Again is the command that repeats the run.
	Again string `json:"again,omitempty"`

	clients map[int64]string // see clientNodes
}

// Odds say how often a failure occurs in other schedules.
type Odds struct {
	Without string `json:"without,omitempty"` // the fault that is left out, or empty: none is
	Fails   int    `json:"fails"`
	Of      int    `json:"of"`
}

// An Event is a part of a story. Times are in nanoseconds since the start of the world.
type Event struct {
	Kind  Kind          `json:"kind"`
	At    time.Duration `json:"at"`
	Until time.Duration `json:"until,omitempty"` // when it was over, if that was later
	Node  string        `json:"node,omitempty"`
	Also  []string      `json:"also,omitempty"`  // nodes that did the same at that time
	Peer  string        `json:"peer,omitempty"`  // whom a request went to
	Peers []string      `json:"peers,omitempty"` // others that got the same from it, in the stories of earlier releases
	// Goroutine names the one that acts, if it runs on no node, or if its node does not tell it from another.
	Goroutine string `json:"goroutine,omitempty"`
	// Nodes are those that a fault struck.
	Nodes []string `json:"nodes,omitempty"`
	// Text says what happened; its subject is the node. Result says what came of it. Label is the
	// text in a word or two, for a picture.
	Text   string `json:"text"`
	Label  string `json:"label,omitempty"`
	Result string `json:"result,omitempty"`
	// Place is the line of the program that did it.
	Place string `json:"place,omitempty"`
	// Caller has the lines of the tests' module that led to that place, the innermost first.
	Caller string `json:"caller,omitempty"`
	// Counts say how often such a thing happens in this run, and in its twin. They are set if it is shown for that
	// difference. Note says how a request differs from an earlier one.
	Counts *[2]int `json:"counts,omitempty"`
	Note   string  `json:"note,omitempty"`
	// Link is the number of a fault in a chain of several that the failure needs, from 1. For any other event, it says
	// which of those faults the twin lacks that its counts are about.
	Link int `json:"link,omitempty"`
	// Transaction is the server's id of the one that a statement belongs to, in the story of a broken invariant.
	Transaction string `json:"transaction,omitempty"`
	// Wrong marks what should not have been: an answer that contradicts others, data that is lost,
	// the failure.
	Wrong bool `json:"wrong,omitempty"`
	// File is what a disk event is about.
	File string `json:"file,omitempty"`
	// First and Last are the numbers of the recorded events that this one stands for.
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
	// Between counts what happened since the event before, and is not shown.
	Between int `json:"between,omitempty"`

	failedCall *action.Action // whose error its text has; may be nil
	// ignoredAt is the place that ignores its error, if it says so.
	ignoredAt string
}

// A Kind is a kind of events of a story.
type Kind string

// The kinds.
const (
	Fault     Kind = "fault"
	Request   Kind = "request"
	Response  Kind = "response" // to a client of workload.Serial; any other is the Result of its request
	Disk      Kind = "disk"
	Process   Kind = "process"
	Operation Kind = "operation"
	Log       Kind = "log"
	Error     Kind = "error"   // a call on a socket or a file fails
	Missing   Kind = "missing" // only the twin does it, and the text begins with that
	Failure   Kind = "failure"

	// These occur only in Story.Code.
	Branch Kind = "branch"
	CutOff Kind = "cut off" // only in the stories of earlier releases
	Wait   Kind = "wait"
	Ended  Kind = "ended"
)

// A Machine is a node that a story is about.
type Machine struct {
	Name   string `json:"name"`
	Client bool   `json:"client,omitempty"` // it only asks
	// Up are the times in which a process ran on it.
	Up []Span `json:"up,omitempty"`
	// Writes are what its disk got, if the story is about that.
	Writes []Write `json:"writes,omitempty"`
}

// A Span is a time from the first to the second.
type Span [2]time.Duration

// A Write is data on a disk.
type Write struct {
	File  string        `json:"file"`
	At    time.Duration `json:"at"`
	Bytes int64         `json:"bytes"`
	State string        `json:"state"` // see the constants
	Event uint64        `json:"event"`
}

// The states of data.
const (
	Synced   = "synced"
	Unsynced = "not synced"
	Lost     = "lost"
)

// Keep puts the story into what a run says of itself, so that whoever reads the run has it.
func (s *Story) Keep(run *trace.Run) {
	if s == nil {
		return
	}
	text, err := json.Marshal(s)
	if err != nil {
		panic(err) // it is texts and numbers
	}
	run.Told, run.Code = text, nil
}

// Kept returns the story that a run holds, or builds it if there is none.
func Kept(run *trace.Run) *Story {
	s := new(Story)
	if len(run.Told) > 0 && json.Unmarshal(run.Told, s) == nil && len(s.Events) > 0 {
		return s
	}
	return Of(run, Known{})
}
