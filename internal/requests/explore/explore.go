// Package explore finds the requests that a team's programs accept, for the test that terrella init writes. It gets
// guesses, and runs in a world without faults. Only the programs' answers decide which guesses are right, how to log
// in, and where the id of a new thing is.
package explore

import (
	"net/http"
	"slices"

	"github.com/terrella-go/terrella/internal/requests"
)

// A Route is a guess at a kind of request.
type Route struct {
	Method string
	// Paths are the likeliest first. A parameter is written as {name}.
	Paths []string
	// Header and Body may have the placeholders $value, $number and $value.uuid.
	Header []string `json:",omitempty"`
	Body   string   `json:",omitempty"`
	// File tells of it, and Secrets names those of its values that it has copied from there.
	File    string   `json:",omitempty"`
	Secrets []string `json:",omitempty"`
}

// Guesses are all that is known before a request is sent.
type Guesses struct {
	Servers []string // such as "http://api:8080"
	// Recorded has the requests of recordings. Sources are tried in order, until one has a write that is accepted.
	// Usual routes are for programs that have none of the others.
	Recorded, Usual []Route
	Sources         [][]Route
	// Headers are the names of those that the programs may want.
	Headers []string
}

// A Request is one that a program has answered.
type Request struct {
	requests.Request // its target is a path
	Server           string
	Status           int
	// Diverted says that it was redirected to another page, which may be that for logging in.
	Diverted bool
	File     string
	Secrets  []string

	answer requests.Answer
}

// Works reports whether the request may be in a test. One that fails without faults would fail each world.
func (r Request) Works() bool { return r.Status < http.StatusInternalServerError }

// Accepted reports whether a handler has done what the request asks for.
func (r Request) Accepted() bool {
	return r.Status > 0 && r.Status < http.StatusBadRequest && !r.Diverted
}

// Writes reports whether the request is accepted, and may have stored something. One that sends the same password for
// the same account each time is a login.
func (r Request) Writes() bool {
	return r.Accepted() && r.Method != http.MethodGet && (!carriesPassword(r.Body) || r.varies())
}

// varies reports whether the request has other values each time that it is sent.
func (r Request) varies() bool { return requests.Varies(r.String()) }

// Closed reports whether the request seems to need a login.
func (r Request) Closed() bool {
	return r.Status == http.StatusUnauthorized || r.Status == http.StatusForbidden || r.Diverted
}

// rank is the lower, the more of a program a request probably reaches.
func (r Request) rank() int {
	switch {
	case r.Accepted():
		return 0
	case r.Closed():
		return 3
	case r.Status == http.StatusNotFound || r.Status == http.StatusConflict:
		return 1
	case r.Works():
		return 2
	}
	return 4
}

// Findings are what a test needs.
type Findings struct {
	Session  Session
	Requests []Request // each after those that it refers to
}

// Run tries the guesses on the running programs.
func Run(g Guesses) (f Findings) {
	visitor := newExplorer(g, newClient())
	visitor.anonymous = true
	defer visitor.close()
	found := visitor.visit()
	if session, c := visitor.logIn(); c != nil {
		if session.isShared() {
			g.Sources = withoutPasswords(g.Sources)
		}
		member := newExplorer(g, c)
		defer member.close()
		f.Session, found = session, slices.DeleteFunc(member.visit(), session.onlyLogsIn)
	}
	f.Requests = choose(found)
	return f
}

// Limits keep the test short.
const mostRequests, mostRefused = 24, 6

// choose returns the requests of the test: the best ones, each once, and few that are refused.
func choose(all []Request) (chosen []Request) {
	slices.SortStableFunc(all, func(a, b Request) int { return a.rank() - b.rank() })
	refused, needed := make(map[int]int), make(map[string]bool)
	for _, r := range all {
		same := func(o Request) bool { return o.Method == r.Method && o.Server == r.Server && o.Target == r.Target }
		isMissing := func(name string) bool {
			return !slices.ContainsFunc(chosen, func(o Request) bool { return o.Name == name })
		}
		needs := requests.Needs(r.String())
		if slices.ContainsFunc(chosen, same) || len(chosen) >= mostRequests || slices.ContainsFunc(needs, isMissing) ||
			r.rank() > 1 && refused[r.rank()] >= mostRefused {
			continue
		}
		chosen, refused[r.rank()] = append(chosen, r), refused[r.rank()]+1
		for _, name := range needs {
			needed[name] = true
		}
	}
	for i, r := range chosen {
		if !needed[r.Name] {
			chosen[i].Name = ""
		}
	}
	if len(chosen) == 0 || !chosen[0].Works() {
		return nil
	}
	return chosen
}
