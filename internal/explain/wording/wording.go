// Package wording gives the messages of Terrella's own checks the words in which a report prints them.
//
// A released message can't change. It is part of the event hash and of the signatures in failure files, and tests match
// it with Config.Expect and World.Accept. So a check keeps its message, and this package rewords it for display. That
// also works for a message that is read from an old file. A new check needs no entry here.
//
// World.Accept calls this package inside a world, so it uses nothing that takes a lock, such as package regexp.
package wording

import (
	"strconv"
	"strings"
	"time"
)

// Of returns a failure's message with its first line reworded, or unchanged if it has no better wording.
func Of(property, message string) string {
	if property == "" { // the message is the user's own
		return message
	}
	line, _, _ := strings.Cut(message, "\n")
	for _, r := range rewordings {
		if values, ok := match(r.released, line); ok {
			return fill(r.shown, values) + message[len(line):]
		}
	}
	return message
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
		if name == "wait" {
			value = inMinutes(value)
		}
		parts[i+1] = value + text
	}
	return strings.Join(parts, "")
}

// inMinutes turns "3m0s" into "3 minutes". It leaves alone a duration that has hours or seconds.
func inMinutes(duration string) string {
	d, err := time.ParseDuration(duration)
	switch {
	case err != nil, d <= 0, d >= time.Hour, d%time.Minute != 0:
		return duration
	case d == time.Minute:
		return "1 minute"
	}
	return strconv.Itoa(int(d/time.Minute)) + " minutes"
}
