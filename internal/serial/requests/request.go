// Package requests reads the text in which a test writes an HTTP request, and fills its placeholders. Package workload
// documents that text for users.
package requests

import (
	"fmt"
	"regexp"
	"strings"
)

// A Request may have placeholders in its target, its headers and its body.
type Request struct {
	Name   string // by which later requests refer to its answer; may be ""
	User   string `json:",omitempty"` // who sends it; "" for the usual one
	Method string
	Target string   // a path or a URL
	Header []string // lines such as "Accept: text/csv"
	Body   string
}

var (
	name = regexp.MustCompile(`^([A-Za-z]\w*) = `)
	user = regexp.MustCompile(`^as ([A-Za-z]\w*): +`)
	// headers matches those after a request's first line, up to the empty line before its body.
	headers = regexp.MustCompile(`^(\S+)((?:\r?\n[ \t]*[\w-]+:.*)+)(?:\s*$|\n\s*\n)`)
)

// Parse reads a request such as `order = POST /orders {"sku": "mug"}`. One with headers has them on further lines, and
// an empty line before its body. That line may also follow the target. A text that lacks the method or the
// target gives a request without a target.
func Parse(text string) (r Request) {
	text = strings.TrimSpace(text)
	if m := name.FindStringSubmatch(text); m != nil {
		r.Name, text = m[1], strings.TrimSpace(text[len(m[0]):])
	}
	if strings.HasPrefix(text, "as ") { // each match is a scheduling point, and other requests keep their schedules
		if m := user.FindStringSubmatch(text); m != nil {
			r.User, text = m[1], strings.TrimSpace(text[len(m[0]):])
		}
	}
	r.Method, text, _ = strings.Cut(text, " ")
	text = strings.TrimSpace(text)
	m := headers.FindStringSubmatch(text)
	if m == nil {
		r.Target, r.Body = splitWithoutHeaders(text)
		return r
	}
	r.Target, r.Body = m[1], strings.TrimSpace(text[len(m[0]):])
	for line := range strings.Lines(strings.TrimSpace(m[2])) {
		r.Header = append(r.Header, strings.TrimSpace(line))
	}
	return r
}

// splitWithoutHeaders returns a target, and the body that follows it after a space or after an empty line.
func splitWithoutHeaders(text string) (target, body string) {
	first, rest, _ := strings.Cut(text, "\n")
	second, _, hasThird := strings.Cut(rest, "\n")
	if hasThird && len(strings.Fields(first)) == 1 && strings.TrimSpace(second) == "" {
		return strings.TrimSpace(first), strings.TrimSpace(rest)
	}
	target, body, _ = strings.Cut(text, " ")
	return target, body
}

// String returns the text that Parse reads.
func (r Request) String() string {
	text := r.Method + " " + r.Target
	if r.User != "" {
		text = "as " + r.User + ": " + text
	}
	if r.Name != "" {
		text = r.Name + " = " + text
	}
	if r.Header != nil {
		return strings.TrimSpace(text + "\n" + strings.Join(r.Header, "\n") + "\n\n" + r.Body)
	}
	return strings.TrimSpace(text + " " + r.Body)
}

// Needs returns the names of the answers that a text may refer to.
func Needs(text string) (names []string) {
	for _, m := range reference.FindAllStringSubmatch(text, -1) {
		names = append(names, m[1])
	}
	return names
}

var passwordField = regexp.MustCompile(`(password\w*|passwd|passphrase|secret)("\s*:|=)`)

// CarriesPassword reports whether a body has a field for one.
func CarriesPassword(body string) bool { return passwordField.MatchString(strings.ToLower(body)) }

// UUID is the placeholder for a value in that form.
const UUID = "$value.uuid"

// WithValue fills the placeholders $value, $number and $value.uuid of a text, given a value such as "value-18".
func WithValue(text, value string) string {
	number := strings.TrimPrefix(value, "value-")
	uuid := fmt.Sprintf("00000000-0000-4000-9000-%012s", number)
	return strings.NewReplacer(UUID, uuid, "$value", value, "$number", number).Replace(text)
}

// Varies reports whether a text has any of those placeholders.
func Varies(text string) bool { return WithValue(text, "value-1") != text }
