package engine

import (
	"cmp"
	"strings"
)

// unlabelled returns the message of an assertion without what a report says in other places. The
// assertion library testify labels the parts of its messages: "Error Trace:", "Error:", "Test:" and
// "Messages:", with tabs round each label. The first two lines of a report should say what is wrong.
func unlabelled(message string) string {
	if !strings.Contains(message, "\tError:") {
		return message
	}
	parts := make(map[string][]string)
	label := ""
	for line := range strings.Lines(message) {
		fields := strings.SplitN(strings.TrimSuffix(line, "\n"), "\t", 3)
		if len(fields) < 3 {
			continue // an empty line before the first label
		}
		label = cmp.Or(strings.TrimSuffix(strings.TrimSpace(fields[1]), ":"), label)
		parts[label] = append(parts[label], fields[2])
	}
	if parts["Error Trace"] == nil {
		return message
	}
	text := strings.TrimSpace(strings.Join(parts["Error"], "\n"))
	if own := strings.Join(parts["Messages"], "\n"); own != "" {
		text = own + ": " + text
	}
	return cmp.Or(text, message)
}
