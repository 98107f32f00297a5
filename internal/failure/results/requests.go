package results

import (
	"fmt"
	"slices"
	"strings"
)

// Requests counts what has come of the requests and jobs of workloads, in one world or in all.
type Requests struct {
	Accepted int `json:"accepted,omitempty"`
	Checked  int `json:"checked,omitempty"` // results
	// Statuses has an entry for each HTTP request and each status that it has got.
	Statuses []Status `json:"statuses,omitempty"`
}

// A Status counts the answers to a request that had one code. The code is 200 for any success, and 0 for no answer.
type Status struct {
	Request string `json:"request"`
	Code    int    `json:"code"`
	Times   int    `json:"times"`
}

// These are statuses of HTTP. Importing net/http would link it into every test, and add steps to its worlds.
const (
	success          = 200 // stands for that of any accepted request
	unauthorized     = 401
	notFound         = 404
	methodNotAllowed = 405
)

// Note counts one HTTP request.
func (r *Requests) Note(request string, code int) {
	if r.count(Status{request, code, 1}); code == success {
		r.Accepted++
	}
}

func (r *Requests) count(s Status) {
	if i := slices.IndexFunc(r.Statuses, func(o Status) bool { return o.Request == s.Request && o.Code == s.Code }); i >= 0 {
		r.Statuses[i].Times += s.Times
	} else {
		r.Statuses = append(r.Statuses, s)
	}
}

// Add adds the counts of a world.
func (r *Requests) Add(more Requests) {
	r.Accepted += more.Accepted
	r.Checked += more.Checked
	for _, s := range more.Statuses {
		r.count(s)
	}
}

// code returns 200 if a request was ever accepted, and otherwise its most common status. That is 0 if it got none.
func (r *Requests) code(request string) int {
	var best Status
	for _, s := range r.Statuses {
		if s.Request == request && s.Code != 0 && best.Code != success && (s.Code == success || s.Times > best.Times) {
			best = s
		}
	}
	return best.Code
}

// neverAccepted returns the most common status of each request that has got responses, and was refused by all of them.
func (r *Requests) neverAccepted() (refused []Status) {
	for _, s := range r.Statuses {
		if s.Code != success && s.Code != 0 && r.code(s.Request) == s.Code {
			refused = append(refused, s)
		}
	}
	return refused
}

// mayBeMeant reports whether a test may have listed a request in order to see it refused with some status.
func (r *Requests) mayBeMeant(refused Status) bool {
	switch {
	case r.Accepted == 0, refused.Code == unauthorized:
		return false
	case refused.reads(): // a read of a new name finds nothing, and has still reached its handler
		return true
	case refused.Code == notFound, refused.Code == methodNotAllowed:
		return false
	}
	return slices.ContainsFunc(r.Statuses, func(s Status) bool { return s.Code == success && !s.reads() })
}

func (s Status) reads() bool {
	return strings.HasPrefix(s.Request, "GET ") || strings.HasPrefix(s.Request, "HEAD ")
}

// Lines returns the lines for the summary of a passing test.
func (r *Requests) Lines() (lines []string) {
	if r.Accepted+len(r.Statuses) == 0 {
		return nil
	}
	lines = append(lines, fmt.Sprintf("requests accepted: %d; results checked: %d", r.Accepted, r.Checked))
	var refused []string
	for _, s := range r.neverAccepted() {
		refused = append(refused, fmt.Sprintf("%s (%d)", s.Request, s.Code))
	}
	if slices.Sort(refused); refused != nil {
		lines = append(lines, "never accepted: "+strings.Join(refused, ", "))
	}
	return lines
}
