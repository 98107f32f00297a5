package explore

import (
	"regexp"
	"slices"
	"strings"
)

// braces matches a parameter such as {id}, and also a reference such as ${order.id}.
var braces = regexp.MustCompile(`\$?\{([^/{}]*)\}`)

func hasParameter(path string) bool { return braces.MatchString(path) }

func withoutQuery(path string) string {
	path, _, _ = strings.Cut(path, "?")
	return path
}

// shapeOf returns what is the same for all ways to write the path of a route.
func shapeOf(path string) string {
	return braces.ReplaceAllString(strings.TrimSuffix(withoutQuery(path), "/"), "{}")
}

func routeKey(method, path string) string { return method + " " + shapeOf(path) }

// patternOf returns the guessed path that a recorded one belongs to, as /posts/hello belongs to /posts/{slug}. If there
// is none, it returns the recorded path.
func (g Guesses) patternOf(method, recorded string) string {
	fits := func(general, part string) bool { return general == part || general == "{}" }
	best, parts := "", strings.Split(shapeOf(recorded), "/")
	for _, route := range g.Routes {
		if route.Source != Guessed || route.Method != method {
			continue
		}
		for _, path := range route.Paths {
			isNarrower := best == "" || strings.Count(path, "{") < strings.Count(best, "{")
			if isNarrower && slices.EqualFunc(strings.Split(shapeOf(path), "/"), parts, fits) {
				best = path
			}
		}
	}
	if best == "" {
		return recorded
	}
	return best
}
