package engine

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// A clause is a part of a story.
type clause struct {
	at   time.Duration
	text string
}

// maxClauses bounds a story; a plan that did not shrink has too many faults for one.
const maxClauses = 24

// story tells in a paragraph how a world came to fail: faults, operations, and the property.
func story(o *outcome) string {
	text := fmt.Sprintf("At %s %s", shortTime(o.failure.At), verdict(o.failure))
	if d := deeds(o); d != "" {
		return d + " " + text
	}
	return text
}

// deeds tells what happened before: faults and operations. It is empty if there were none.
func deeds(o *outcome) string {
	w := o.world
	var clauses []clause
	for _, f := range w.injector.Begun() {
		if f.Began > o.failure.At {
			continue
		}
		clauses = append(clauses, clause{f.Began, f.Begins()})
		if ends := f.Ends(); f.Ended > f.Began && f.Ended <= o.failure.At && ends != "" {
			clauses = append(clauses, clause{f.Ended, ends})
		}
	}
	if o.input.Chosen {
		for _, op := range w.work.done(w, o.failure.At) {
			if text := op.Text(); text != "" {
				clauses = append(clauses, clause{time.Duration(op.At), op.Node + " starts " + text})
			}
		}
	}
	slices.SortStableFunc(clauses, func(a, b clause) int { return int(a.at - b.at) })
	left := 0
	if len(clauses) > maxClauses {
		left = len(clauses) - maxClauses
		half := maxClauses / 2
		rest := clause{clauses[half].at, fmt.Sprintf("%d more events follow", left)}
		clauses = slices.Concat(clauses[:half], []clause{rest}, clauses[len(clauses)-half:])
	}
	var b strings.Builder
	for i, c := range clauses {
		switch {
		case i == 0:
			fmt.Fprintf(&b, "At %s %s", shortTime(c.at), c.text)
		case c.at == clauses[i-1].at:
			fmt.Fprintf(&b, ", and %s", c.text)
		default:
			fmt.Fprintf(&b, "; at %s %s", shortTime(c.at), c.text)
		}
	}
	if len(clauses) > 0 {
		b.WriteString(".")
	}
	return b.String()
}

func verdict(f *failure) string {
	message, _, _ := strings.Cut(f.Message, "\n")
	message = strings.TrimSuffix(message, ":")
	where := ""
	if f.Node != "" {
		where = " on " + f.Node
	}
	if f.Property == "" {
		return fmt.Sprintf("the test fails%s: %s.", where, message)
	}
	return fmt.Sprintf("the property %q is violated%s: %s.", f.Property, where, message)
}

func shortTime(d time.Duration) string { return d.Round(time.Microsecond).String() }
