package interleave

// This file puts the chosen steps into words.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// widestCode is in characters.
const widestCode = 90

// deepestIndent is shared by all goroutines after the first few.
const deepestIndent = 5

func (c *choice) rows() (all []Row) {
	previous := make(map[uint64]*step) // by goroutine
	for _, s := range c.chosen() {
		at := s
		switch s.Op {
		case trace.OpFocus:
			at = cmp.Or(c.standsAt, s)
		case trace.OpExit:
			at = cmp.Or(previous[s.Goroutine], s)
		}
		row := Row{At: s.At, Node: s.Node, Goroutine: s.Goroutine, Function: at.task(), Marked: c.marked[s.index]}
		if s.Op != trace.OpExit {
			row.Place = at.Place
		}
		if name := source.FuncName(at.Func); name != row.Function && row.Place != "" {
			row.Within = name
		}
		if row.Within != "" && c.needsCaller(s, at) {
			row.Caller = at.Callers[0].Place
		}
		row.Code = source.Shorten(s.Text, widestCode, widestCode/4)
		notes := []string{c.result(s), c.notes[s.index]}
		row.Note = strings.Join(slices.DeleteFunc(notes, func(text string) bool { return text == "" }), "; ")
		all, previous[s.Goroutine] = append(all, row), at
	}
	return all
}

// needsCaller reports whether the line of a row says little by itself. The row is that of a step, and has the line of
// the same or another one.
func (c *choice) needsCaller(s, at *step) bool {
	if at.depth() == 0 || inTest(at.Callers[0]) {
		return false
	}
	onArgument := (s.Op == trace.OpSend || s.Op == trace.OpClose) && !strings.Contains(s.Text, ".")
	return s.Op == trace.OpFocus || onArgument || c.inAccessor(s)
}

// task names the function that the goroutine of a step is running: the outermost one of the user's own, or else of a
// library. A test counts only if it is all that there is.
func (s *step) task() string {
	outermost := trace.WithoutLauncher(s.stack())
	slices.Reverse(outermost)
	for _, wanted := range []func(trace.Frame) bool{
		func(f trace.Frame) bool { return f.Own && !inTest(f) },
		func(f trace.Frame) bool { return !inTest(f) },
	} {
		if i := slices.IndexFunc(outermost, wanted); i >= 0 {
			return source.FuncName(outermost[i].Func)
		}
	}
	return cmp.Or(source.FuncName(outermost[0].Func), "goroutine")
}

// result says what has come of the statement of a row.
func (c *choice) result(s *step) string {
	operations := []*step{s}
	for _, o := range c.before(s, longestHelper) {
		if c.row(o) == s {
			operations = append(operations, o)
		}
	}
	finds := func(what trace.Finds, ops ...trace.Op) bool {
		return slices.ContainsFunc(operations, func(o *step) bool {
			return o.Inside == "" && o.Finds == what && slices.Contains(ops, o.Op)
		})
	}
	switch {
	case s.Op == trace.OpFail:
		return "the test fails here"
	case s.Op == trace.OpBlock && c.notes[s.index] != "":
		return ""
	case s.Op == trace.OpBlock && strings.HasPrefix(s.Text, "select") && s.Outcome != "":
		return "waits, and later takes " + s.Outcome
	case s.Op == trace.OpBlock, s.Finds == trace.FindsWait && s.Outcome == "":
		return "waits"
	case finds(trace.FindsClosed, trace.OpSend, trace.OpClose):
		return "panics, because the channel is closed"
	case finds(trace.FindsNobody, trace.OpSend):
		return "sends nothing, because nobody receives and there is no room"
	case s.Op == trace.OpSignal && s.Finds == trace.FindsNobody:
		return "wakes nobody"
	case finds(trace.FindsChoice, trace.OpSend, trace.OpReceive):
		return "takes " + cmp.Or(s.Outcome, "one case") + ", although another case is ready too"
	case finds(trace.FindsClosed, trace.OpReceive) && s.Outcome != "":
		return s.Outcome + ", and that channel is closed"
	case finds(trace.FindsClosed, trace.OpReceive):
		return "the channel is closed"
	}
	if s.Op == trace.OpSend && s.Inside == "" && strings.Contains(s.Text, "default") {
		return "sends"
	}
	if s.Outcome == "" && c.notes[s.index] == "" && finds("", trace.OpSend, trace.OpReceive) {
		return "does not have to wait"
	}
	return s.Outcome
}

// describeDelay says in the row of a preemption what happens to its goroutine.
func (c *choice) describeDelay(r *race) string {
	length := ""
	if len(r.after) == 0 {
		length = " until the test has failed"
	} else if d := r.after[0].At - r.focus.At; d >= 100*time.Microsecond {
		length = " for " + d.Round(10*time.Microsecond).String()
	}
	switch {
	case r.stop == nil:
		return "has been started, but does not run" + cmp.Or(length, " yet")
	case r.stop.Op == trace.OpBlock:
		return "has been woken, but does not run" + cmp.Or(length, " yet")
	case len(r.after) == 0 && r.stop.Text != "":
		return "is preempted at `" + source.Shorten(r.stop.Text, widestCode/2, widestCode/8) + "`" + length
	}
	return "is preempted here" + length
}

func (c *choice) summary(r *race, end Ending) string {
	if r == nil {
		return "These are the last steps that goroutines have taken on the state which the failure involves:"
	}
	at := cmp.Or(c.standsAt, r.focus)
	how := "is not preempted at " + at.Place
	switch {
	case r.stop == nil:
		how = "runs as soon as it is started"
	case r.stop.Op == trace.OpBlock:
		how = "runs as soon as it is woken"
	}
	verdict := "This is a race."
	if end.NeedsFault {
		verdict = "The order of goroutines matters too."
	}
	return fmt.Sprintf("%s The same run passes if goroutine %d (%s) %s.", verdict, r.focus.Goroutine, at.task(), how)
}

// Text returns the table with one step in each line. The steps of each goroutine have an indentation of their own.
func (t *Table) Text(clock func(time.Duration) string, clean func(string) string) string {
	var lines [][]string
	var goroutines []uint64
	for _, r := range t.Rows {
		if !slices.Contains(goroutines, r.Goroutine) {
			goroutines = append(goroutines, r.Goroutine)
		}
		what := r.Code
		switch {
		case r.Code == "" && r.Note != "":
			what = "── " + r.Note + " ──"
		case r.Note != "":
			what += "  → " + r.Note
		}
		where := r.Place
		if r.Within != "" {
			where += ", in " + r.Within
		}
		if r.Caller != "" {
			where += ", from " + r.Caller
		}
		indent := strings.Repeat("│ ", min(slices.Index(goroutines, r.Goroutine), deepestIndent))
		at := clock(r.At)
		if t.Rows[len(t.Rows)-1].At == 0 {
			at = "" // no time has passed in the whole run
		}
		who := fmt.Sprintf("%s (%d)", r.Function, r.Goroutine)
		lines = append(lines, []string{at, r.Node, who, indent + what, where})
	}
	return clean(t.Summary) + "\n" + source.Table(lines, clean)
}
