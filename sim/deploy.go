package sim

import (
	"io/fs"

	"github.com/terrella-go/terrella/internal/world/api"
)

// A RestartPolicy says when a process that has ended by itself starts again. The first pause is 100 ms. It
// doubles up to a minute, and begins anew after a process has run for ten seconds, as with Docker.
//
// A panic fails the world under each policy, unless [Config.PanicIsCrash] is set: then it counts as an exit code
// other than 0. So does a panic of the main goroutine in a process's first minute, if the node that it has last tried
// to reach is not up, and if it is no run-time error. A crash loop always fails the world. That is a process that
// keeps failing for a minute after [World.Heal].
type RestartPolicy uint8

const (
	RestartNever     = RestartPolicy(api.RestartNever)     // an exit code other than 0 fails the world
	RestartOnFailure = RestartPolicy(api.RestartOnFailure) // after an exit code other than 0
	RestartAlways    = RestartPolicy(api.RestartAlways)    // after each exit
)

// A Deployment is a program with what it has in production. Only Name and Program are required.
type Deployment struct {
	// Name is the node's name. Replicas are called name-1, name-2 and so on, and the name resolves to those
	// whose machines are up, in turn.
	Name string
	// Program and Args are as for [World.Main].
	Program string
	Args    []string
	// Env has further environment variables, as "NAME=value".
	Env []string
	// Dir is the working directory, an absolute path. It is made if Files lack it.
	Dir string
	// Files are on each node's disk from the start, seen from its root directory.
	Files fs.FS
	// Replicas is the number of nodes. 0 means one.
	Replicas int
	// Restart is the restart policy. Faults restart a node under each policy.
	Restart RestartPolicy
	// Ports are the TCP or UDP ports that the program serves. A node is not ready before it has one of them open
	// on an address that other nodes can reach. If another one stays closed, the test fails only if the program
	// is evidently stuck in its start.
	Ports []int
	// Await has Deploy wait for a program without Ports as it would for a service of a compose file: until the program
	// listens on any port, or else until it has run for a second.
	Await bool
	// Health is called for each node until it returns nil. It runs in the goroutine that calls Deploy.
	Health func(*Node) error
	// Job says that the program runs to its end, as a migration does. A fault before its end starts it again.
	// A fault after its end does not.
	Job bool
}

// Deploy adds the nodes of a deployment. It returns when they are healthy, or when their job is done. If that
// takes ten minutes of virtual time, the world fails.
func (w *World) Deploy(d Deployment) []*Node {
	return nodesOf(w.engine.Deploy(api.Deployment{
		Name:     d.Name,
		Program:  d.Program,
		Args:     d.Args,
		Env:      d.Env,
		Dir:      d.Dir,
		Files:    d.Files,
		Replicas: d.Replicas,
		Restart:  api.Restart(d.Restart),
		Ports:    d.Ports,
		Await:    d.Await,
		Health:   callbackOf(d.Health),
		Job:      d.Job,
	}))
}
