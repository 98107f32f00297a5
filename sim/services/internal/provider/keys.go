package provider

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
)

// The usual places of an idempotency key are the places that the IETF's draft on the header Idempotency-Key lists, and
// the ones of Azure and AWS. The draft also has one use of X-Request-Id, which most services only log.
var (
	usualKeyHeader = regexp.MustCompile(`(?i)idempoten(?:cy|ce)(?:[-_]?(?:key|token|id))?$|` +
		`^(?:PayPal-Request-Id|X-Unique-Transaction-ID|Repeatability-Request-ID)$`)
	// usualKeyField matches only outermost fields, because a service does not act on the free data that it is given.
	usualKeyField = regexp.MustCompile(`^(?i:idempoten(?:cy|ce)[-_]?(?:key|token|id))$|` +
		`^(?:(?:requestHeader\.)?requestId|ClientToken|ClientRequestToken|MessageDeduplicationId)$`)
)

// keyOf returns the idempotency key of a call, or "".
func (r *Rules) keyOf(c *Call) string {
	header := c.request.Header
	for _, name := range r.Keys {
		if key := cmp.Or(header.Get(name), c.Field(name)); key != "" {
			return key
		}
	}
	if r.Keys != nil {
		return ""
	}
	for _, name := range slices.Sorted(maps.Keys(header)) {
		if usualKeyHeader.MatchString(name) && header.Get(name) != "" {
			return header.Get(name)
		}
	}
	for _, field := range c.fields {
		if usualKeyField.MatchString(field.Column) && field.Value != "" {
			return field.Value
		}
	}
	return ""
}
