package provider

import (
	"cmp"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/protocol"
)

// Rules are what a test has said of an API. They go before all conventions.
type Rules struct {
	Reads, Writes []Route
	// Adds has the routes whose PUT requests add to a collection, and Replaces those whose last one decides alone.
	Adds, Replaces []Route
	// Keys has the headers and fields in which the API expects an idempotency key. If it is nil, the usual ones count.
	Keys []string
}

// readConventions recognise the POST requests that only read. In doubt, a request has an effect, since a read that is
// compared gives a false alarm, but a write that is not gives a false pass. The manual has the sources.
var readConventions = []func(*Call) bool{
	(*Call).asksForToken,
	(*Call).isGraphQLQuery,
	(*Call).isReadingProcedure,
}

// isRead reports whether a call changes nothing, and whether that rests on a convention for POST requests.
func (r *Rules) isRead(c *Call) (onlyReads, assumed bool) {
	switch {
	case matchesAny(r.Writes, c):
		return false, false
	case matchesAny(r.Reads, c), protocol.IsSafeMethod(c.request.Method):
		return true, false
	case c.request.Method != http.MethodPost:
		return false, false
	}
	follows := slices.ContainsFunc(readConventions, func(convention func(*Call) bool) bool { return convention(c) })
	return follows, follows && !c.asksForToken()
}

var grantType = regexp.MustCompile(
	`^(authorization_code|client_credentials|password|refresh_token|urn:ietf:params:oauth:grant-type:.+)$`)

// asksForToken reports whether the call is an access token request of OAuth (RFC 6749, sections 4 and 6).
func (c *Call) asksForToken() bool {
	return c.request.Method == http.MethodPost && grantType.MatchString(c.Field("grant_type"))
}

var (
	graphQLQuery    = regexp.MustCompile(`^(?:\s|#.*\n)*(?:query\b|fragment\b|\{)`)
	graphQLMutation = regexp.MustCompile(`\bmutation\b`)
	graphQLField    = regexp.MustCompile(`^(?:query$|operationName$|variables\b|extensions\b)`)
	graphQLName     = regexp.MustCompile(`\b(?:query|mutation)\s+(\w+)`)
)

// isGraphQLQuery reports whether the call is a request of GraphQL over HTTP whose document has no mutation.
func (c *Call) isGraphQLQuery() bool {
	for _, field := range c.fields {
		if !graphQLField.MatchString(field.Column) && field.Column != "(path)" {
			return false
		}
	}
	document := c.Field("query")
	return graphQLQuery.MatchString(document) && !graphQLMutation.MatchString(document)
}

var (
	// procedureInPath matches a method of gRPC, Connect or Twirp, or a custom method of Google's (AIP-136).
	procedureInPath = regexp.MustCompile(`/\w+(?:\.\w+)+/([A-Z]\w*)$|:([a-z]\w*)$`)
	// readingName matches the standard methods of Google's API guidelines, and their like at AWS.
	readingName = regexp.MustCompile(`^(?:(?:[gG]et|[lL]ist|[bB]atchGet|[sS]earch|Describe)(?:[A-Z]\w*)?|Query|Scan)$`)
	// secondVerb matches a name such as GetOrCreateUser.
	secondVerb = regexp.MustCompile(`[a-z](?:Or|And)[A-Z]`)
)

// isReadingProcedure reports whether the call is one of a remote procedure with a standard name for reading.
func (c *Call) isReadingProcedure() bool {
	name := c.procedure()
	return readingName.MatchString(name) && !secondVerb.MatchString(name)
}

// procedure returns the name of the method, in a protocol that has conventions for such names. Otherwise it returns "".
func (c *Call) procedure() string {
	if target := c.request.Header.Get("X-Amz-Target"); target != "" {
		return target[strings.LastIndexByte(target, '.')+1:]
	}
	if c.Field("Version") != "" && c.Field("Action") != "" { // the query protocol of AWS
		return c.Field("Action")
	}
	if m := procedureInPath.FindStringSubmatch(c.request.URL.Path); m != nil {
		return m[1] + m[2]
	}
	return ""
}

// findOperation returns the name by which a route can choose the call, or "".
func (c *Call) findOperation() string {
	if c.Field("jsonrpc") != "" {
		return c.Field("method")
	}
	if m := graphQLName.FindStringSubmatch(c.Field("query")); m != nil {
		return cmp.Or(c.Field("operationName"), m[1])
	}
	return c.procedure()
}
