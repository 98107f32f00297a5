package report

import (
	"fmt"

	"github.com/terrella-go/terrella/internal/base/source"
)

// clients returns the line that says what clients have got done, or "" if nothing is known of that.
func (s *Sum) clients(test string) string {
	w := &s.Work
	switch {
	case w.Operations() > 0:
		text := fmt.Sprintf("sim: %s: operations: %d succeeded, %d failed, %d had an unknown outcome",
			test, w.Answered, w.Failed, w.Unknown)
		if w.Idle > 0 {
			text += "; none succeeded in " + source.Count(w.Idle, "world")
		}
		return text + "\n"
	case w.Dialled > 0:
		all := source.Count(w.Dialled, "connection")
		return fmt.Sprintf("sim: %s: clients got data on %d of %s\n", test, w.Heard, all)
	case w.Datagrams > 0:
		return fmt.Sprintf("sim: %s: clients got %s\n", test, source.Count(w.Datagrams, "datagram"))
	}
	return ""
}
