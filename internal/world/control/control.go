// Package control has what the packages below sim can do to worlds and nodes, and their users can't. It keeps those
// methods out of the public API of sim.World and sim.Node:
//
//	n := control.OfWorld(w).StartContainer(c)
//	err := control.OfNode(n).Condition().Err()
//
// Package engine implements both interfaces, and package container does much of the work. Package sim imports those
// two, and they import this package, so this package can't name the types of sim.
package control

import (
	"context"
	"time"

	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A World is the inside of a *sim.World. N is always *sim.Node.
type World[N any] struct{ Inside }

// StartContainer is the method of [Inside], with the node as users have it.
func (w World[N]) StartContainer(c Container) N { return api.HandleOf[N](w.Inside.StartContainer(c)) }

// CurrentNode is the method of [Inside], with the node as users have it.
func (w World[N]) CurrentNode() N { return api.HandleOf[N](w.Inside.CurrentNode()) }

// Inside has the methods of a [World].
type Inside interface {
	// Need says which programs the world is going to run. If the test binary lacks one, Need does not return: the
	// binary is linked with all of them, and starts again.
	Need(programs ...Program)
	// StartContainer adds a node and starts it. It does not wait for the node to come up.
	StartContainer(c Container) api.Node
	// CurrentNode returns the node that the calling goroutine runs on, or nil for a goroutine of the test.
	CurrentNode() api.Node
	// Trust has the world's real programs trust a certificate, given in PEM.
	Trust(certificate []byte)
	// AddSettings tells the world of settings that are in no container's variables or arguments, so that it can
	// mask the secret ones. Each is "NAME=value", or a command line with NUL between its arguments.
	AddSettings(settings ...string)
	// ImageDigest returns the digest that a failure file has recorded for a container image, or "".
	ImageDigest(name string) string
	// ClockJumps returns by how much faults can have moved a wall clock so far.
	ClockJumps() time.Duration
	// Calm reports whether no fault was injected since World.Heal, and how often servers have started so far.
	Calm() (healed bool, starts int)
	// Load says how the storm or the plan wants the clients of a workload to behave.
	Load() (slow, inTurn, retiring bool)
	// OnProbe has f called whenever a fault asks for requests through every server.
	OnProbe(f func())
	// Checkups returns the faults with which a workload ends. Only storms that were healed after some time draw them.
	Checkups(since time.Duration) []Checkup
	// UsedValues is told how many values a workload has used by its end, and returns how many the search asks for.
	UsedValues(count int64) (wanted int64)
	// Patience returns how long to wait for a property. That is less than the test's time in runs that minimize it.
	Patience(property string, within time.Duration) time.Duration
	// Shorten does the same for a wait that lets results settle before they are checked.
	Shorten(d time.Duration) time.Duration
	// NoteUpgrade tells reports what a deploy is about to do to a node, as in "is upgraded to v2".
	NoteUpgrade(node, text string)
	// OldRelease returns the commit whose programs the world has to begin with, since it checks a deploy. It is "" in
	// all other worlds.
	OldRelease() string
	// AddStack lets workload.Serial deploy the services of a compose file.
	AddStack(s Stack)
	// Hangs reports whether a goroutine of a node hangs for certain, after the test has waited so long in vain.
	Hangs(waited time.Duration) bool
	// EndHalfOpen times out all half-open connections. It describes those between servers, as in "of db to worker".
	EndHalfOpen() []string
	// IsExact reports whether work takes no time in this world, and nothing is meant to be late.
	IsExact() bool
	// IsQuiet reports whether servers are to do no housekeeping that the test has not asked for.
	IsQuiet() bool
	// OpenStore returns the store through which workload.Serial has read a node, or nil.
	OpenStore(node string) Store
	// Outside calls f on the real machine, where it may take long. The world does not notice.
	Outside(f func())
	// Go starts a goroutine that belongs to no process, and ends with the world. No other may have its name.
	Go(name string, f func())

	// AddReplicated lets faults and reports know of a server with standbys.
	AddReplicated(r Replicated)
	// ExpectOutage says that a failover keeps a server from its clients for so much longer, which may
	// be 0. World.Run, World.Heal and World.Eventually wait for that.
	ExpectOutage(d time.Duration)
	// EndFailover says that the name of such a server has moved to its new primary.
	EndFailover()
	// Audit has the invariants of a database checked when the world is over.
	Audit(a Audit)
	// Watch tells a watcher what all nodes do from now on.
	Watch(w Watcher)
	// Mail returns a function that returns the mail which any node accepts from now on; see Storage.Mail.
	Mail() func() [][]string
	// Serial returns what workload.Serial needs.
	Serial() Serial

	// Refuse ends a test that can't be set up. That is no failure to minimize or to save.
	Refuse(reason string)
	// FailProperty records that the world has failed, under the name of a property, and goes on. It reports whether
	// the test fails, which it does not if it accepts this failure.
	FailProperty(property, message string, problem trace.Problem) (failsTest bool)
	// Knows reports whether the test would accept that failure.
	Knows(property, message string, problem trace.Problem) bool
	// NoteAction tells the world what came of an action of a workload's operator.
	NoteAction(name string, err error)
	// NoteProgress tells the summary of a passing test how many jobs were accepted, and how many results were checked.
	NoteProgress(accepted, checked int)
	// NoteRequest tells it which status an HTTP request has got: 200 for any success, and 0 for none.
	NoteRequest(name string, status int)
	// NoteLeftOut tells the summary of a passing test that the world does without a service, and why.
	NoteLeftOut(service, why string)
	// NoteServers tells terrella flaky that the test has asked for Docker, or for a service of its compose file.
	NoteServers(docker, stack bool)
	// NoteDifference tells it how a server differs from what the test has asked for.
	NoteDifference(text string)
	// NoteRefusal tells it, and the log, that the test has asked Docker for something that is not simulated.
	NoteRefusal(err error)
	// Announce prints a line in the test's output, once for all worlds, whether they pass or not.
	Announce(line string)
}

// A Checkup is a fault that takes some nodes away, from the call of Begin until the world is healed.
type Checkup struct {
	Victims []string
	Begin   func()
}

// A Node is the inside of a *sim.Node.
type Node interface {
	// Replace stops the node's container, and starts it with the steps, the files and the settings of another. One that
	// is down gets them when it is back.
	Replace(next Container)
	// RunBeside runs a step as a second process of the node's container, as docker exec does. It returns an error
	// unless the step succeeds within the limit.
	RunBeside(s Step, limit time.Duration) error
	// Exec runs a command as RunBeside does, and returns its exit code. The error says why it has not run to its end.
	Exec(c Command) (code int, err error)
	// Halt stops the node's container, as docker stop does, and no fault starts it again. It returns the exit code.
	// The process is killed unless it ends within the grace period, which may be 0.
	Halt(grace time.Duration) (code int)

	// Works reports whether the node's process runs, and nothing keeps it standing still.
	Works() bool
	// Crash, Kill and Stop take the node down as faults do, until up is called or the world is healed.
	Crash() (up func())
	Kill() (up func())
	Stop() (up func())
	// Snapshot returns what is on the node's disk, with the files that it has recycled; see Container.Recycles.
	Snapshot() *hooks.Image
	// SetStorage is Container.Storage for a node without a container.
	SetStorage(Storage)
	// NoteDelivery tells sweeps that the node has received a whole request or mail from a client's address.
	NoteDelivery(remoteAddr string, onlyReads bool)
	// SwapDisk gives a node that is down a new disk with some files.
	SwapDisk(files *hooks.Image)

	// Condition says what is wrong with the node.
	Condition() Condition
	// Succeeded reports whether the node's last step has succeeded since the node got its steps.
	Succeeded() bool
	// LastWords returns the last line that the node has printed, as an addition to a sentence.
	LastWords() string

	// Fail ends the world with a failure of this node.
	Fail(message string)
	// ForgetLines leaves out of reports what the node's programs have logged so far, unless one was refused
	// something. Traces keep those lines.
	ForgetLines()
	// LastLines returns those that the node has logged.
	LastLines(most int) []string
	// Settle makes all on the node's disk durable, as on a machine that was set up long ago.
	Settle()
	// AddRecycled returns a copy of some files that also has those which the node has recycled; see Container.Recycles.
	AddRecycled(to *hooks.Image) (*hooks.Image, error)
	// NoteService tells the summary of a passing test that the node runs a service of a compose file. Runs
	// describes the service if its steps can't, as with an image.
	NoteService(runs ...string)
}

// The engine sets these two conversions.
var (
	ConvertWorld func(api.World) Inside
	ConvertNode  func(api.Node) Node
)

// These interfaces stand for *sim.World and *sim.Node, so that the compiler accepts no other argument by mistake.
// It also learns N from the world's method.
type (
	simWorld[N any] interface {
		Node(name string, boot func(context.Context, N) error) N
	}
	simNode interface {
		Name() string
		Running() bool
	}
)

// OfWorld returns the inside of a *sim.World.
func OfWorld[N any](w simWorld[N]) World[N] { return World[N]{ConvertWorld(api.Public.World(w))} }

// OfNode returns the inside of a *sim.Node.
func OfNode(n simNode) Node { return ConvertNode(api.Public.Node(n)) }
