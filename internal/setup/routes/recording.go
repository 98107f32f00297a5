package routes

// This file turns the requests of a recording into routes. Each is first tried with a new account and without its
// secrets, and only then as it was recorded. Headers such as If-Match or Origin are left out only as a last resort.

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/setup/explore"
	"github.com/terrella-go/terrella/internal/setup/recording"
)

// FromRecording returns the routes for the requests of a file, in their order. It also returns the requests that it
// leaves out, each with its problem.
func FromRecording(
	file string, from explore.Source, recorded []recording.Request,
) (all []Route, leftOut []recording.Request) {
	seen := make(map[string]bool)
	for _, r := range recorded {
		var route Route
		if r.Problem == nil {
			route, r.Problem = routeOf(r, file, from)
		}
		if r.Problem == nil && seen[keyOf(route)] {
			r.Problem = errors.New("it repeats an earlier request")
		}
		if r.Problem != nil {
			leftOut = append(leftOut, r)
			continue
		}
		seen[keyOf(route)] = true
		all = append(all, route)
	}
	return all, leftOut
}

var (
	// id matches a part of a path that is a number, or a long text with a digit.
	id = regexp.MustCompile(`^(\d+|[\w-]{15,}\d[\w-]*|[\w-]*\d[\w-]{15,})$`)
	// unknownID matches a field such as "order_id": {{order}}, which gets the id of a thing that the test has made.
	unknownID = regexp.MustCompile(`("\w+(?:_id|Id|ID)":\s*"?)` + recording.Variable.String())
	assets    = strings.Fields(".js .mjs .css .map .png .jpg .jpeg .gif .svg .ico .webp .woff .woff2 .ttf")
)

// routeOf returns the first form in which a request is tried, with the other forms as its fallbacks.
func routeOf(r recording.Request, file string, from explore.Source) (Route, error) {
	at, query, _ := strings.Cut(r.Target, "?")
	isAsset := r.Method == http.MethodGet && slices.Contains(assets, path.Ext(at))
	switch {
	case recording.Variable.MatchString(query):
		return Route{}, errNoValue(recording.Variable.FindString(query))
	case from == explore.Answer: // the user wants this very request
	case isAsset || r.Method == http.MethodOptions:
		return Route{}, errors.New("it is a browser's preflight, or loads a file of a page")
	case !slices.Contains(methods, r.Method):
		return Route{}, fmt.Errorf("init sends no %s requests", r.Method)
	case notForTests.MatchString(at):
		return Route{}, errors.New(
			"its path looks like one that stops the program, ends a login, or does none of its work")
	}
	given := Route{Name: r.Name, User: r.User, Method: r.Method, Source: from, File: file, Line: r.Line}
	given.Paths = pathsOf(at, query, r.IsLiteral)
	given.Header = headerToSend(r, from)
	given.Body = strings.TrimSpace(r.Body)
	if !r.IsLiteral {
		given.Body = withSamples(given.Body)
	}
	if compact := new(bytes.Buffer); json.Compact(compact, []byte(given.Body)) == nil {
		given.Body = compact.String()
	}
	forms := bySecrecy(given)
	if from != explore.Answer { // a world may refuse a stale precondition, or the site of the recording
		forms = append(forms, bySecrecy(withoutHeaders(given, isPrecondition))...)
		forms = append(forms, bySecrecy(withoutHeaders(given, isContext))...)
	}
	if !r.IsLiteral {
		missing := missingIn(forms[0])
		forms = slices.DeleteFunc(forms, func(form Route) bool { return missingIn(form) != "" })
		if len(forms) == 0 {
			return Route{}, errNoValue(missing)
		}
	}
	forms = unique(forms)
	forms[0].Fallbacks = forms[1:]
	return forms[0], nil
}

// withSamples fills the fields of a body in which a variable without a value stands for an id or for an account.
func withSamples(body string) string {
	body = unknownID.ReplaceAllString(body, "${1}1")
	body = unknownPassword.ReplaceAllString(body, "${1}"+samplePassword)
	return unknownEmail.ReplaceAllString(body, "${1}$$value@example.com")
}

// missingIn returns the first variable of a route that has no value, or "".
func missingIn(r Route) string {
	return recording.Variable.FindString(strings.Join(slices.Concat(r.Paths, r.Header), "\n") + "\n" + r.Body)
}

func errNoValue(variable string) error {
	return fmt.Errorf("it needs a value for %s", strings.Trim(variable, "{} "))
}

// special matches what a target can't have as it is, and also ${order.id} and ${$}, which stay.
var special = regexp.MustCompile(`\$\{[\w.$-]+\}|[ \t\n{}]`)

func inTarget(text string) string {
	return special.ReplaceAllStringFunc(text, func(found string) string {
		if len(found) > 1 {
			return found
		}
		return url.PathEscape(found)
	})
}

// pathsOf returns a target with parameters for its ids, and then as it was recorded. A literal target has no
// parameters of its own.
func pathsOf(at, query string, isLiteral bool) []string {
	if query != "" {
		query = "?" + inTarget(query)
	}
	var general, recorded strings.Builder
	for part := range strings.SplitSeq(strings.TrimPrefix(at, "/"), "/") {
		switch {
		case isLiteral:
			part = inTarget(part)
		case part != "" && recording.Variable.FindString(part) == part:
			part = "{id}"
		case recording.Variable.MatchString(part): // it is reported as missing
		case parameter.FindString(part) == part || strings.HasPrefix(part, ":"): // as manuals write it
			part = parameter.ReplaceAllString("/"+part, "$2{$1$3}")[1:]
		default:
			part = inTarget(part)
		}
		recorded.WriteString("/" + part)
		general.WriteString("/" + id.ReplaceAllLiteralString(part, "{id}"))
	}
	return slices.Compact([]string{general.String() + query, recorded.String() + query})
}
