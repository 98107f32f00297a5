package requests

import (
	"net/url"
	"strconv"
	"strings"
)

// Segments returns the decoded segments of a URL's path. "http://api/orders/7?full" has the segments orders and 7.
func Segments(address string) []string {
	parsed, err := url.Parse(address)
	if err != nil {
		return nil
	}
	segments := strings.FieldsFunc(parsed.EscapedPath(), func(c rune) bool { return c == '/' })
	for i, escaped := range segments {
		segments[i], _ = url.PathUnescape(escaped) // EscapedPath returns only valid escapes
	}
	return segments
}

// segment resolves a path such as "Location.2", which means the second segment of the URL in the field Location.
func (a Answer) segment(path string) (string, bool) {
	dot := strings.LastIndexByte(path, '.')
	number, err := strconv.Atoi(path[dot+1:])
	if dot < 0 || err != nil {
		return "", false
	}
	address, _ := a.Field(path[:dot])
	segments := Segments(address)
	if number < 1 || number > len(segments) {
		return "", false
	}
	return segments[number-1], true
}
