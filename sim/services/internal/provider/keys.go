package provider

import "cmp"

// A name alone does not show that a service acts on it. So a key counts only in a place that the test has declared, or
// in a header that a specification defines for it.
var (
	keyHeaders = []string{
		"Idempotency-Key",          // the IETF's draft
		"Repeatability-Request-ID", // Repeatable Requests, by OASIS
		"X-Idempotency-Key",        // Open Banking
		"PayPal-Request-Id",        // PayPal's API
		"X-Payout-Idempotency",     // RazorpayX's API
		"X-Unique-Transaction-ID",  // the implementations that the draft lists
	}
	// messageHeaders come from Standard Webhooks and from CloudEvents. A receiver drops a message whose id it has seen,
	// whatever its body.
	messageHeaders = []string{"Webhook-Id", "Ce-Id"}
)

// keyOf returns the idempotency key of a call, or "". It also reports whether a repeat may have another body.
func (r *Rules) keyOf(c *Call) (key string, isMessageID bool) {
	header := c.request.Header
	if r.Keys != nil {
		for _, name := range r.Keys {
			key = cmp.Or(key, header.Get(name), c.Field(name))
		}
		return key, false
	}
	for _, name := range keyHeaders {
		if key := header.Get(name); key != "" {
			return key, false
		}
	}
	for _, name := range messageHeaders {
		if id := header.Get(name); id != "" {
			return header.Get("Ce-Source") + id, true // each source of CloudEvents has its own ids
		}
	}
	return "", false
}
