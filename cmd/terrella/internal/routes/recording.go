package routes

// This file turns the requests of a recording into routes. Each is first tried with a new account and without its
// secrets, and only then as it was recorded.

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

	"github.com/terrella-go/terrella/cmd/terrella/internal/recording"
	"github.com/terrella-go/terrella/internal/requests/explore"
)

// FromRecording returns the routes for the requests of a file, in their order. It also returns the requests that it
// leaves out, each with its problem, apart from those that a browser makes by itself.
func FromRecording(
	file string, from explore.Source, recorded []recording.Request,
) (all []Route, leftOut []recording.Request) {
	for _, r := range recorded {
		at, _, _ := strings.Cut(r.Target, "?")
		if r.Method == http.MethodOptions || r.Method == http.MethodGet && slices.Contains(assets, path.Ext(at)) {
			continue
		}
		var forms []Route
		if r.Problem == nil {
			forms, r.Problem = routesOf(r, file, from)
		}
		if r.Problem != nil {
			leftOut = append(leftOut, r)
			continue
		}
		forms = unique(forms)
		forms[0].Fallbacks = forms[1:]
		all = append(all, forms[0])
	}
	return unique(all), leftOut
}

var (
	// id matches a part of a path that is a number, or a long text with a digit.
	id = regexp.MustCompile(`^(\d+|[\w-]{15,}\d[\w-]*|[\w-]*\d[\w-]{15,})$`)
	// unknownID matches a field such as "order_id": {{order}}, which gets the id of a thing that the test has made.
	unknownID = regexp.MustCompile(`("\w+(?:_id|Id|ID)":\s*"?)` + recording.Variable.String())
	// ofTransport matches the headers that a browser or a client library adds by itself.
	ofTransport = regexp.MustCompile(`(?i)^(sec-|if-|x-forwarded-|access-control-|accept-(encoding|language)|` +
		`(host|connection|content-length|transfer-encoding|user-agent|origin|referer|cache-control|pragma|` +
		`priority|te|dnt|upgrade-insecure-requests)(:|$)|content-type:\s*application/json(;|$)|accept:.*\*/\*)`)
	assets = strings.Fields(".js .mjs .css .map .png .jpg .jpeg .gif .svg .ico .webp .woff .woff2 .ttf")
)

// routesOf returns the forms in which a request is tried.
func routesOf(r recording.Request, file string, from explore.Source) ([]Route, error) {
	at, query, _ := strings.Cut(r.Target, "?")
	switch {
	case recording.Variable.MatchString(query):
		return nil, errNoValue(recording.Variable.FindString(query))
	case from == explore.Answer: // the user wants this very request
	case !slices.Contains(methods, r.Method):
		return nil, fmt.Errorf("init sends no %s requests", r.Method)
	case notForTests.MatchString(at):
		return nil, errors.New("its path looks like one that stops the program, ends a login, or does none of its work")
	}
	literal := Route{Name: r.Name, Method: r.Method, Paths: pathsOf(at, query), Source: from, File: file, Line: r.Line}
	literal.Header = slices.DeleteFunc(slices.Clone(r.Header), ofTransport.MatchString)
	literal.Body = unknownID.ReplaceAllString(strings.TrimSpace(r.Body), "${1}1")
	if compact := new(bytes.Buffer); json.Compact(compact, []byte(literal.Body)) == nil {
		literal.Body = compact.String()
	}
	forms := bySecrecy(literal)
	if name := missingIn(forms[0]); name != "" {
		return nil, errNoValue(name)
	}
	return slices.DeleteFunc(forms, func(r Route) bool { return missingIn(r) != "" }), nil
}

// missingIn returns the first variable of a route that has no value, or "".
func missingIn(r Route) string {
	return recording.Variable.FindString(strings.Join(slices.Concat(r.Paths, r.Header), "\n") + "\n" + r.Body)
}

func errNoValue(variable string) error {
	return fmt.Errorf("it needs a value for %s", strings.Trim(variable, "{} "))
}

// special matches what a target can't have as it is, and a reference such as ${order.id}, which stays.
var special = regexp.MustCompile(`\$\{[\w.-]+\}|[ \t\n{}]`)

func inTarget(text string) string {
	return special.ReplaceAllStringFunc(text, func(found string) string {
		if len(found) > 1 {
			return found
		}
		return url.PathEscape(found)
	})
}

// pathsOf returns a target with parameters for its ids, and then as it was recorded.
func pathsOf(at, query string) []string {
	if query != "" {
		query = "?" + inTarget(query)
	}
	var general, recorded strings.Builder
	for part := range strings.SplitSeq(strings.TrimPrefix(at, "/"), "/") {
		switch {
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
