package provider

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A header may decide what a request does, as the one does that names an account. The comparison learns which headers
// are the same in all fault-free runs. But those runs have no retry and no restart, so this file leaves out what a
// correct client changes only then.

// transportHeaders are the fields of RFC 9110 that a client may change from one attempt to the next: credentials,
// preconditions, and what it says of itself, of its connection and of the length of its body.
var transportHeaders = []string{
	"Authorization", "Proxy-Authorization",
	"If-Match", "If-None-Match", "If-Modified-Since", "If-Unmodified-Since", "If-Range",
	"Connection", "Content-Length", "Expect", "User-Agent", "Via",
}

// sdkHeaders are those in which an SDK tells of its attempts or of how long they take: the ones of AWS, Google, gRPC,
// Connect and Stripe.
var sdkHeaders = []string{
	"Amz-Sdk-Request", "X-Goog-Api-Client", "Grpc-Timeout", "Connect-Timeout-Ms", "X-Stripe-Client-Telemetry",
}

// comparedHeaders returns the fingerprints of the headers that may count.
func (c *Call) comparedHeaders() state.Headers {
	all := make(state.Headers)
	for name, values := range c.request.Header {
		switch value := strings.Join(values, ", "); {
		case slices.Contains(transportHeaders, name), slices.Contains(sdkHeaders, name):
		case c.key != "" && value == c.key: // the journal checks it, and a new one is right after a refusal
		default:
			all[name] = state.Fingerprint(value)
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
