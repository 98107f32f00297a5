package routes

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"

	"github.com/terrella-go/terrella/internal/setup/explore"
)

const sampleUUID, samplePassword = explore.SampleUUID, "Sample-password-1"

// deepest is how far a sample goes into a type, which may hold itself.
const deepest = 4

// texts are what the usual validators accept for a field, by words of its name or its format.
var texts = []struct {
	words *regexp.Regexp
	text  string
}{
	{regexp.MustCompile(`(?i)e-?mail`), "$value@example.com"},
	{regexp.MustCompile(`(?i)password`), samplePassword},
	{regexp.MustCompile(`(?i)user_?name|login|\balphanum\b`), "user$number"},
	{regexp.MustCompile(`(?i)(full|first|last)_?name|\balpha\b`), "Sample"},
	{regexp.MustCompile(`(?i)uuid`), sampleUUID},
	{regexp.MustCompile(`(?i)ur[li]\b|website`), "https://example.com/$value"},
	{regexp.MustCompile(`(?i)date-?time|timestamp|_at\b|[a-z](?-i:At)\b`), "2030-01-02T03:04:05Z"},
	{regexp.MustCompile(`(?i)date\b`), "2030-01-02"},
	{regexp.MustCompile(`(?i)currency`), "USD"},
	{regexp.MustCompile(`(?i)phone`), "+12025550100"},
}

// sampleText returns a text for a field that some words describe.
func sampleText(words string) string {
	for _, t := range texts {
		if t.words.MatchString(words) {
			return t.text
		}
	}
	return "$value"
}

// An optional is the value of a field that a request probably can do without.
type optional struct{ value any }

// bodiesOf returns the forms of a sample in JSON.
func bodiesOf(sample any) []string { return formsOf(sample, encode) }

// formsOf returns the forms of a sample: with its required fields, with all but the optional flags, and whole. A flag
// such as dry_run comes last, because it usually leads away from the ordinary work of a request.
func formsOf(sample any, encode func(any) string) (bodies []string) {
	for _, keep := range []func(value any) bool{
		func(any) bool { return false },
		func(value any) bool { _, isFlag := value.(bool); return !isFlag },
		func(any) bool { return true },
	} {
		bodies = append(bodies, encode(choose(sample, keep)))
	}
	if bodies[0] == encode(map[string]any{}) { // nothing is known to be required, which does not mean that nothing is
		bodies = bodies[1:]
	}
	return slices.Compact(bodies)
}

// choose returns a sample with some of its optional fields.
func choose(sample any, keep func(value any) bool) any {
	switch sample := sample.(type) {
	case []any:
		items := []any{}
		for _, item := range sample {
			items = append(items, choose(item, keep))
		}
		return items
	case map[string]any:
		fields := make(map[string]any)
		for key, value := range sample {
			if o, isOptional := value.(optional); !isOptional {
				fields[key] = choose(value, keep)
			} else if keep(o.value) {
				fields[key] = choose(o.value, keep)
			}
		}
		return fields
	}
	return sample
}

// encode returns a sample as one line of JSON, or "" for nil.
func encode(sample any) string {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if sample == nil || encoder.Encode(sample) != nil {
		return ""
	}
	return string(bytes.TrimSpace(text.Bytes()))
}
