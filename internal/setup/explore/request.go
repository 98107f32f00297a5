package explore

import (
	"net/http"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

// A Request is one that was sent to a program.
type Request struct {
	requests.Request // its target is a path
	Server           string
	Status           int // 0 without a response
	// Diverted says that it was redirected to another page, which may be that for logging in. A form that has been seen
	// to write before its redirect is not diverted.
	Diverted bool
	// HasErrors says that a server of GraphQL has refused it, whatever the status.
	HasErrors bool
	Changes   Changes

	// These fields are copied from its route.
	Source  Source
	File    string
	Line    int
	Secrets []string

	pattern string // the path with its parameters, such as /orders/{id}
	value   string // with which it was last sent
	isLogin bool   // the user has given it that name
	// page is where it was redirected, and pageAfterWrite is where it has led when it changed data. Both may be "".
	page, pageAfterWrite string
	// offersLogin says that it was redirected to a login provider.
	offersLogin bool
	// withoutToken is another status by which the route says that it is protected, or 0.
	withoutToken int
	// mayLackLogin says that errors of GraphQL count as a request for a login. They have no standard code for that.
	mayLackLogin bool
	answer       requests.Answer
	text         string // the body of the response, or why there was none
	order        int    // its place in the explorer's log, from 1 on
}

// Works reports whether the request may be in a test. One that fails without faults would fail each world.
func (r Request) Works() bool { return r.Status > 0 && r.Status < http.StatusInternalServerError }

// Accepted reports whether a handler has done what the request asks for.
func (r Request) Accepted() bool {
	return r.Status > 0 && r.Status < http.StatusBadRequest && !r.Diverted && !r.HasErrors
}

// Writes reports whether the request is accepted, and may have stored something. One that sends the same password for
// the same account each time is a login.
func (r Request) Writes() bool {
	isFixedAccount := carriesPassword(r.Body) && !r.varies()
	logsIn := r.isLogin || isFixedAccount && (r.Source != Answer || r.User != "")
	return r.Accepted() && !r.onlyReads() && !logsIn
}

func (r Request) onlyReads() bool { return r.Method == http.MethodGet && !r.FollowsMail() }

// mayLogIn reports whether the request is one of the usual user, and has a password, or the user says that it logs in.
func (r Request) mayLogIn() bool { return r.User == "" && (r.isLogin || carriesPassword(r.Body)) }

// varies reports whether the request has other values each time that it is sent.
func (r Request) varies() bool { return requests.Varies(r.String()) }

// needs returns the names of the responses that the request refers to.
func (r Request) needs() []string { return requests.Needs(r.String()) }

// fixed returns the request as it was sent, with its value in the place of the placeholders.
func (r Request) fixed() Request {
	r.Request = requests.Parse(requests.WithValue(r.String(), r.value))
	return r
}

// NeedsLogin reports whether the request seems to need a login.
func (r Request) NeedsLogin() bool {
	if r.HasErrors && r.mayLackLogin {
		return true
	}
	return r.Status == http.StatusUnauthorized || r.Status == http.StatusForbidden || r.Diverted ||
		r.Status != 0 && r.Status == r.withoutToken
}

// A rank is the lower, the more of a program a request has probably reached.
type rank int

const (
	accepted rank = iota
	lacksResource
	invalid
	failing
	protected
	unsent
)

func (r Request) rank() rank {
	switch {
	case r.Method == "":
		return unsent
	case r.Accepted():
		return accepted
	case r.NeedsLogin():
		return protected
	case r.Status == http.StatusNotFound || r.Status == http.StatusConflict:
		return lacksResource
	case r.Works():
		return invalid
	}
	return failing
}

// betterThan reports whether a request gets further than another, or changes more. Of two that are accepted and change
// as much, the one with more real ids is more likely to work in another world.
func (r Request) betterThan(other Request) bool {
	switch {
	case r.rank() != other.rank():
		return r.rank() < other.rank()
	case len(r.Changes.Tables) != len(other.Changes.Tables):
		return len(r.Changes.Tables) > len(other.Changes.Tables)
	}
	return r.Accepted() && r.Changes.Tables == nil && len(r.needs()) > len(other.needs())
}

// A Step is a part of a setup. It is a request unless one of its other fields is set.
type Step struct {
	Request
	// SQL is a statement for a database.
	SQL, Database string
	// Credential is a header that goes with each later request.
	Credential string
}

func (s Step) needs() []string { return append(s.Request.needs(), requests.Needs(s.Credential)...) }
