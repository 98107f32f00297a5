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

// simWatched is the key of a context whose request the watcher has seen.
type simWatched struct{}

// SimWatches reports whether a handler has to call SimServe instead of doing its work. That is so for the outermost
// handler of a request, if the world has a watcher.
func SimWatches(r *Request) bool {
	if runtime_simRequestWatcher() == nil || r == nil {
		return false
	}
	// The preface of HTTP/2 is no request, and package h2c gives its context to all requests of the connection.
	return r.Method != "PRI" && r.Context().Value(simWatched{}) == nil
}

// SimServe leaves a request to the watcher, which may call the handler.
func SimServe(handler HandlerFunc, w ResponseWriter, r *Request) {
	defer func(own context.Context) { r.ctx = own }(r.ctx) // a test may send the request again
	r.ctx = context.WithValue(r.Context(), simWatched{}, true)
	runtime_simRequestWatcher().(func(HandlerFunc, ResponseWriter, *Request))(handler, w, r)
}
