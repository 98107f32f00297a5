package explore

import (
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/graphql"
)

// braces matches a parameter such as {id}, and also a reference such as ${order.id}, but not requests.Dollar.
var braces = regexp.MustCompile(`\$?\{([^/{}$]*)\}`)

func hasParameter(path string) bool { return braces.MatchString(path) }

func withoutQuery(path string) string {
	path, _, _ = strings.Cut(path, "?")
	return path
}

// shapeOf returns what is the same for all ways to write the path of a route.
func shapeOf(path string) string {
	return braces.ReplaceAllString(strings.TrimSuffix(withoutQuery(path), "/"), "{}")
}

// routeName returns a name such as "POST /orders/{id}". Each mutation of GraphQL is a route of its own.
func routeName(method, path, body string) string {
	return graphql.RouteName(method+" "+withoutQuery(path), Mutation(body))
}

// key is the same for all requests of a route.
func (r Request) key() string { return shapeOf(r.route()) }

// keyFor returns the key of the route's requests if they go to one of its paths.
func (r Route) keyFor(path string) string { return shapeOf(routeName(r.Method, path, r.Body)) }

// fitsSegment reports whether a segment of a shape allows a segment of a path.
func fitsSegment(general, segment string) bool { return general == segment || general == "{}" }

// patternOf returns the guessed path that a recorded one belongs to, as /posts/hello belongs to /posts/{slug}. If there
// is none, it returns the recorded path.
func (g Guesses) patternOf(method, recorded string) string {
	best, parts := "", strings.Split(shapeOf(recorded), "/")
	for _, route := range g.Routes {
		if route.Source != Guessed || route.Method != method {
			continue
		}
		for _, path := range route.Paths {
			isNarrower := best == "" || strings.Count(path, "{") < strings.Count(best, "{")
			if isNarrower && slices.EqualFunc(strings.Split(shapeOf(path), "/"), parts, fitsSegment) {
				best = path
			}
		}
	}
	if best == "" {
		return recorded
	}
	return best
}
