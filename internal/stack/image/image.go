// Package image has the ways in which a world runs an image. A [Kind] is a server that stands in for some images:
// package services adds those, and package compose starts them. A [Real] image runs as it is, and the team's [Own]
// image runs with today's source in the place of its Go programs.
package image

import (
	"context"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

// A Kind is a server that stands in for some images.
type Kind struct {
	// Names are those of the images, without registry, "library/" and tag: "postgres", "bitnami/postgresql".
	Names []string
	// Prepare reads the variables, the command and the files of a service. It runs on the real machine,
	// once in a process. Tag is the image's, "" if there is none.
	Prepare func(s *stack.Service, tag string) Server
	Signs
}

// Signs are how a client of Docker tells that an image has started. Its stand-in does not show them by itself.
type Signs struct {
	Ports []int // that it exposes
	Log   Log   // for all tags and settings, unless the Server has one of its own
}

// A Log has the lines of an image's output that tests wait for.
type Log struct {
	// First are those of the entry script at the first start, and Ready those of a server that has come up.
	First, Ready []string
	// Reword may be nil. It returns what the image prints in the place of a line of its stand-in. Tests count lines,
	// so one that the stand-in has in other words must be replaced, and not added.
	Reword func(line string) []string
}

// A MissingAPI is one of HTTP that an image serves and its stand-in lacks. Its port is open for tests that only wait
// for it, and each request is refused by name.
type MissingAPI struct {
	Name, Port string
	// Probes has the answers to GET that only tell that the server is up, by their paths.
	Probes map[string]Answer
}

// An Answer is a response of HTTP with JSON.
type Answer struct {
	Status int
	Body   string
}

// WithSigns returns the kind with the signs of its images.
func (k Kind) WithSigns(s Signs) Kind {
	k.Signs = s
	return k
}

// A Server is what a service with a known image becomes.
type Server struct {
	// Problems and Notes add to those of the service. A version that differs from the tag is a note.
	Problems []stack.Problem
	Notes    []string
	// Version names the program that runs, as in "Redis 7.0.15", if the tag leaves open whether the image has the same.
	Version string
	// Log and Missing are for the clients of Docker. Log may be nil.
	Log     *Log
	Missing []MissingAPI
	// NotInstalled says that a problem is a program that this machine lacks.
	NotInstalled bool
	// Programs are the Go programs that Start needs.
	Programs []control.Program
	Login    Login
	// Start adds the node, and returns when the server answers. The container has the node's name, its
	// aliases, variables and hosts. Start fills in the rest.
	Start Start
	// Kind is nil unless the server may take options of package services. It is for Configured.
	Kind any
	// Member is nil unless the server can form a cluster with those of other services. NeedsOthers then says why
	// Start, which runs it alone, would be wrong; "" if it is not.
	Member      Member
	NeedsOthers string
}

// Caveat returns the last note for a test that fails with this server, which says how to rule the server out.
func (s *Server) Caveat() string {
	const remedy = "--images runs the image itself"
	if s.Version != "" {
		return s.Version + " runs, although the tag may stand for a newer version; " + remedy
	}
	return "a stand-in runs; " + remedy
}

// A Start adds the node of a server.
type Start func(w *sim.World, c control.Container) *sim.Node

// Configured is like Server.Start, with a list of the options of package services, which sets it. The server may get
// several nodes, and primary returns the one that takes writes.
var Configured func(w *sim.World, c control.Container, s *Server, options any) (primary func() *sim.Node)

// A Member is a server that can be a part of a cluster.
type Member interface {
	// Form returns how each member of a world starts. It is called once, on any of them.
	Form(all []Member) ([]Start, error)
}

// A Login says how a test reaches a server, whether that or its image runs. Each field may be missing.
type Login struct {
	Port    string
	Scheme  string                   // of its URL, if the user and the password are not known
	URL     func(addr string) string // with the user and the password
	SQL     *SQL
	Storage control.Storage

	// NeedsSCRAM says that the image of a PostgreSQL certainly takes no MD5 hash for a password.
	NeedsSCRAM bool
	// OnlyMD5For is the host of a server for which the image of a pooler has only such a hash, or "".
	OnlyMD5For string
}

// SQL says how to use the client program of a database on the database's node.
type SQL struct {
	Script string                       // for sh; it runs the statement in $1
	Rows   func(output string) []string // splits what that prints into rows, with tabs between their columns
	// OpenTransactions selects those that wait for their clients. A row has an id that changes when the transaction goes
	// on, the client's address and port, and the last statement if that is known.
	OpenTransactions string
}

// Kinds has all servers.
var Kinds []Kind

// A Tool stands in for a client program of an image, such as the one that makes Kafka's topics. It runs
// on a node, with the variables of the service. Args begin with the command's name.
type Tool func(ctx context.Context, args []string) error

// Tools has them by the names of the commands, without a directory and without ".sh".
var Tools = make(map[string]Tool)
