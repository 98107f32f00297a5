package routes

// This file decides which headers of a given request are sent. A header stays unless it is known not to matter.

import (
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/setup/explore"
	"github.com/terrella-go/terrella/internal/setup/recording"
)

// namesMatching returns a function that reports whether the whole name of a header matches a pattern.
func namesMatching(pattern string) func(name string) bool {
	return regexp.MustCompile(`^(?i:` + pattern + `)$`).MatchString
}

var (
	// isOfConnection holds for the headers that the test's client has to choose itself.
	isOfConnection = namesMatching(
		`content-length|transfer-encoding|accept-encoding|(proxy-)?connection|keep-alive|te|expect|upgrade`)
	// isOfBrowser holds for the headers by which a browser describes itself.
	isOfBrowser = namesMatching(`sec-.*|user-agent|priority|pragma|dnt|upgrade-insecure-requests`)
	// isOfCache holds for the headers by which a GET request asks for an empty response if nothing has changed.
	isOfCache = namesMatching(`if-none-match|if-modified-since`)
	// isPrecondition holds for the headers that make a request depend on the state of its resource.
	isPrecondition = namesMatching(`if-.*`)
	// isContext holds for the headers that tie a request to the data or to the site of its recording.
	isContext = namesMatching(
		`if-.*|host|origin|referer|sec-fetch-site|forwarded|x-forwarded-.*|accept|accept-language|cache-control`)
	// isHarmless holds for further headers whose values are no secrets, however long they are.
	isHarmless = namesMatching(
		`content-.*|accept-.*|prefer|range|x-requested-with|x-real-ip|x-http-method-override|` +
			`(.*-)?(version|revision|etag)`)
)

// isPublic reports whether the name of a header says that it has no secret.
func isPublic(name string) bool {
	isKnown := isOfBrowser(name) || isContext(name) || isHarmless(name)
	return isKnown && !isCredential(name)
}

// isOfHTTP reports whether a header is one that no program would require with an arbitrary value.
func isOfHTTP(name string) bool {
	isGeneral := strings.HasPrefix(name, "Content-") || strings.HasPrefix(name, "Access-Control-")
	return isGeneral || isOfConnection(name) || isOfBrowser(name) || isContext(name)
}

func nameIn(line string) string {
	name, _, _ := strings.Cut(line, ":")
	return name
}

// ConnectionHeaders returns the names of the headers of r that are not sent even if r is an answer.
func ConnectionHeaders(r recording.Request) (names []string) {
	for _, line := range r.Header {
		if isOfConnection(nameIn(line)) {
			names = append(names, nameIn(line))
		}
	}
	return names
}

// headerToSend returns the headers of r that may change what a server does.
func headerToSend(r recording.Request, from explore.Source) (header []string) {
	for _, line := range r.Header {
		name := nameIn(line)
		switch {
		case isOfConnection(name), isDefault(r, line):
		case from == explore.Answer:
			header = append(header, line)
		case isIncidental(r, line):
		case r.IsLiteral || !recording.Variable.MatchString(line):
			header = append(header, line)
		case name == "If-Match":
			// If the server refuses this tag, the request gets the tag of a resource that the test has made.
			header = append(header, recording.Variable.ReplaceAllString(line, "1"))
		case !isContext(name): // the missing variable is reported
			header = append(header, line)
		}
	}
	hasHost := slices.ContainsFunc(header, func(line string) bool { return nameIn(line) == "Host" })
	if !hasHost && isSameOrigin(r) {
		header = append(header, "Host: "+r.Authority) // a check against CSRF compares it with the origin
	}
	return header
}

// isDefault reports whether a request of a test means the same without a header.
func isDefault(r recording.Request, line string) bool {
	return line == "Accept: */*" || line == "Content-Type: application/json" && strings.TrimSpace(r.Body) != ""
}

// isIncidental reports whether a header only tells of the tool or the machine that has made a recording.
func isIncidental(r recording.Request, line string) bool {
	name, value, _ := strings.Cut(line, ": ")
	switch {
	case name == "Host":
		host := (&url.URL{Host: value}).Hostname()
		return host == "localhost" || host == "127.0.0.1" || host == "::1"
	case name == "Sec-Fetch-Site": // net/http's protection against CSRF reads it
		return false
	}
	return isOfBrowser(name) || isOfCache(name) && r.Method == http.MethodGet
}

// isSameOrigin reports whether r says that it comes from a page of the host to which it goes.
func isSameOrigin(r recording.Request) bool {
	for _, line := range r.Header {
		name, value, _ := strings.Cut(line, ": ")
		if name != "Origin" && name != "Referer" {
			continue
		}
		if page, err := url.Parse(value); err == nil && page.Host != "" && page.Host == r.Authority {
			return true
		}
	}
	return false
}

// originOf returns the scheme and the host of a URL, or "".
func originOf(address string) string {
	page, err := url.Parse(address)
	if err != nil || page.Host == "" {
		return ""
	}
	return page.Scheme + "://" + page.Host
}

// withoutHeaders returns r without the headers for whose names isUnwanted holds.
func withoutHeaders(r Route, isUnwanted func(name string) bool) Route {
	r.Header = slices.DeleteFunc(slices.Clone(r.Header), func(line string) bool { return isUnwanted(nameIn(line)) })
	return r
}
