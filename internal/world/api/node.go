package api

import (
	"context"
	"io/fs"

	"github.com/terrella-go/terrella/clock"
	"github.com/terrella-go/terrella/disk"
	simnet "github.com/terrella-go/terrella/net"
)

// A Node stands behind a *sim.Node.
type Node interface {
	// Handle returns that *sim.Node.
	Handle() any

	Name() string
	World() World
	Net() *simnet.Host
	Clock() *clock.Skewed
	Disk() disk.FS
	Incarnation() int
	Running() bool
	Expose(state func() any)
	MarkExternal()

	Crash()
	Kill()
	Stop()
	Restart()
	Pause()
	Resume()
	Upgrade(Boot)
	UpgradeTo(program string)
}

// Boot is the function that a node runs at each start.
type Boot func(context.Context, Node) error

// A Deployment is a sim.Deployment.
type Deployment struct {
	Name     string
	Program  string
	Args     []string
	Env      []string
	Dir      string
	Files    fs.FS
	Replicas int
	Restart  Restart
	Ports    []int
	Await    bool
	Health   func(Node) error
	Job      bool
}

// Restart is a restart policy.
type Restart uint8

// The policies.
const (
	RestartNever Restart = iota
	RestartOnFailure
	RestartAlways
)
