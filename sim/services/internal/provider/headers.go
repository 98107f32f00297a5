package provider

import (
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A header may decide what a request does, as the one does that names an account. The comparison learns which headers
// are the same in all fault-free runs. But those runs have no retry and no restart, so this file leaves out what a
// correct client changes only then.

// transportHeaders are the fields of RFC 9110 that a client may change from one attempt to the next: credentials,
// preconditions, and what it says of itself and of its connection.
var transportHeaders = []string{
	"Authorization", "Proxy-Authorization",
	"If-Match", "If-None-Match", "If-Modified-Since", "If-Unmodified-Since", "If-Range",
	"Connection", "Expect", "User-Agent", "Via",
}

var (
	// quantity matches a number by itself, perhaps with a unit, as in "attempt=1; max=3" or "4999m".
	quantity = regexp.MustCompile(`(?:^|[\s,;=:"/])\d+(?:\.\d+)?[a-zA-Z]{0,2}(?:$|[\s,;"}])`)
	// smallNumber matches what may be the start of a counter, as in "request-001".
	smallNumber = regexp.MustCompile(`(?:^|\D)0*\d\d?(?:$|\D)`)
	digits      = regexp.MustCompile(`\d+`)
)

// comparedHeaders returns the fingerprints of the headers that may count.
func (c *Call) comparedHeaders() state.Headers {
	all := make(state.Headers)
	for name, values := range c.request.Header {
		value := strings.Join(values, ", ")
		shape := state.Digest(digits.ReplaceAllString(value, "0"))
		switch {
		case slices.Contains(transportHeaders, name):
		case c.key != "" && value == c.key: // the journal checks it, and a new one is right after a refusal
		case quantity.MatchString(value): // it may count attempts, or tell how long the previous request took
		case smallNumber.MatchString(value): // any other digits agree with it
			all[name] = shape
		default:
			all[name] = shape + state.Digest(value)
		}
	}
	return all
}

// noteHeaders adds the headers of a call to the table that has its row. Equal rows keep the headers they agree on.
func noteHeaders(t *state.Table, row state.Row, c *Call) {
	if t.Headers == nil {
		t.Headers = make(map[string]state.Headers)
	}
	if common, isKnown := t.Headers[row.Digest()]; isKnown {
		common.KeepCommon(c.comparedHeaders())
	} else {
		t.Headers[row.Digest()] = c.comparedHeaders()
	}
}

// repeats returns for each call the accepted calls that have repeated its idempotency key. A provider may know a key
// only within one account, so their headers count too.
func (a *API) repeats() map[*Call][]*Call {
	a.mu.Lock()
	defer a.mu.Unlock()
	all := make(map[*Call][]*Call)
	for _, c := range a.journal {
		if c.original != nil && !c.refused {
			all[c.original] = append(all[c.original], c)
		}
	}
	return all
}
