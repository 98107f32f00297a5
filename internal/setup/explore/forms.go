package explore

import (
	"net/http"
	"slices"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

// A form redirects both after its write and after an error, and so does a route that wants a login. So such a request
// is judged by what it changes.

// acceptIfWritten takes a redirected request for accepted if it has changed a table.
func (e *explorer) acceptIfWritten(r *Request) {
	isLoginPage := func(step Request) bool {
		return withoutQuery(r.page) == requests.PageShape(withoutQuery(step.Target))
	}
	mayBeForm := r.Diverted && !r.onlyReads() && !r.offersLogin && r.Status < http.StatusBadRequest
	if e.observer == nil || !mayBeForm || slices.ContainsFunc(e.session.steps, isLoginPage) && r.User == "" {
		return
	}
	if changes := e.observer.changes(settleTime); changes.Tables != nil || r.User != "" && carriesPassword(r.Body) {
		r.Diverted, r.pageAfterWrite, r.Changes = false, r.page, changes
	}
}

// with returns the changes together with some more.
func (c Changes) with(more Changes) Changes {
	return Changes{
		Tables:  distinct(slices.Concat(c.Tables, more.Tables)),
		Servers: distinct(slices.Concat(c.Servers, more.Servers)),
	}
}
