package results

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

// The properties of workload.Serial.
const (
	LostEffect        = "lost effect"
	DuplicatedEffect  = "duplicated effect"
	PartialEffect     = "partial effect"
	RefusedButApplied = "refused but applied"
	NoSerialOrder     = "no serial order"
	StaleRead         = "stale read"
	NoRecovery        = "no recovery"
	// FailingRequest is a request that is not accepted even without faults.
	FailingRequest = "failing request"
	// OrderMatters is for two actions that were declared to commute.
	OrderMatters = "order matters"
	// UnfinishedRequest is a partial effect that the client's retry completes.
	UnfinishedRequest = "unfinished request"
	// UncheckedWrite is a write whose loss or damage the test would not notice.
	UncheckedWrite = plan.UncheckedWrite
	// OverlappingResponses is only a warning, since most of its findings in public services are harmless.
	OverlappingResponses = "overlapping responses"
)

// Panicked and Exited are the kinds of the anomalies in which the program itself ends.
const Panicked, Exited = "panic", "exit"

// Severity returns the place of a property in that list, where 0 is the most severe. It is -1 for any other property.
func Severity(property string) int {
	return slices.Index([]string{
		FailingRequest, LostEffect, DuplicatedEffect, PartialEffect, RefusedButApplied, NoSerialOrder, StaleRead,
		OrderMatters, UnfinishedRequest, UncheckedWrite, OverlappingResponses,
	}, property)
}

// Broader returns the property of which a given one is a mild case, or else the given one. Whatever accepts or expects
// the broader property also covers the mild case.
func Broader(property string) string {
	if property == UnfinishedRequest {
		return PartialEffect
	}
	return property
}

// Serial is what a world of workload.Serial adds to its outcome.
type Serial struct {
	// Scenarios and Comparison are the same in all worlds of a test. The worlds of a sweep leave out the former.
	Scenarios  []Scenario  `json:"scenarios,omitempty"`
	Comparison *Comparison `json:"comparison,omitempty"`
	// Warnings are sentences on what has excused a difference in this world.
	Warnings []string `json:"doubts,omitempty"`
	// Took is how long after healing the data became right. Late says that this was longer than the
	// system may take to recover.
	Took time.Duration `json:"took,omitempty"`
	Late bool          `json:"late,omitempty"`
	// Known has the anomalies of this world that the test's baseline covers, or that an update is to add to it.
	Known []plan.Anomaly `json:"known,omitempty"`
	// Advice is for the world's failure.
	Advice Advice `json:"advice,omitzero"`
	// Beginning is the cost of the world until its first step.
	Beginning time.Duration `json:"beginning,omitempty"`
	// Ending is the same for worlds that are equal before their final requests, or is 0. SharesEnding says that this
	// world has stopped there, because such a world has passed.
	Ending       uint64 `json:"ending,omitempty"`
	SharesEnding bool   `json:"sharesEnding,omitempty"`
	// CameToCommit says that the world has come to the commit that its rollout names.
	CameToCommit bool `json:"cameToCommit,omitempty"`
	// LeftOut is a sentence on why the world's requests, which come from an existing test, could not overlap.
	LeftOut string `json:"leftOut,omitempty"`
}

// Advice is what a report says of a finding, beyond its message.
type Advice struct {
	// Lead says what the clients saw.
	Lead string `json:"lead,omitempty"`
	// Minor says that no accepted request has lost or duplicated an effect, so the finding may be harmless.
	Minor bool `json:"minor,omitempty"`
	// Ignore has the entries that would hide the finding. It is nil unless the finding looks like bookkeeping.
	Ignore []string `json:"ignore,omitempty"`
	// Options has a sentence for each other way to say that the program is meant to behave like this.
	Options []string `json:"options,omitempty"`
}

// A Scenario is one that a test allows, with what a search needs to know of it.
type Scenario struct {
	plan.Scenario
	Purpose Purpose `json:"purpose"`
	// Subjects name its requests and its job as anomalies do.
	Subjects []string `json:"subjects,omitempty"`
	// HasJob says that it skips ahead to scheduled work. Only the calls of that work are swept.
	HasJob bool `json:"hasJob,omitempty"`
	// Opening is the same for scenarios whose worlds are the same until a fault begins.
	Opening string `json:"opening"`
	// Single is set for a batch, and for a job that works for its request. It is the opening of the
	// scenario that has only its first request.
	Single string `json:"single,omitempty"`
	// Code is the same for scenarios that differ only in the data of their requests, and share it in the same way.
	Code    string  `json:"code"`
	Overlap Overlap `json:"overlap,omitempty"`
	// Sides is set for two writes that need not overlap unless they conflict. It has the openings that show what each
	// of them touches, together with the requests that prepare its data and not the other's.
	Sides [][]string `json:"sides,omitempty"`
	// Reverse is set for a race of two different requests, or of two releases. It is the opening in which the other one
	// comes first.
	Reverse string `json:"reverse,omitempty"`
	// Upgraded is set for a race of releases. It has the nodes that run the new one.
	Upgraded []string `json:"upgraded,omitempty"`
	// Settle is how long the work of a request takes at most.
	Settle time.Duration `json:"settle"`
	// Pair numbers the scenarios with the same requests of an existing test, from 1. A spare one is swept only if all
	// earlier ones with its code were left out.
	Pair    int  `json:"pair,omitempty"`
	IsSpare bool `json:"spare,omitempty"`
}

// OvertakingTime returns how long a second request may take to get past a call of the first, whose client may still be
// waiting. That is too short for most timeouts.
func OvertakingTime(settle time.Duration, isAwaited bool) time.Duration {
	if isAwaited {
		return 800 * time.Millisecond
	}
	return settle * 3 / 4
}

// A Purpose says what a scenario looks for, and so which faults it gets.
type Purpose int

const (
	Alone     Purpose = iota // one request
	WithRetry                // one request, which the client repeats after an error
	Race                     // a request overtakes another, or a job
	AtOnce                   // two requests without any fault
	Batch                    // two requests, so that a worker finds two rows waiting
	Job                      // one request, and scheduled work after it
	Burst                    // more requests at once than a pool has connections
	Deploy                   // one request at a stage of a deploy, without any fault
)

// An Overlap says how much data two requests have in common.
type Overlap int

const (
	SameRows Overlap = iota
	SameTables
	Apart
)

// A Comparison says what a test compares, by the names of tables and columns.
type Comparison struct {
	// Tables are compared, and Changed has the tables among them that any request changes.
	Tables, Changed []string `json:",omitempty"`
	// IDs are matched up, and Times may differ by delays. Masked is what varies by itself, and Ignored what the test
	// leaves out.
	IDs, Times, Masked, Ignored []string `json:",omitempty"`
	// Jobs says when scheduled work was found, as in "within 14 days after POST /loans".
	Jobs []string `json:",omitempty"`
	// Subjects are the test's requests in their order, and then its jobs.
	Subjects []Subject `json:",omitempty"`
	// Ineffective has the writes that are not accepted, or change nothing.
	Ineffective []string `json:",omitempty"`
	// Unread has a noun phrase for each store that could not be read.
	Unread []string `json:",omitempty"`
	// Warnings are sentences on why a pass may mean less than it seems.
	Warnings []string `json:"Doubts,omitempty"`
	// Unsent has a sentence for each request that can't even be sent.
	Unsent []string `json:",omitempty"`
	// HasDeploy says that the requests are sent during a deploy too. Otherwise NoDeploy says why not.
	HasDeploy bool   `json:",omitempty"`
	NoDeploy  string `json:",omitempty"`
	// Waited is how long the system gets for late work.
	Waited time.Duration
	// Tests is how many existing tests the requests come from, or 0.
	Tests int `json:",omitempty"`
}

// HasTests reports whether the requests come from existing tests. The receiver may be nil.
func (c *Comparison) HasTests() bool { return c != nil && c.Tests > 0 }

// A Subject is a request or a job of a test.
type Subject struct {
	// Name is the one that anomalies have.
	Name string
	// Alias is another name by which a baseline may know it, or "".
	Alias string `json:",omitempty"`
	IsJob bool   `json:",omitempty"`
	// Writes has the tables that it changes.
	Writes []string `json:",omitempty"`
	// Problem is empty if it works. Otherwise it has the rest of a sentence, such as "gets the status 500".
	Problem string `json:",omitempty"`
}

// IsCalled reports whether the subject has a name or an alias.
func (s Subject) IsCalled(name string) bool {
	return s.Name == name || s.Alias != "" && s.Alias == name
}

// ResponseTable begins the name of each table that has the responses to a request.
const ResponseTable = "response to "

// IgnoreLine returns the field of workload.Serial that has some entries.
func IgnoreLine(entries []string) string { return fmt.Sprintf("Ignore: %#v", entries) }

// HasFaults reports whether a sweep injects any into such a scenario.
func (p Purpose) HasFaults() bool { return p != AtOnce && p != Burst && p != Deploy }
