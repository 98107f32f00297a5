package control

import (
	"errors"
	"time"

	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/internal/world/footprint"
)

// A Store keeps data that workload.Serial compares. Only the test's function uses it.
type Store interface {
	// Read returns all committed data, and changes none.
	Read() (state.State, error)
}

// A Preparer is a store that has something to do before the requests.
type Preparer interface {
	// Prepare is called once. A database moves each sequence ahead by the next offset,
	// so that generated ids differ from table to table and from run to run.
	Prepare(offset func() int) error
}

// A Tracker is a store that can leave out the rows of large tables that nothing touches; see state.Table.Revealed.
type Tracker interface {
	// Track is called once, before the reading from which changes count.
	Track()
}

// An Omitter is a store that leaves some of its data out, such as keys that expire soon.
type Omitter interface {
	// Omitted returns the names of what its readings have left out so far.
	Omitted() []string
}

// An Expirer is a store whose readings leave out the rows that it will soon delete by itself.
type Expirer interface {
	// ShortLived returns those of the latest reading.
	ShortLived() []state.ShortLived
}

// A DeadlockBreaker is a store that ends a deadlock by failing one of its transactions.
type DeadlockBreaker interface {
	// HasBrokenDeadlock reports whether it has done so since it started.
	HasBrokenDeadlock() (bool, error)
}

// A Numberer is a store whose sequences are apart from its tables.
type Numberer interface {
	// Lagging returns the unique columns whose sequence will come to a number that some row already has.
	Lagging() ([]string, error)
}

// A Querier is a store that can run SQL in a session that it keeps.
type Querier interface {
	// Query returns the first column of each row.
	Query(sql string) ([]string, error)
}

// A Cataloguer is a store that can tell what the names in its statements stand for.
type Cataloguer interface {
	Catalog() (footprint.Catalog, error)
}

// A Disconnecter is a store that keeps its connections from one reading to the next, until it is told to close them.
type Disconnecter interface{ Disconnect() }

// ErrStandby is the error of a store that only has a copy of another node's data.
var ErrStandby = errors.New("it is a standby")

// A Storage says how the data of a node is read.
type Storage struct {
	// Open is given the *sim.Node. It is nil if the data can't be read.
	Open func(node any, inImage bool) Store
	// Server is the name that the node has in common with its standbys, or "".
	Server string
	// Transactional says that nothing changes on the node unless it syncs a file.
	Transactional bool
	// Outside says that the node stands for somebody else's service.
	Outside bool
	// API is nil unless that service speaks HTTP.
	API OutsideAPI
	// Mail is nil unless the node accepts mail. It returns each message so far, as the texts of its parts.
	Mail func() [][]string
}

// An OutsideAPI is the fake of a service that speaks HTTP.
type OutsideAPI interface {
	// BeginFault makes it fail the next times requests, or all of them if times is 0, until end is called.
	BeginFault(kind string, times int) (end func())
	// Usage returns what programs have asked of it.
	Usage() APIUsage
}

// An APIUsage says what programs have asked of an outside API.
type APIUsage struct {
	IsCalled bool
	// AssumedReads are the routes whose requests only a convention has kept out of the comparison.
	AssumedReads []string
	// AssumedReplacements are the routes of which only the last request for a URL was compared,
	// although an earlier one differed and the test has not said that it is replaced.
	AssumedReplacements []string
	// UndeclaredUpdates are the routes of PUT or DELETE requests that may either replace the
	// earlier ones or add to them.
	UndeclaredUpdates []string
	// EmptyResponses are the routes for which it has had neither a sample nor a handler.
	EmptyResponses []string
	// EmptyReads are the routes among these whose requests only read, so that their responses are all that matters.
	EmptyReads []string
	// NotFound are the routes that a login provider has refused because it does not know them.
	NotFound []string
	// LoginURL is one that only a login provider would serve, or "".
	LoginURL string
}

// Serial is what a world offers to workload.Serial.
type Serial interface {
	// Begin returns serial.Script.Sequences for a reference, or 0, and how long the work of a request may take.
	Begin(serial.Workload) (sequences int, settle time.Duration)
	// Setup and Plan say what the world is to do. It has a script if it is a reference, and otherwise a scenario. Each is
	// called as late as possible, because worlds can share a snapshot for as long as they have not asked.
	Setup() []int
	Plan() (*serial.Scenario, *serial.Script)
	// Consult asks what the program does without faults. If references are missing for that,
	// Consult does not return, and the world starts again once they have run.
	Consult(serial.Question) (answer any)
	// NoteAnswer is for a question that the world has answered by itself.
	NoteAnswer(q serial.Question, answer any)
	// Deliver hands over the result of a script.
	Deliver(*serial.Reference)

	// Stores returns those that can be read, by server. A server with standbys has one for each node.
	Stores() map[string][]Store
	// Unread returns noun phrases for the other places that may have data.
	Unread() []string
	// WatchWrites notes the writes of programs until stop is called. Take returns those since its last call.
	WatchWrites() (take func() serial.Writes, stop func())
	// CallsSinceFault returns how many requests and syncs the programs have made since the first fault began.
	CallsSinceFault() int
	// Warnings returns sentences about the calls to outside services that are not compared.
	Warnings() []string

	// Aliases returns what stands for each address of a node, and for the name of each replica.
	Aliases() map[string]string

	// Targets returns the nodes of a storm that the test has not limited.
	Targets() []api.Node
	// NamedDeploy returns the deploy that the test or a flag has named, or nil.
	NamedDeploy(Release) (*serial.Deploy, error)
	// Turns returns the steps of the world's own deploy.
	Turns(Release) ([]Turn, error)
	// Node returns the node of a turn, or nil if the world does not have it yet.
	Node(name string) api.Node
	// Avoid has the names that some nodes share with others lead to those others, until end is called. Only the
	// latest call that has not ended counts.
	Avoid(nodes []string) (end func())
	// AtCommit counts the commits of some nodes until end is called, from 1 and over all of its calls. At one of them it
	// has the goroutine call f, before that can go on.
	AtCommit(nodes []string, commit int, f func()) (end func())
	// AtWrite is like that for the writes that all programs are about to send to servers. A poller's count once.
	AtWrite(write int, f func()) (end func())
	// WatchQueries notes the words that programs send to servers, until end is called.
	WatchQueries() (end func() (words []string))
	// NeedsCatalogs reports whether a sweep may want to know what the requests touch. It can tell only once it has got
	// the catalogs of all servers that have one.
	NeedsCatalogs() bool
	SetCatalogs(map[string]footprint.Catalog)
	// Mark tells sweeps and reports how far the scenario has come.
	Mark(faults.Phase)
	// Watch is called after healing. Until StopWatching, a plan may have further faults, and a sweep can plan them.
	Watch()
	StopWatching()
	// Interruptions returns serial.History.Interruptions.
	Interruptions() int
	// Faults returns how many have begun.
	Faults() int
	// HasHold reports whether the plan holds a goroutine at a lock.
	HasHold() bool
	// Lasting returns a function that reports whether any of the present faults still lasts.
	Lasting() func() bool
	// CanSkip reports whether the world may last long enough for a skip.
	CanSkip(time.Duration) bool
	// Skip lets time pass while all nodes and the network are paused. If a process of a node that may exit ends soon
	// afterwards, it starts again.
	Skip(d time.Duration, mayExit func(node string) bool)
	// ExitsAfterSkips says for each such node how long the world had lasted at its first exit.
	ExitsAfterSkips() map[string]time.Duration
	// Stagger keeps the timers of replicas from firing together.
	Stagger()
	// Steps returns how many the world has taken.
	Steps() uint64

	// MayShareEnding reports whether the world may leave out all from its final requests on. It does if SharesEnding
	// then says so, which is given the result of serial.Spec.Likeness.
	MayShareEnding() bool
	SharesEnding(likeness string) bool

	// Report fails the world by the first finding that the test does not accept.
	Report(v serial.Verdict, waited string)
	// NoteRecovery says how long after healing the data became right.
	NoteRecovery(took time.Duration, late bool)
}
