package faults

import (
	"fmt"
	"maps"
	"slices"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// Two worlds with the same data may still have different work ahead of them, such as a message that was sent twice, or
// one that was never acknowledged. So worlds share their ending only if their programs have made the same writes.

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

// routineLines returns the lines that write while the system is idle.
func (pl *Planner) routineLines() (lines []string) {
	writes := pl.steadyWriteDetector()
	for _, c := range pl.survey.calls {
		if c.phase == Idling && pl.isSwept(c) && writes(c) {
			lines = append(lines, hash(stepOf(c, true)))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(lines)))
}

// Likeness returns a text with the faults so far, and with how often each line has written, apart from the routine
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
	writes, counts := pl.steadyWriteDetector(), make(map[string]int)
	for _, c := range pl.survey.calls {
		switch {
		case !pl.isSwept(c):
		case c.stack.Funcs == nil: // nothing shows which branches a real program has taken
			return ""
		case c.Kind != site.Answer && writes(c):
			if line := hash(stepOf(c, true)); !slices.Contains(routine, line) {
				counts[fmt.Sprint(line, c.answer != nil)]++
			}
		}
	}
	for _, write := range slices.Sorted(maps.Keys(counts)) {
		text = fmt.Appendln(text, write, counts[write])
	}
	return string(text)
}
