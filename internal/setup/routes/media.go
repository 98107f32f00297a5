package routes

// This file writes the sample of a body in the media type that an OpenAPI document names.

import (
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

// A mediaType is a key of an operation's "content", such as "application/merge-patch+json".
type mediaType string

const (
	jsonType      mediaType = "application/json"
	multipartType mediaType = "multipart/form-data"
	boundary                = "next-field"
)

// preferredTypes match the media types in which init can write a body, the best first.
var preferredTypes = []*regexp.Regexp{
	regexp.MustCompile(`^application/json\b *(;|$)`),
	regexp.MustCompile(`json`),
	regexp.MustCompile(`^` + requests.FormType),
	regexp.MustCompile(`^` + string(multipartType)),
	regexp.MustCompile(`^(\*|application)/\*`),
	regexp.MustCompile(`^text/plain`),
}

// bestType returns the preferred one of the names of some media types, or "".
func bestType(names []string) mediaType {
	for _, preferred := range preferredTypes {
		for _, name := range names {
			if preferred.MatchString(strings.ToLower(name)) {
				return mediaType(name)
			}
		}
	}
	return ""
}

func (t mediaType) is(other mediaType) bool {
	return strings.HasPrefix(strings.ToLower(string(t)), string(other))
}

// header returns the Content-Type, or nil for JSON, which is the default in a test.
func (t mediaType) header() []string {
	switch {
	case t == "", t == jsonType, strings.Contains(string(t), "*"):
		return nil
	case t.is(multipartType):
		return []string{"Content-Type: " + string(multipartType) + "; boundary=" + boundary}
	}
	return []string{"Content-Type: " + oneLine(string(t))}
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// bodiesOf returns the forms of a sample, from the smallest to the fullest.
func (t mediaType) bodiesOf(sample any) []string {
	switch {
	case t.is(requests.FormType):
		return formsOf(sample, encodeForm)
	case t.is(multipartType):
		return formsOf(sample, encodeMultipart)
	case t.is("text/plain"):
		return formsOf(sample, asText)
	}
	return bodiesOf(sample)
}

// asText returns a string as it is, and any other value as JSON.
func asText(value any) string {
	if text, ok := value.(string); ok {
		return text
	}
	return encode(value)
}

// eachField calls visit for the fields of a form, and for each item of a list. OpenAPI sends an object as JSON.
func eachField(sample any, visit func(name, value string)) {
	fields := objectOf(sample)
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		items, isList := fields[name].([]any)
		if !isList {
			items = []any{fields[name]}
		}
		for _, item := range items {
			visit(name, asText(item))
		}
	}
}

// keptInForm restores the characters of placeholders and of addresses, which a form may have as they are.
var keptInForm = strings.NewReplacer("%24", "$", "%40", "@")

func encodePair(name, value string) string {
	return url.QueryEscape(name) + "=" + keptInForm.Replace(url.QueryEscape(value))
}

func encodeForm(sample any) string {
	if text, isEncoded := sample.(string); isEncoded {
		return text
	}
	var pairs []string
	eachField(sample, func(name, value string) { pairs = append(pairs, encodePair(name, value)) })
	return strings.Join(pairs, "&")
}

func encodeMultipart(sample any) string {
	var body strings.Builder
	eachField(sample, func(name, value string) {
		fmt.Fprintf(&body, "--%s\r\nContent-Disposition: form-data; name=%q\r\n\r\n%s\r\n", boundary, name, value)
	})
	return body.String() + "--" + boundary + "--"
}
