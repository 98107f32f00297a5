package provider

import (
	"net/http"
	"slices"
	"strings"
)

// By RFC 9110, section 9.3.4, a PUT replaces all that its URL has, so a worker may skip the earlier
// ones. But some services add each body to a collection, and then each request counts. No request
// shows which of the two it gets.

// An updateKind says what a PUT or a DELETE does to the earlier ones for its URL.
type updateKind int

const (
	noUpdate updateKind = iota // any other method
	replaces
	adds
	// assumedToReplace is for a URL that ends in an id. The client has named one resource, as that
	// section demands.
	assumedToReplace
	// undeclared may replace or add. So each request counts, and also which one was last.
	undeclared
)

func (r *Rules) updateKindOf(c *Call) updateKind {
	switch method := c.request.Method; {
	case method != http.MethodPut && method != http.MethodDelete:
		return noUpdate
	case matchesAny(r.Replaces, c):
		return replaces
	case method == http.MethodDelete && len(c.body) == 0: // section 9.3.5
		return replaces
	case matchesAny(r.Adds, c):
		return adds
	case method == http.MethodDelete: // that section gives a body no meaning, so it may name members
		return undeclared
	case strings.HasSuffix(strings.TrimSuffix(c.table, "/"), "/*"):
		return assumedToReplace
	}
	return undeclared
}

// A fate says what later requests have made of an update. Without any, it is lasts.
type fate int

const (
	lasts fate = iota
	superseded
	assumedSuperseded // which is wrong if the service adds each body
	maybeOverwritten  // it counts, and so does the fact that it was not the last
)

// isCompared reports whether the update gets a row.
func (f fate) isCompared() bool { return f == lasts || f == maybeOverwritten }

// fatesOf returns the fate of each PUT and DELETE among some calls.
func fatesOf(calls []*Call) map[*Call]fate {
	fates := make(map[*Call]fate)
	later := make(map[string][]*Call) // by URL, if they are compared
	for _, c := range slices.Backward(calls) {
		if c.update == noUpdate {
			continue
		}
		url := c.request.URL.RequestURI()
		fates[c] = c.fateAfter(later[url])
		if fates[c].isCompared() {
			later[url] = append(later[url], c)
		}
	}
	return fates
}

// fateAfter is given the later updates for the URL of the call.
func (c *Call) fateAfter(later []*Call) fate {
	includes := func(kind updateKind) bool {
		return slices.ContainsFunc(later, func(other *Call) bool { return other.update == kind })
	}
	switch {
	case slices.ContainsFunc(later, c.isRepeatedBy): // both methods are idempotent, by section 9.2.2
		return superseded
	case includes(replaces):
		return superseded
	case includes(assumedToReplace):
		return assumedSuperseded
	case includes(undeclared):
		return maybeOverwritten
	case slices.ContainsFunc(later, c.mayBeUndoneBy):
		return maybeOverwritten
	}
	return lasts
}

func (c *Call) isRepeatedBy(later *Call) bool {
	return later.request.Method == c.request.Method && slices.Equal(later.fields, c.fields)
}

// mayBeUndoneBy reports whether one of two updates is a PUT and the other a DELETE.
func (c *Call) mayBeUndoneBy(later *Call) bool { return later.request.Method != c.request.Method }
