package migrate

import (
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/samebug"
)

// Message returns the message and the signature of a stored failure, in the words that its check has today.
func Message(property, message string, signature []string) (string, []string) {
	if property == "" { // the message is the user's own
		return message, signature
	}
	stored, _, _ := strings.Cut(message, "\n")
	today := reworded(stored)
	if today == stored {
		return message, signature
	}
	// A check that states its problem as data has a signature without words.
	if i := slices.Index(signature, samebug.Signature(stored)[0]); i >= 0 {
		signature = slices.Clone(signature)
		signature[i] = samebug.Signature(today)[0]
	}
	return today + message[len(stored):], signature
}

// reworded returns the first line of a message as it is today.
func reworded(line string) string {
	for _, r := range rewordings {
		if values, ok := match(r.stored, line); ok {
			return fill(r.today, values)
		}
	}
	return line
}

// match returns the values that a line has for the placeholders of a form, if the whole line fits the form.
func match(form, line string) (map[string]string, bool) {
	parts := strings.Split(form, "{")
	line, ok := strings.CutPrefix(line, parts[0])
	values := make(map[string]string)
	for i := 1; ok && i < len(parts); i++ {
		name, text, _ := strings.Cut(parts[i], "}")
		if i == len(parts)-1 {
			values[name], ok = strings.CutSuffix(line, text)
			return values, ok
		}
		values[name], line, ok = strings.Cut(line, text)
	}
	return values, ok && line == ""
}

// fill replaces the placeholders of a form.
func fill(form string, values map[string]string) string {
	parts := strings.Split(form, "{")
	for i, part := range parts[1:] {
		name, text, _ := strings.Cut(part, "}")
		value := values[name]
		if wait, err := time.ParseDuration(value); name == "wait" && err == nil {
			value = source.Minutes(wait)
		}
		parts[i+1] = value + text
	}
	return strings.Join(parts, "")
}
