package main

import (
	"net/http"
	"strings"
	"time"
)

// A conditionKind says which conditional headers an operation takes.
type conditionKind int

const (
	unconditional conditionKind = iota
	onRead                      // all four
	onWrite                     // either If-Match, or If-None-Match with a star
	onDelete                    // If-Match
)

const (
	ifMatch           = "If-Match"
	ifNoneMatch       = "If-None-Match"
	ifModifiedSince   = "If-Modified-Since"
	ifUnmodifiedSince = "If-Unmodified-Since"
)

// checkConditionHeaders refuses a write with a condition that S3 does not have for it.
func (r *request) checkConditionHeaders() *answer {
	if r.reads() {
		return nil
	}
	kind := r.operation.conditions
	for _, name := range []string{ifMatch, ifNoneMatch, ifModifiedSince, ifUnmodifiedSince} {
		switch value := r.header.Get(name); {
		case value == "", name == ifMatch && kind != unconditional:
		case name != ifNoneMatch || kind != onWrite:
			return notImplemented.saying("%s lacks the header %s", r.operation.name, name)
		case value != "*" || r.header.Get(ifMatch) != "":
			return notImplemented.saying("%s takes %s only with the value *, and without %s",
				r.operation.name, name, ifMatch)
		}
	}
	return nil
}

// checkWrite refuses a write or a delete of a key if its conditions don't hold.
func (b *bucket) checkWrite(key string, header http.Header) *answer {
	o, missing := b.find(key)
	switch tags := listOf(header, ifMatch); {
	case tags != "" && missing != nil:
		return missing
	case tags != "" && !hasETag(tags, o.etag, false):
		return failed(ifMatch)
	case header.Get(ifNoneMatch) != "" && o != nil:
		return failed(ifNoneMatch)
	}
	return nil
}

func failed(condition string) *answer {
	return preconditionFailed.saying("The condition %s does not hold", condition)
}

// failedCondition returns the first condition of a read that does not hold for an object, or "". The prefix is that
// of the headers' names, which a copy has for its source. The order is that of RFC 7232, section 6: a condition on
// the ETag takes the place of the one on the time that goes with it.
func (o *object) failedCondition(header http.Header, prefix string) string {
	if tags := listOf(header, prefix+ifMatch); tags != "" {
		if !hasETag(tags, o.etag, false) {
			return ifMatch
		}
	} else if t, ok := parseDate(header.Get(prefix + ifUnmodifiedSince)); ok && o.modified.After(t) {
		return ifUnmodifiedSince
	}
	if tags := listOf(header, prefix+ifNoneMatch); tags != "" {
		if hasETag(tags, o.etag, true) {
			return ifNoneMatch
		}
	} else if t, ok := parseDate(header.Get(prefix + ifModifiedSince)); ok && !o.modified.After(t) {
		return ifModifiedSince
	}
	return ""
}

// listOf returns all values of a header, with commas between them.
func listOf(header http.Header, name string) string { return strings.Join(header.Values(name), ",") }

// hasETag reports whether a list has an ETag or a star. S3 does not insist on the quotes. A tag that is marked with
// "W/" counts only in a weak comparison.
func hasETag(list, etag string, weak bool) bool {
	for tag := range strings.SplitSeq(list, ",") {
		if tag = strings.TrimSpace(tag); weak {
			tag = strings.TrimPrefix(tag, "W/")
		}
		if tag == "*" || sameETag(tag, etag) {
			return true
		}
	}
	return false
}

func sameETag(a, b string) bool { return strings.Trim(a, `"`) == strings.Trim(b, `"`) }

// parseDate reads a time in the forms of HTTP, and in those that clients of S3 send in their place.
func parseDate(text string) (time.Time, bool) {
	if text == "" {
		return time.Time{}, false
	}
	for _, layout := range []string{
		"Mon, 2 Jan 2006 15:04:05 GMT", "Mon, 2 Jan 2006 15:04:05 UTC", time.RFC1123Z, time.RFC850, time.ANSIC,
	} {
		if t, err := time.Parse(layout, text); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}
