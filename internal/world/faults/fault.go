package faults

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Fault is one line of a plan.
type Fault struct {
	Kind string
	// Groups are the victims. Most kinds have one group; Ways that lead one way have two.
	Groups [][]string
	// Amount is a number of the kind's unit.
	Amount int64
	// Params are key=value, in the order of their text.
	Params []Param
	When   When
	// For is how long it lasts; 0 means until everything is healed.
	For time.Duration
	// Inject tells to which call of Inject it belongs, counted from 0.
	Inject int
}

// A Param is a parameter of a fault.
type Param struct{ Key, Value string }

// A When is the moment at which a fault begins.
type When struct {
	// At is the time since the start of the world; for the nth event it is from when on they are
	// counted.
	At time.Duration
	// Nth is which event of that kind it is, from 1; 0 means that At alone decides.
	Nth int
	// Event is the kind of event, such as sync, and Of the node that it happens on; empty is any.
	Event, Of string
	// Named is the subject of the event, such as the name of a file; empty is any.
	Named string
	// Plus is how long after the event the fault begins.
	Plus time.Duration
	// Edge, if it is not 0, says that the event is a call of the program: one of site.Calls. Named is a pattern then.
	Edge Edge
	// In are functions that are on the stack of that call.
	In [3]string
}

// An Edge is the start or the end of a call.
type Edge uint8

// The edges.
const (
	AtStart Edge = 1 + iota
	AtEnd
)

// String returns the word for the edge in a plan.
func (e Edge) String() string { return [...]string{"", "start", "end"}[e] }

// Spec returns the fault's kind. It panics if there is none of that name.
func (f *Fault) Spec() *Kind {
	if k := byName[f.Kind]; k != nil {
		return k
	}
	panic("faults: there is no kind " + strconv.Quote(f.Kind))
}

// Param returns the value of a parameter, empty if it is not set.
func (f *Fault) Param(key string) string {
	for _, p := range f.Params {
		if p.Key == key {
			return p.Value
		}
	}
	return ""
}

// aimed reports whether a victim is a role.
func (f *Fault) aimed() bool {
	return slices.ContainsFunc(f.Victims(), func(name string) bool { return name[0] == '@' })
}

// Victims returns all victims, in the order of the text.
func (f *Fault) Victims() []string { return slices.Concat(f.Groups...) }

// Nodes returns the nodes and roles that the fault names, as victims or as where the event happens that it
// waits for.
func (f *Fault) Nodes() (names []string) {
	if f.Spec().Victims != Name {
		names = f.Victims()
	}
	if f.When.Of != "" {
		names = append(names, f.When.Of)
	}
	return names
}

// End returns when the fault is over; never is false if only healing ends it. A fault that waits
// for an event begins at its earliest.
func (f *Fault) End() (at time.Duration, ends bool) {
	if f.Spec().Instant {
		return f.When.At, true
	}
	return f.When.At + f.For, f.For > 0
}

// Clone returns a copy that shares nothing.
func (f Fault) Clone() Fault {
	f.Groups, f.Params = slices.Clone(f.Groups), slices.Clone(f.Params)
	for i, g := range f.Groups {
		f.Groups[i] = slices.Clone(g)
	}
	return f
}

// String returns the fault as one line of text.
func (f Fault) String() string {
	var b strings.Builder
	if f.Inject > 0 {
		fmt.Fprintf(&b, "inject %d: ", f.Inject)
	}
	b.WriteString(f.what(literal))
	if f.Spec().Setting {
		return b.String()
	}
	b.WriteString(" at " + f.When.String())
	if f.For > 0 {
		fmt.Fprintf(&b, " for %v", f.For)
	}
	return b.String()
}

// String returns what follows "at" in a fault's text.
func (w When) String() string {
	if w.Nth == 0 {
		return w.At.String()
	}
	text := Ordinal(w.Nth) + " " + w.Event
	if w.Edge != 0 {
		text = w.Edge.String() + " of " + text
	}
	if w.Of != "" {
		text += " of " + literal(w.Of)
	}
	if w.Named != "" {
		text += " named " + literal(w.Named)
	}
	text += w.functions(literal)
	if w.At > 0 {
		text += " after " + w.At.String()
	}
	if w.Plus > 0 {
		text += " plus " + w.Plus.String()
	}
	return text
}

// functions returns the text that names the functions of a call, with a space before it.
func (w *When) functions(quote func(string) string) (text string) {
	for i, name := range w.In {
		if name != "" {
			text += [...]string{" in ", " from "}[min(i, 1)] + quote(name)
		}
	}
	return text
}

// What returns the text of what happens and to whom, without when.
func (f *Fault) What() string { return f.what(quote) }

func (f *Fault) what(quote func(string) string) string {
	var b strings.Builder
	b.WriteString(f.Kind)
	k := f.Spec()
	for i, g := range f.Groups {
		if i > 0 {
			b.WriteString(map[bool]string{true: " ->", false: " |"}[k.Victims == Ways])
		}
		for _, name := range g {
			b.WriteString(" " + quote(name))
		}
	}
	if k.Amount.Unit == Version {
		b.WriteString(" " + quote(f.Param("to")))
	} else if k.Amount.Unit != None {
		b.WriteString(" " + f.AmountText())
	}
	for _, p := range f.Params {
		if k.Amount.Unit == Version && p.Key == "to" {
			continue // the amount
		}
		b.WriteString(" " + p.Key + "=" + quote(p.Value))
	}
	return b.String()
}

// Ordinal returns a number as plans write it, such as "3rd".
func Ordinal(n int) string {
	suffix := "th"
	if n%100 < 11 || n%100 > 13 {
		switch n % 10 {
		case 1:
			suffix = "st"
		case 2:
			suffix = "nd"
		case 3:
			suffix = "rd"
		}
	}
	return strconv.Itoa(n) + suffix
}
