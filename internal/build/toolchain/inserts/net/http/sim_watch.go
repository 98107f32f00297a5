//go:build ignore

package http

import (
	"context"
	_ "unsafe" // for linkname
)

// A world may watch the requests that its programs handle. Each handler begins by asking SimWatches: those of this
// package by an edit, and all others by a statement that the compiler adds.

//go:linkname runtime_simRequestWatcher runtime.simRequestWatcher
func runtime_simRequestWatcher() any

// A context whose request the watcher has seen has a *func(*Request) under the key (*Request)(nil), which other
// packages can name too. The watcher may set that function, to be shown the request as each inner handler gets it.

// SimWatches reports whether a handler has to call SimServe instead of doing its work. That is so for the outermost
// handler of a request, if the world has a watcher.
func SimWatches(r *Request) bool {
	if runtime_simRequestWatcher() == nil || r == nil {
		return false
	}
	// The preface of HTTP/2 is no request, and package h2c gives its context to all requests of the connection.
	if r.Method == "PRI" {
		return false
	}
	return !simShow(r)
}

// SimRouted shows the watcher the pattern that a router has found for a request, and has kept to
// itself.
func SimRouted(r *Request, pattern string) {
	if runtime_simRequestWatcher() != nil && r != nil {
		simShow(&Request{URL: r.URL, Pattern: pattern, ctx: r.ctx})
	}
}

// simShow shows the watcher a request again, and reports whether it has seen that request before.
func simShow(r *Request) bool {
	show, isSeen := r.Context().Value((*Request)(nil)).(*func(*Request))
	if isSeen && *show != nil {
		(*show)(r)
	}
	return isSeen
}

// SimServe leaves a request to the watcher, which may call the handler.
func SimServe(handler HandlerFunc, w ResponseWriter, r *Request) {
	defer func(own context.Context) { r.ctx = own }(r.ctx) // a test may send the request again
	r.ctx = context.WithValue(r.Context(), (*Request)(nil), new(func(*Request)))
	runtime_simRequestWatcher().(func(HandlerFunc, ResponseWriter, *Request))(handler, w, r)
}
