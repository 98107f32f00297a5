// Package routes guesses which HTTP requests a repository's programs answer, from OpenAPI files or from Go source. Its
// guesses may be wrong, since terrella init sends each to the running programs before it writes one into a test.
package routes

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
)

// A Route is a kind of request.
type Route struct {
	Method string
	// Paths are its guesses, the likeliest first. Their parameters are filled in.
	Paths []string
	Body  string // JSON with the placeholders of workload.Requests; may be ""
	// HasParameter says that it names a thing which may not exist, so that status 404 proves nothing.
	HasParameter bool
	File         string // that tells of it
}

// methods are those of the routes that are kept, in the order in which they are tried. A DELETE would only take away what
// the other requests need.
var methods = []string{http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodGet}

var (
	// parameter matches those of all usual routers: {id}, {id:[0-9]+}, :id and *rest.
	parameter = regexp.MustCompile(`\{[^/]*\}|/[:*][^/]*`)
	// notForTests matches paths that stop a program, or that are no part of its work.
	notForTests = regexp.MustCompile(
		`(?i)(^|/)(shutdown|quit\w*|restart|reset|kill|exit|log-?out|sign-?out|debug|pprof|metrics|swagger[^/]*|static|assets|panic)(/|$)`)
)

// newRoute returns the route of a pattern that may lie below one of some prefixes, and false if a test should not use it.
func newRoute(method, pattern, body, file string, prefixes []string) (Route, bool) {
	pattern = strings.TrimSuffix(pattern, "{$}")
	r := Route{Method: method, Body: body, HasParameter: parameter.MatchString(pattern), File: file}
	for _, prefix := range prefixes {
		for _, id := range []string{"1", sampleUUID} {
			path := parameter.ReplaceAllStringFunc(join(prefix, pattern), func(p string) string {
				if p[0] == '/' {
					return "/" + id
				}
				return id
			})
			if path = strings.ReplaceAll(path, " ", "%20"); !slices.Contains(r.Paths, path) {
				r.Paths = append(r.Paths, path)
			}
		}
	}
	return r, slices.Contains(methods, method) && !notForTests.MatchString(pattern)
}

// join puts a path below a prefix. The result begins with a slash, and keeps one at its end.
func join(prefix, path string) string {
	if prefix = strings.Trim(prefix, "/"); prefix != "" && path != "" && path[0] != '/' && path[0] != '?' {
		path = "/" + path
	}
	return "/" + strings.TrimPrefix(prefix+path, "/")
}

// sorted puts the routes that make things before those that need them, and drops those that come twice.
func sorted(all []Route) (unique []Route) {
	rank := func(r Route) int {
		if r.HasParameter {
			return len(methods) + slices.Index(methods, r.Method)
		}
		return slices.Index(methods, r.Method)
	}
	slices.SortStableFunc(all, func(a, b Route) int { return rank(a) - rank(b) })
	for _, r := range all {
		same := func(other Route) bool {
			return other.Method == r.Method && other.Paths[0] == r.Paths[0] && other.Body == r.Body
		}
		if !slices.ContainsFunc(unique, same) {
			unique = append(unique, r)
		}
	}
	return unique
}
