package main

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	maxSkew      = 15 * time.Minute   // between the clocks of a client and the server
	maxLinkLife  = 7 * 24 * time.Hour // of a presigned URL of version 4
	amzDateStyle = "20060102T150405Z"
)

// These are the parameters that a presigned URL must have, by the version of its signature.
var (
	linkV2 = []string{"AWSAccessKeyId", "Signature", "Expires"}
	linkV4 = []string{
		"X-Amz-Algorithm", "X-Amz-Credential", "X-Amz-Signature", "X-Amz-Date", "X-Amz-Expires", "X-Amz-SignedHeaders",
	}
)

// checkSignatureTime refuses a request whose signature is not valid now. That needs no secret key, so the server
// can still accept any credentials, and requests without any.
func checkSignatureTime(query url.Values, header http.Header, now time.Time) *answer {
	signed := strings.HasPrefix(header.Get("Authorization"), "AWS")
	v2, v4 := slices.ContainsFunc(linkV2, query.Has), slices.ContainsFunc(linkV4, query.Has)
	switch {
	case signed && (query.Has("Signature") || query.Has("X-Amz-Signature")):
		return invalidArgument.saying("The request has one signature in its header, and another in its query")
	case signed:
		return checkSkew(header, now)
	case v4:
		return checkLinkV4(query, now)
	case v2:
		return checkLinkV2(query, now)
	}
	return nil
}

func checkSkew(header http.Header, now time.Time) *answer {
	text := cmp.Or(header.Get("X-Amz-Date"), header.Get("Date"))
	signed, err := time.Parse(amzDateStyle, text)
	if err != nil {
		var ok bool
		if signed, ok = parseDate(text); !ok {
			return accessDenied.saying("A signed request needs a valid X-Amz-Date or Date, but has %q", text)
		}
	}
	if now.Sub(signed).Abs() > maxSkew {
		return requestTimeTooSkewed.saying("The request was signed at %s, which is more than %v from the server's %s",
			xmlTime(signed), maxSkew, xmlTime(now))
	}
	return nil
}

func checkLinkV4(query url.Values, now time.Time) *answer {
	malformed := authorizationQueryParametersError
	for _, name := range linkV4 {
		if query.Get(name) == "" {
			return malformed.saying("The presigned URL lacks %s", name)
		}
	}
	signed, dateErr := time.Parse(amzDateStyle, query.Get("X-Amz-Date"))
	seconds, lifeErr := strconv.ParseUint(query.Get("X-Amz-Expires"), 10, 32)
	life := time.Duration(seconds) * time.Second
	switch algorithm := query.Get("X-Amz-Algorithm"); {
	case algorithm != "AWS4-HMAC-SHA256" && algorithm != "AWS4-ECDSA-P256-SHA256":
		return malformed.saying("X-Amz-Algorithm is %q; want AWS4-HMAC-SHA256", algorithm)
	case dateErr != nil:
		return malformed.saying("X-Amz-Date is %q; want a time such as %s", query.Get("X-Amz-Date"), amzDateStyle)
	case lifeErr != nil || life > maxLinkLife:
		return malformed.saying("X-Amz-Expires is %q; want at most a week, in seconds", query.Get("X-Amz-Expires"))
	case signed.Sub(now) > maxSkew:
		return accessDenied.saying("Request is not valid yet: it is signed for %s, and the server's time is %s",
			xmlTime(signed), xmlTime(now))
	}
	return checkExpiry(signed.Add(life), now)
}

func checkLinkV2(query url.Values, now time.Time) *answer {
	for _, name := range linkV2 {
		if query.Get(name) == "" {
			return accessDenied.saying("The presigned URL lacks %s", name)
		}
	}
	seconds, err := strconv.ParseInt(query.Get("Expires"), 10, 60)
	if err != nil {
		return accessDenied.saying("Expires is %q; want seconds since 1970", query.Get("Expires"))
	}
	return checkExpiry(time.Unix(seconds, 0), now)
}

// checkExpiry begins its message as Amazon and MinIO do, since the code alone does not tell programs the reason.
func checkExpiry(end, now time.Time) *answer {
	if now.After(end) {
		return accessDenied.saying("Request has expired: it was valid until %s, and the server's time is %s",
			xmlTime(end), xmlTime(now))
	}
	return nil
}
