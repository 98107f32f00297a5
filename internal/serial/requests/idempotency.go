package requests

import (
	"maps"
	"net/http"
	"regexp"
	"slices"
)

const keyName = `(?i)idempoten(?:cy|ce)[-_]?(?:key|token|id)`

var (
	keyHeader = regexp.MustCompile(keyName + `$`)
	keyField  = regexp.MustCompile(keyName + `(?:"\s*:\s*"([^"]+)|"\s*:\s*(\d+)|=([^&\s]+))`)
)

// IdempotencyKey returns that of a request, or "". It is in a header such as Idempotency-Key, or in a
// field of that name in JSON or in a form.
func IdempotencyKey(header http.Header, body string) string {
	for _, name := range slices.Sorted(maps.Keys(header)) {
		if keyHeader.MatchString(name) && header.Get(name) != "" {
			return header.Get(name)
		}
	}
	if m := keyField.FindStringSubmatch(body); m != nil {
		return m[1] + m[2] + m[3]
	}
	return ""
}
