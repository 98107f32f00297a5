package story

import (
	"regexp"

	"github.com/terrella-go/terrella/internal/trace"
)

// foreign reports whether a real server has done something, such as PostgreSQL: no line of the program has.
func (h *history) foreign(e *trace.Event) bool { return h.placed && e.Place == "" && e.Node != "" }

// trouble matches the log lines of servers that are told even while they start.
var trouble = regexp.MustCompile(`(?i)\b(error|fatal|panic|corrupt|failed)`)

// chatter reports whether an event is what real servers always do: they read their files, and log how they
// start.
func (h *history) chatter(e *trace.Event) bool {
	switch e.Kind {
	case trace.Start, trace.Restart, trace.Accept:
		h.serving[e.Node] = e.Kind == trace.Accept
	case trace.Read:
		return h.foreign(e)
	case trace.LogLine:
		return h.foreign(e) && !h.serving[e.Node] && !trouble.MatchString(e.Subject)
	}
	return false
}
