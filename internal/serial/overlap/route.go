package overlap

import (
	"context"
	"net/http"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/suite"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A route follows a request through its routers, each of which may match a part of the path.
type route struct {
	// path has the segments as they were sent.
	path []string
	// names has the same, with a star for each parameter.
	names []string
	// matched is how many of the names the routers have matched, or 0 if the latest has left the rest to its handler.
	matched int
	// applied has the patterns so far. A request keeps a pattern after its path has lost a prefix.
	applied []string
	// innermost is the request as the latest handler has got it.
	innermost *http.Request
}

func newRoute(r *http.Request) *route {
	path := r.URL.EscapedPath()
	names := segmentsOf(strings.TrimSpace(suite.Shape("", path)))
	return &route{path: segmentsOf(path), names: names, innermost: r}
}

// watchRoute returns a route that learns from each inner handler of a request. The key of the context is that of
// inserts/net/http/sim_watch.go.
func watchRoute(r *http.Request) *route {
	rt := newRoute(r)
	if show, ok := r.Context().Value((*http.Request)(nil)).(*func(*http.Request)); ok {
		*show = func(inner *http.Request) { kernel.Aside(func() { rt.learnFrom(inner) }) }
	}
	return rt
}

// pattern returns a path such as "/users/*/visits", or "" if no router has told it. The handler has
// returned.
func (rt *route) pattern() string {
	rt.learn(rt.innermost.URL, rt.innermost.Pattern) // version 5 of echo sets it, and calls no further HTTP handler
	if rt.matched == 0 {
		return ""
	}
	return "/" + strings.Join(rt.names[:rt.matched], "/")
}

func (rt *route) learnFrom(inner *http.Request) {
	rt.innermost = inner
	rt.learn(inner.URL, append(patternsIn(inner.Context()), inner.Pattern)...)
}

// learn is given patterns for what is left of the request's URL.
func (rt *route) learn(left *url.URL, patterns ...string) {
	if left == nil {
		return
	}
	rest := segmentsOf(left.EscapedPath())
	start := len(rt.path) - len(rest)
	if start < 0 || !slices.Equal(rt.path[start:], rest) { // it has been rewritten, or is another request
		return
	}
	for _, pattern := range patterns {
		if pattern != "" && !slices.Contains(rt.applied, pattern) {
			rt.applied = append(rt.applied, pattern)
			rt.apply(pattern, start)
		}
	}
}

var (
	// parameter matches "{id}" or "{id:[0-9]{4}}".
	parameter = regexp.MustCompile(`\{(?:[^{}]|\{[^{}]*\})*\}`)
	// ending matches "{$}", or a final "*" or "*path", which leaves the rest to other routers.
	ending = regexp.MustCompile(`(?:\{\$\}|\*\w*)$`)
)

// apply names the segments from start on by a pattern, if they fit it.
func (rt *route) apply(pattern string, start int) {
	_, pattern, _ = strings.Cut(pattern, "/") // a method and a host may come first
	pattern = ending.ReplaceAllLiteralString(pattern, "")
	names, sent := segmentsOf(parameter.ReplaceAllLiteralString(pattern, "*")), rt.path[start:]
	if len(names) > len(sent) {
		return
	}
	for i := range names {
		if names[i] = nameOf(names[i], sent[i]); names[i] == "" {
			return
		}
	}
	copy(rt.names[start:], names)
	rt.matched = 0
	if len(names) == len(sent) || strings.HasSuffix(pattern, "...}") {
		rt.matched = start + len(names)
	}
}

// nameOf returns the name that a part of a pattern gives to a segment, or "" if the segment does
// not fit it.
func nameOf(part, segment string) string {
	part = strings.ReplaceAll(part, `\:`, ":")
	prefix, _, hasColon := strings.Cut(part, ":")
	switch {
	case strings.Contains(part, "*"):
		return part
	case unescaped(part) == unescaped(segment): // so a colon is literal, as in "books:search"
		return part
	case hasColon && strings.HasPrefix(unescaped(segment), prefix): // a parameter of gin or echo, as in ":id"
		return prefix + "*"
	}
	return ""
}

func segmentsOf(path string) []string {
	return strings.FieldsFunc(path, func(c rune) bool { return c == '/' })
}

func unescaped(segment string) string {
	if plain, err := url.PathUnescape(segment); err == nil {
		return plain
	}
	return segment
}

// patternsIn returns the patterns that chi and gorilla/mux have left in a context, the outermost first. Their keys are
// private, so it reads the fields of the contexts.
func patternsIn(ctx context.Context) (patterns []string) {
	const maxDepth = 256
	v := reflect.ValueOf(ctx)
	for i := 0; i < maxDepth && v.IsValid(); i++ {
		value := field(v, "val")
		if template := field(value, "regexp", "path", "template"); template.Kind() == reflect.String {
			patterns = append(patterns, template.String())
		}
		if parts := field(value, "RoutePatterns"); parts.IsValid() && parts.Type() == reflect.TypeFor[[]string]() {
			patterns = append(patterns, joinMounted(parts))
		}
		v = field(v, "Context")
	}
	slices.Reverse(patterns)
	return patterns
}

// joinMounted turns the patterns of nested routers of chi, such as "/users/*" and "/{name}", into one.
func joinMounted(parts reflect.Value) (pattern string) {
	for i := range parts.Len() {
		pattern = strings.TrimSuffix(pattern, "/*") + parts.Index(i).String()
	}
	return pattern
}

// field follows some names through structs, pointers and interfaces. The result is invalid if that is not possible.
func field(v reflect.Value, names ...string) reflect.Value {
	for _, name := range names {
		for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
			v = v.Elem()
		}
		if v.Kind() != reflect.Struct {
			return reflect.Value{}
		}
		f, ok := v.Type().FieldByName(name)
		if !ok {
			return reflect.Value{}
		}
		v, _ = v.FieldByIndexErr(f.Index) // it is invalid behind a nil pointer
	}
	return v
}
