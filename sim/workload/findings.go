package workload

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/trace"
	"github.com/terrella-go/terrella/sim"
)

// Findings are the violations in one history. Each wrong value is a violation of its own, so that a known failure
// covers no other value.
type findings struct {
	history any
	list    []violation
	noted   map[subject]bool
	// excuses is how many of the lost values may be harmless, although nobody can tell which.
	excuses int
}

// A subject tells violations apart. Its value is empty if the violation names none.
type subject struct{ property, value string }

type violation struct {
	property, message string
	suspects          []int // IDs of the operations that contradict each other
	problem           trace.Problem
	reported          bool
}

// These arguments of a message are the values that a violation is about. They are printed as they are.
type (
	lostValue    string
	doubledValue string
	wrongValue   string // neither lost nor doubled
)

// String keeps an empty value visible.
func (v wrongValue) String() string { return cmp.Or(string(v), "an empty value") }

// A wrongRecord is a wrongValue that is printed with its offset.
type wrongRecord Record

func (r wrongRecord) String() string { return records{Record(r)}.String() }

// add notes a violation. Without suspects, the report follows the value that it is about.
func (f *findings) add(property string, suspects []int, format string, args ...any) {
	f.addAbout("", property, suspects, format, args...)
}

// addAbout is add for a violation whose subject, such as an account or an event, the report should not follow.
func (f *findings) addAbout(about, property string, suspects []int, format string, args ...any) {
	v := violation{property: property, suspects: suspects, problem: trace.Problem{Subject: about}}
	for _, arg := range args {
		switch value := arg.(type) {
		case lostValue:
			v.problem = trace.Problem{Wrong: trace.Missing, Values: []string{string(value)}}
		case doubledValue:
			v.problem = trace.Problem{Wrong: trace.Doubled, Values: []string{string(value)}}
		case wrongValue:
			v.problem = trace.Problem{Values: []string{string(value)}}
		case wrongRecord:
			v.problem = trace.Problem{Values: []string{value.Value}}
		}
	}
	if f.noted[v.subject()] {
		return
	}
	if f.noted == nil {
		f.noted = make(map[subject]bool)
	}
	v.message = fmt.Sprintf(format, args...)
	f.list = append(f.list, v)
	f.noted[v.subject()] = true
}

func (v *violation) subject() subject {
	return subject{v.property, cmp.Or(v.problem.Subject, strings.Join(v.problem.Values, " "))}
}

// excused returns the indexes of the lost values that no known failure covers, if the excuses suffice for them.
func (f *findings) excused(w *sim.World) (unknown []int) {
	if f.excuses == 0 {
		return nil
	}
	for i, v := range f.list {
		if v.property == lostWrite && !v.reported && !control.OfWorld(w).Knows(v.property, v.message, v.problem) {
			unknown = append(unknown, i)
		}
	}
	if len(unknown) > f.excuses {
		return nil
	}
	return unknown
}
