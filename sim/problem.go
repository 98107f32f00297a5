package sim

import (
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Lost returns an error which says that some values are missing, such as the ids of orders that have never shipped.
// The report then follows the first of them through the run, and looks for the step at which it went missing.
//
// Return the error from a check of [World.Eventually] or [World.Invariant], or pass it to [World.Errorf] and the
// like. It may be wrapped. Without values, Lost returns nil.
func Lost(values ...string) error { return newProblem(trace.Missing, values) }

// Doubled is like [Lost], for values that are there more often than they should be, such as a payment that was
// made twice.
func Doubled(values ...string) error { return newProblem(trace.Doubled, values) }

// A problem is an error that states what is wrong as data.
type problem trace.Problem

func newProblem(wrong trace.Wrong, values []string) error {
	if len(values) == 0 {
		return nil
	}
	return &problem{Wrong: wrong, Values: slices.Clone(values)}
}

func (p *problem) Error() string {
	if n := len(p.Values) - 1; n > 0 {
		return fmt.Sprintf("%s and %d more are %s", p.Values[0], n, p.Wrong)
	}
	return fmt.Sprintf("%s is %s", p.Values[0], p.Wrong)
}

// problemIn returns the first problem that one of some values is or wraps.
func problemIn(values ...any) trace.Problem {
	p := new(problem)
	kernel.Unmarked(0, func() { // an error's own methods may take locks
		for _, v := range values {
			if err, ok := v.(error); ok && !isNilPointer(err) && errors.As(err, &p) {
				return
			}
		}
	})
	return trace.Problem(*p)
}

// problemsIn returns all problems that some values are or wrap. The caller is inside kernel.Unmarked.
func problemsIn(values []any) (all []*problem) {
	for _, err := range joinedIn(values) {
		var p *problem
		if errors.As(err, &p) {
			all = append(all, p)
		}
	}
	return all
}

// joinedIn returns the errors among some values. One that wraps several others, as that of errors.Join
// does, is replaced by those. The caller is inside kernel.Unmarked.
func joinedIn(values []any) (all []error) {
	for _, v := range values {
		err, ok := v.(error)
		if !ok || isNilPointer(err) {
			continue
		}
		var joined interface{ Unwrap() []error }
		if !errors.As(err, &joined) {
			all = append(all, err)
			continue
		}
		for _, one := range joined.Unwrap() {
			all = append(all, joinedIn([]any{one})...)
		}
	}
	return all
}

// isNilPointer reports whether an error is one that fmt can print, but whose Unwrap would panic.
func isNilPointer(err error) bool {
	v := reflect.ValueOf(err)
	return v.Kind() == reflect.Pointer && v.IsNil()
}

// stated returns what a failure says as data, for a recorded run.
func (f *failure) stated(known *secrets.Set) trace.Problem {
	const most = 20
	p, mask := f.problem, known.Mask
	p.Values = nil
	for _, v := range f.problem.Values[:min(len(f.problem.Values), most)] {
		p.Values = append(p.Values, mask(v))
	}
	p.Lead, p.Rows = mask(p.Lead), nil
	for _, row := range f.problem.Rows {
		row.Text, row.Got, row.Want = mask(row.Text), maskFields(row.Got, known), maskFields(row.Want, known)
		p.Rows = append(p.Rows, row)
	}
	return p
}

func maskFields(fields []trace.Field, known *secrets.Set) (masked []trace.Field) {
	for _, f := range fields {
		value := secrets.Replace(f.Value, known.FindInField(f.Name, f.Value))
		masked = append(masked, trace.Field{Name: f.Name, Value: value})
	}
	return masked
}
