// Package routes guesses which HTTP requests a repository's programs answer, from OpenAPI files, recordings or Go
// source. Its guesses may be wrong, since terrella init sends each to the running programs before it writes one into a
// test.
package routes

import (
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/setup/explore"
)

// A Route is a guess at a kind of request.
type Route = explore.Route

// methods are those of the routes that are kept, in the order in which they are tried. A DELETE would only take away what
// the other requests need.
var methods = []string{http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodGet}

var (
	// parameter matches those of all usual routers: {id}, {id:[0-9]+}, <id>, :id and *rest.
	parameter = regexp.MustCompile(`[{<](\w*)[^/]*[}>]|(/)[:*](\w*)[^/?]*`)
	// notForTests matches paths that stop a program, or that are no part of its work.
	notForTests = regexp.MustCompile(
		`(?i)(^|/)(shutdown|quit\w*|restart|reset|kill|exit|log-?out|sign-?out|debug|pprof|metrics|swagger[^/]*|static|assets|panic)(/|$)`)
)

// newRoute returns the route of a pattern that may lie below one of some prefixes, and false if a test should not use it.
func newRoute(method, pattern, file string, bodies, prefixes []string) (Route, bool) {
	pattern = strings.TrimSuffix(pattern, "{$}")
	r := Route{Method: method, File: file}
	if len(bodies) > 0 && method != http.MethodGet {
		r.Body, r.Fuller = bodies[0], bodies[1:]
	}
	for _, prefix := range prefixes {
		path := parameter.ReplaceAllString(join(prefix, pattern), "$2{$1$3}")
		if path = strings.ReplaceAll(path, " ", "%20"); !slices.Contains(r.Paths, path) {
			r.Paths = append(r.Paths, path)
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
func sorted(all []Route) []Route {
	rank := func(r Route) int {
		if strings.Contains(r.Paths[0], "{") {
			return len(methods) + slices.Index(methods, r.Method)
		}
		return slices.Index(methods, r.Method)
	}
	slices.SortStableFunc(all, func(a, b Route) int { return rank(a) - rank(b) })
	return unique(all)
}

func unique(all []Route) (once []Route) {
	seen := make(map[string]bool)
	for _, r := range all {
		if key := keyOf(r); !seen[key] {
			seen[key] = true
			once = append(once, r)
		}
	}
	return once
}

// keyOf returns what is the same for routes that stand for the same requests.
func keyOf(r Route) string {
	key := fmt.Sprintf("%s %s %q %q %q %q %q", r.User, r.Method, r.Paths[0], r.Header, r.Body, r.Fuller, r.Secrets)
	if r.Source >= explore.Recorded { // requests for two ids are different
		key += r.Paths[len(r.Paths)-1]
	}
	for _, form := range r.Fallbacks {
		key += keyOf(form)
	}
	return key
}

// headerLike matches a string such as "Idempotency-Key" in Go or in JSON.
var headerLike = regexp.MustCompile(`"((?:[A-Z][A-Za-z]*-)+[A-Z][A-Za-z]*)"`)

// Headers returns the names of headers that some files mention, the most frequent first. It leaves out those of HTTP
// itself.
func Headers(files ...[]byte) []string {
	const most = 12
	counts := make(map[string]int)
	for _, text := range files {
		for _, m := range headerLike.FindAllSubmatch(text, -1) {
			name := http.CanonicalHeaderKey(string(m[1]))
			if !isOfHTTP(name) {
				counts[name]++
			}
		}
	}
	names := slices.Sorted(maps.Keys(counts))
	slices.SortStableFunc(names, func(a, b string) int { return counts[b] - counts[a] })
	return names[:min(len(names), most)]
}
