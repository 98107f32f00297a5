package suite

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/terrella-go/terrella/internal/base/graphql"
	"github.com/terrella-go/terrella/internal/serial"
)

// Shape returns a method and a path, with a star for each segment that looks like an id. Failure files store
// shapes, so the rule must not change.
func Shape(method, target string) string {
	const minIDLen = 8 // unlike v3 and oauth2
	path, _, _ := strings.Cut(target, "?")
	segments := strings.Split(path, "/")
	for i, s := range segments {
		isNumber := s != "" && strings.TrimFunc(s, unicode.IsDigit) == ""
		if isNumber || len(s) >= minIDLen && strings.ContainsFunc(s, unicode.IsDigit) {
			segments[i] = "*"
		}
	}
	return method + " " + strings.Join(segments, "/")
}

// matches reports whether a request with some shape may belong to a route, in which a star stands for any segment.
func matches(route, shape string) bool {
	return slices.EqualFunc(strings.Split(route, "/"), strings.Split(shape, "/"), func(want, got string) bool {
		return want == "*" || want == got
	})
}

// Code returns the [serial.Request.Code] for a digest of the lines that a handler has run, and for the path of its
// router's pattern, as in "/users/*/visits". The pattern is empty if it is not known.
func Code(lines, pattern string) string { return lines + pattern }

// codeOf is the same for requests that run the same code. Two mutations of GraphQL are never the same.
func codeOf(r *serial.Request) string { return withMutation(r.Method+" "+r.Code, r) }

func withMutation(route string, r *serial.Request) string {
	return graphql.RouteName(route, r.Mutation)
}

// linesOf is like codeOf, but does not tell two patterns with the same handler apart.
func linesOf(r *serial.Request) string {
	lines, _, _ := strings.Cut(r.Code, "/")
	return r.Method + " " + lines
}

// procedure matches a path of Connect, gRPC or Twirp, such as /shop.v1.CartService/Create.
var procedure = regexp.MustCompile(`^(.*)(/(?:\w+\.)+[A-Z]\w*/[A-Z]\w*)$`)

// patternOf returns the name that the program gives to the route of a request, or "" if that is not known.
func patternOf(r *serial.Request) string {
	path, _, _ := strings.Cut(r.Target, "?")
	if m := procedure.FindStringSubmatch(path); m != nil {
		return Shape(r.Method, m[1]) + m[2]
	}
	if _, pattern, ok := strings.Cut(r.Code, "/"); ok {
		return r.Method + " /" + pattern
	}
	return ""
}

func patternOrShape(r *serial.Request) string { return cmp.Or(patternOf(r), Shape(r.Method, r.Target)) }

// routes names the route of each code. The zero value is ready for use.
type routes struct {
	// examples has the first request of each code.
	examples map[string]*serial.Request
	// guesses has a name for each result of linesOf. A segment that differs between its requests is a parameter too,
	// even if it looks like a word. So a new test can change a guess.
	guesses map[string]string
	// shapes has the shapes of the requests of each pattern, or of each code that has no pattern.
	shapes map[string][]string
}

func (all *routes) add(r *serial.Request) {
	if all.examples == nil {
		all.examples, all.guesses = make(map[string]*serial.Request), make(map[string]string)
		all.shapes = make(map[string][]string)
	}
	shape := Shape(r.Method, r.Target)
	all.examples[codeOf(r)] = cmp.Or(all.examples[codeOf(r)], r)
	all.guesses[linesOf(r)] = widened(cmp.Or(all.guesses[linesOf(r)], shape), shape)
	if group := groupOf(r); !slices.Contains(all.shapes[group], shape) {
		all.shapes[group] = append(all.shapes[group], shape)
	}
}

// groupOf is the same for requests that are known to have one route.
func groupOf(r *serial.Request) string { return cmp.Or(patternOf(r), codeOf(r)) }

// widened puts a star for each segment of a route that a shape does not share, if both have as many segments.
func widened(route, shape string) string {
	segments, others := strings.Split(route, "/"), strings.Split(shape, "/")
	if len(segments) != len(others) {
		return route
	}
	for i := range segments {
		if segments[i] != others[i] {
			segments[i] = "*"
		}
	}
	return strings.Join(segments, "/")
}

// ownName returns the name of a code's route, unless a baseline has another.
func (all *routes) ownName(code string) string {
	r := all.examples[code]
	return withMutation(all.methodAndPath(r), r)
}

func (all *routes) methodAndPath(r *serial.Request) string {
	return cmp.Or(patternOf(r), all.guesses[linesOf(r)])
}

// names returns the route of each code, given the routes of a baseline.
func (all *routes) names(listed []string) map[string]string {
	byCode := make(map[string]string)
	for code, r := range all.examples {
		byCode[code] = cmp.Or(all.listedName(r, listed), all.ownName(code))
	}
	return byCode
}

// listedName returns the name under which a baseline has the route of a request, or "".
func (all *routes) listedName(r *serial.Request, listed []string) string {
	if name := all.ownName(codeOf(r)); r.Mutation != "" && slices.Contains(listed, name) {
		return name
	}
	own, guess := all.methodAndPath(r), all.guesses[linesOf(r)] // a baseline may have one route for all mutations
	isGuessNarrower := strings.Count(guess, "*") < strings.Count(own, "*")
	switch hasOwn, hasGuess := slices.Contains(listed, own), slices.Contains(listed, guess); {
	case hasGuess && (!hasOwn || isGuessNarrower): // the baseline was written without the pattern
		return guess
	case hasOwn:
		return own
	}
	// A test may have been added since. A mere match does not suffice, because a new route POST /carts/merge would
	// inherit the known findings of POST /carts/*.
	for _, name := range listed {
		if mayBeGuessed(name, all.shapes[groupOf(r)]) {
			return name
		}
	}
	return ""
}

// mayBeGuessed reports whether a name is the guess for the shapes that match it.
func mayBeGuessed(name string, shapes []string) bool {
	guess := ""
	for _, shape := range shapes {
		if matches(name, shape) {
			guess = widened(cmp.Or(guess, shape), shape)
		}
	}
	return guess == name
}
