package suite

import (
	"slices"
	"strings"
	"unicode"

	"github.com/terrella-go/terrella/internal/serial"
)

// Shape returns a method and a path, with a star for each segment that looks like an id.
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

// codeOf is the same for requests that run the same code.
func codeOf(r *serial.Request) string { return r.Method + " " + r.Code }

// routes has the name of the route for each code. A segment that differs between its requests is a parameter too, even
// if it looks like a word.
type routes map[string]string

func (all routes) add(r *serial.Request) {
	shape := Shape(r.Method, r.Target)
	known, ok := all[codeOf(r)]
	if !ok {
		all[codeOf(r)] = shape
		return
	}
	segments, others := strings.Split(known, "/"), strings.Split(shape, "/")
	if len(segments) != len(others) {
		return
	}
	for i := range segments {
		if segments[i] != others[i] {
			segments[i] = "*"
		}
	}
	all[codeOf(r)] = strings.Join(segments, "/")
}
