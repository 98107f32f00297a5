package engine

import (
	"errors"
	"reflect"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// problemIn returns the first problem that one of some values is or wraps.
func problemIn(values ...any) trace.Problem {
	p := new(api.Problem)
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
func problemsIn(values []any) (all []*api.Problem) {
	for _, err := range joinedIn(values) {
		if p, ok := errors.AsType[*api.Problem](err); ok {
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
