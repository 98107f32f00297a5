package faults

import (
	"fmt"
	"slices"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// Two worlds with the same data may still have different work ahead of them, such as a message that was sent twice, or
// a stale entry of a cache. So worlds share their ending only if their programs have made the same calls in one order.

// steadyWriteDetector is like writeDetector, but goes by the statements where it can. Whether the server syncs while
// one runs is a matter of timing.
func (pl *Planner) steadyWriteDetector() func(*surveyedCall) bool {
	writes := pl.writeDetector()
	return func(c *surveyedCall) bool {
		if pl.Catalogs[c.peer] != nil && c.message.IsPostgres {
			return !pl.onlyQueries(c)
		}
		return writes(c)
	}
}

// routineLines returns the lines that make calls while the system is idle.
func (pl *Planner) routineLines() (lines []string) {
	writes := pl.steadyWriteDetector()
	for _, c := range pl.survey.calls {
		if c.phase == Idling && pl.isSwept(c) {
			lines = append(lines, hash(stepOf(c, writes(c))))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(lines)))
}

// Likeness returns a text with the faults so far, and with the lines that have made calls, apart from the routine
// ones. It is empty if two worlds with that text could still differ in what they have stored.
func (pl *Planner) Likeness(routine []string) string {
	var text []byte
	for _, a := range pl.in.begun {
		f := a.Fault
		isAtMessage := f.When.Event == site.Request || f.When.Event == site.Answer
		if !isAtMessage && f.Kind != Hold && f.Kind != stall || f.Kind == "crash" {
			return "" // nothing shows what the disk has kept
		}
		if text = fmt.Appendln(text, f.Kind, f.Params, f.For); f.Kind != Hold && f.Kind != stall {
			text = fmt.Appendln(text, f.Groups)
		}
	}
	if text == nil || pl.survey.truncated {
		return ""
	}
	writes, previous := pl.steadyWriteDetector(), ""
	for _, c := range pl.survey.calls {
		if !pl.isSwept(c) {
			continue
		}
		if c.stack.Funcs == nil { // nothing shows which branches a real program has taken
			return ""
		}
		line, isWrite := hash(stepOf(c, writes(c))), c.Kind != site.Answer && writes(c)
		switch {
		case slices.Contains(routine, line):
		case isWrite:
			text, previous = fmt.Appendln(text, line, c.answer != nil), line
		case c.path.Key != "" && line != previous: // a driver may log in and prepare before its query
			text, previous = fmt.Appendln(text, line), line
		}
	}
	return string(text)
}
