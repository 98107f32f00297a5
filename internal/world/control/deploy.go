package control

import "github.com/terrella-go/terrella/internal/failure/plan"

// A Release has what a test of workload.Serial says of its deploy.
type Release struct {
	// From is the git revision of the old release, or "".
	From string
	// Versions name the new release, unless that is the working tree. Nodes may then have the only ones to get it.
	Versions, Nodes []string
}

// A Turn is one step of a deploy, in which one node gets the other release.
type Turn struct {
	// Node may be one that only the new release has. Service is the same for replicas behind one name, or is "".
	Node, Service string
	IsJob         bool
	// Take returns when the node is ready, or has ended if it is a job.
	Take func(to plan.Release) error
	// Old and New are the node's programs of the repository. Differs says that something else is not the same.
	Old, New []Program
	Differs  bool
}

// A Stack is a compose file that runs in a world.
type Stack interface {
	// Version returns the git revision from which the test itself upgrades the stack to the working tree, or "".
	Version() string
	// Has reports whether a node is one of its services.
	Has(node string) bool
	// Turns returns those of a deploy between two revisions, of which "" is the working tree. It changes nothing.
	Turns(from, to string) ([]Turn, error)
}
