package node

import (
	"context"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine"
)

// A World is what nodes need of the world around them.
type World interface {
	// Logf adds a line to the world's log. Note adds one that only reports show, and that changes no hash.
	Logf(format string, args ...any)
	Note(line string)
	// Fail ends the world by a failure, and Misused by a wrong use of the API. Neither returns. A failure without
	// a node is one of the current goroutine's. Returned is the error of a boot function, or nil.
	Fail(f results.Failure, returned error, stack []byte)
	// StatesProblem reports whether an error says that values are lost or doubled, which nothing excuses.
	StatesProblem(error) bool
	Misused(format string, args ...any)
	// Guard calls f. A panic of it is one of the code that what describes.
	Guard(what string, f func())

	// ConnectMachine completes the machine of a new node.
	ConnectMachine(*Node, *machine.Machine)
	// DiskOptions returns those for a new disk, and reports whether the test has chosen them. DiskHooks returns what
	// connects such a disk to the world.
	DiskOptions() (o disk.Options, chosen bool)
	DiskHooks() hooks.DiskConfig
}

// A Launch is what a process runs.
type Launch struct {
	Args []string // os.Args
	// Enter prepares the process, and Boot is its main function. The context ends when the node is asked to stop.
	Enter func()
	Boot  func(context.Context) error
	// Program says that it does not look at its context, so a signal that it does not handle ends it.
	Program bool
	// Tests says that it is the test binary.
	Tests bool
}

// A Supervisor decides what a node runs, and what follows when its process ends, as an init system does.
type Supervisor interface {
	// ShapeDisk adjusts the options of a new disk.
	ShapeDisk(o *disk.Options, chosen bool)
	// Next returns what the next process runs.
	Next() Launch
	// StopWith returns the signal that asks a process to stop, and how long it gets for that. 0 means the usual one.
	StopWith() (syscall.Signal, time.Duration)

	// Ended is called by a process that ends by itself, with err or with success. It arranges what follows, and reports
	// whether the world goes on. Exited is called before what is left of that process is taken away.
	Ended(err error, success bool) (goesOn bool)
	Exited()
	// TakenDown is called when a fault or the test ends the node, and Restarted when one of them starts it again.
	TakenDown(wasRunning bool)
	Restarted()
	// Healed is called when all faults of the node end.
	Healed()

	// Finished reports whether the node has run a job to its end, so that no fault starts it again.
	Finished() bool
	// StartedTooEarly reports whether the calling goroutine gives up the start of a process that will be started again,
	// because another node is not up.
	StartedTooEarly() bool
	// Hint returns a line that may explain why a process has given up, or "".
	Hint() string
}
