package explore

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// The command and the test that tries its guesses exchange JSON. FileVariable names the file with the Guesses, and the
// file with the Findings has that name and FindingsSuffix.
const FileVariable, FindingsSuffix = "TERRELLA_GUESSES", ".findings"

// A Source says where a route is known from. The greater it is, the more the user cares for that very request.
// The number of Answer is stored, so it must not change.
type Source int

const (
	Guessed  Source = iota // from the source code or from a schema
	Example                // from a file that the repository has
	Recorded               // from a file that the user has named
	Answer                 // from the user
)

// A Route is a guess at a kind of request. Init stores the user's answers as routes, so the JSON names must not change.
type Route struct {
	Name   string `json:"Name,omitempty"` // by which other answers refer to its response
	User   string `json:"User,omitempty"` // who sends it; "" for the usual one
	Method string `json:"Method"`
	// Paths are the likeliest first. A parameter is written as {name}.
	Paths []string `json:"Paths"`
	// Header and Body may have the placeholders $value, $number and $value.uuid.
	Header []string `json:"Header,omitempty"`
	Body   string   `json:"Body,omitempty"`
	// Fuller has bodies with more of the optional fields. One is taken only if it changes more.
	Fuller []string `json:"Fuller,omitempty"`
	// Fallbacks are other forms of the request, which are tried while it is refused.
	Fallbacks []Route `json:"Fallbacks,omitempty"`

	// File and Line say where it stands. The line of an answer is its number.
	Source Source `json:"Source,omitempty"`
	File   string `json:"File,omitempty"`
	Line   int    `json:"Line,omitempty"`
	// Secrets names those of its values that it has copied from there.
	Secrets []string `json:"Secrets,omitempty"`
}

// Guesses are all that is known before a request is sent.
type Guesses struct {
	Servers []string // such as "http://api:8080"
	// Routes are tried in order. The usual ones are for programs that have none of the others.
	Routes, Usual []Route
	// Headers has the names of the headers that the programs may want.
	Headers []string
	// GraphQLPaths are where the programs are asked for a schema.
	GraphQLPaths []string
	// SQL has the user's statements, each of which prepares data in one of the databases.
	SQL, Databases []string
	// Start is the sim.Config.Start of the worlds.
	Start time.Time
}

// A System is the team's programs and servers, as they run in one world.
type System interface {
	// Read returns the data that workload.Serial would compare.
	Read() (state.State, error)
	// Calls returns the possible writes to servers that are not read in full, such as Redis, since the previous call.
	Calls() []Call
	// MoveSequences does to generated ids what workload.Serial does after Connect.
	MoveSequences() error
	// Exec runs a statement of SQL.
	Exec(database, sql string) error
	// Logged returns the first lines that the program at a server logs while a function runs.
	Logged(server string, during func()) []string
	// Mail returns a function that returns the mail which is sent from now on; see requests.Answer.Mail.
	Mail() func() [][]string
	// Token returns a token from the system's login provider, or "" if it has none.
	Token() string
	// Wait lets time pass.
	Wait(time.Duration)
	// Linger does so too, but stops early if the system is busy, which makes time costly.
	Linger(time.Duration)
	// OpenTransaction returns an error if a program has left one open.
	OpenTransaction() error
}

// A Call is a place in a program that sends something to a server.
type Call struct{ Server, Site string }

// Worlds starts the system anew, and calls visit. If the world fails, visit may be cut short or be called again.
type Worlds func(visit func(System))

// Findings are what a test needs, and what its user should know.
type Findings struct {
	// Setup is what a client does first, and each of the Requests comes after those that it refers to.
	Setup    []Step
	Requests []Request
	// ChecksData says that the requests are for workload.Serial.
	ChecksData bool
	Table      Table
	// Statements has the result of each of Guesses.SQL.
	Statements []Statement
	// Schemas has one for each server of GraphQL that allows introspection.
	Schemas []Schema
	// These are the errors of System.Read and System.OpenTransaction, or "".
	Unreadable, OpenTransaction string
}

// Run tries the guesses. It returns nil if a world that it can't do without has failed.
func Run(g Guesses, worlds Worlds) *Findings {
	var way *session
	var idle background
	worlds(func(s System) {
		idle = idleBackground(s)
		way = findSession(g, s)
	})
	if way == nil {
		return nil
	}
	var authenticated *explorer
	worlds(func(s System) { authenticated = exploreAuthenticated(g, s, way, idle) })
	if authenticated == nil {
		return nil
	}
	f := &Findings{Unreadable: authenticated.observer.unreadable, OpenTransaction: authenticated.openTransaction}
	f.Schemas = authenticated.schemas
	c := &chooser{explorer: authenticated, worlds: worlds}
	if f.Unreadable == "" {
		f.Setup, f.Requests = c.choose()
	}
	f.ChecksData = f.Requests != nil
	if !f.ChecksData {
		f.Setup, f.Requests = authenticated.opening, c.chooseLoad()
	}
	f.Table, f.Statements = c.table(f), authenticated.statements
	f.dropUnusedNames()
	return f
}

func (f *Findings) dropUnusedNames() {
	var used []string
	for _, s := range f.Setup {
		used = append(used, s.needs()...)
	}
	for _, r := range f.Requests {
		used = append(used, r.needs()...)
	}
	drop := func(r *Request) {
		if !slices.Contains(used, r.Name) {
			r.Name = ""
		}
	}
	for i := range f.Setup {
		drop(&f.Setup[i].Request)
	}
	for i := range f.Requests {
		drop(&f.Requests[i])
	}
}
