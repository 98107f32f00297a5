package checker

import (
	"cmp"
	"fmt"
	"slices"
)

// A HistoryError says what is wrong with a history. Such a history is not judged. [errors.As] finds
// it in Result.Err, and in the errors of [ReadJSON] and [ReadJepsen].
type HistoryError struct {
	Op      int    // ID of the operation, -1 if the error is not about one
	Line    int    // of the file, from 1; 0 if there is none
	Problem string // what is wrong, and what was expected
}

// Error says where the problem is, and what it is.
func (e *HistoryError) Error() string {
	text := "checker: "
	if e.Line > 0 {
		text += fmt.Sprintf("line %d: ", e.Line)
	}
	if e.Op >= 0 {
		text += fmt.Sprintf("operation %d: ", e.Op)
	}
	return text + e.Problem
}

// A foreignError is the error of another package about a history. It keeps its text.
type foreignError struct {
	error
	as *HistoryError
}

func (e foreignError) Unwrap() []error { return []error{e.error, e.as} }

// validate returns the first problem of a history, as a *HistoryError: an operation that returned
// before it was called, an ID used twice, a client with two operations open at the same time.
func validate[In, Out any](ops []*Operation[In, Out]) error {
	if err := uniqueIDs(ops); err != nil {
		return err
	}
	if err := validateEach(ops); err != nil {
		return err
	}
	return oneAtATime(ops)
}

// validateEach returns the first problem of a single operation.
func validateEach[In, Out any](ops []*Operation[In, Out]) error {
	for _, o := range ops {
		problem := ""
		switch {
		case int(o.Outcome) >= len(outcomeNames):
			problem = fmt.Sprintf("has no valid outcome: %d", uint8(o.Outcome))
		case o.Pending && o.Outcome != OutcomeUnknown:
			problem = "is pending, so its outcome cannot be " + o.Outcome.String()
		case !o.Pending && o.Return.Order < o.Call.Order:
			problem = fmt.Sprintf("returned at %d, before it was called at %d",
				o.Return.Order, o.Call.Order)
		default:
			continue
		}
		return &HistoryError{Op: o.ID, Problem: problem}
	}
	return nil
}

// validateKinds returns the first operation that a ready model does not have.
func validateKinds[In, Out any](model string, s *shape[In, Out], ops []*Operation[In, Out]) error {
	for _, o := range ops {
		op, ok := any(&o.In).(interface{ kind() Kind })
		if ok && !slices.Contains(s.kinds, op.kind()) {
			return &HistoryError{Op: o.ID, Problem: fmt.Sprintf(
				"a %s has no operation %q, only %q", model, op.kind(), s.kinds)}
		}
	}
	return nil
}

func uniqueIDs[In, Out any](ops []*Operation[In, Out]) error {
	dense := make([]bool, len(ops)) // most histories number their operations from 0
	sparse := map[int]bool{}
	for _, o := range ops {
		if o.ID < 0 {
			return &HistoryError{Op: -1, Problem: fmt.Sprintf("negative operation number %d", o.ID)}
		}
		twice := false
		if o.ID < len(dense) {
			twice, dense[o.ID] = dense[o.ID], true
		} else {
			twice, sparse[o.ID] = sparse[o.ID], true
		}
		if twice {
			return &HistoryError{Op: o.ID, Problem: "there is another operation with this number"}
		}
	}
	return nil
}

// oneAtATime checks that no client called before its last call returned. A client has abandoned an
// operation that is pending.
func oneAtATime[In, Out any](ops []*Operation[In, Out]) error {
	earlier := func(a, b *Operation[In, Out]) int {
		// Of two calls at the same time, the one that returned first came first.
		return cmp.Or(cmp.Compare(a.Call.Order, b.Call.Order),
			cmp.Compare(a.Return.Order, b.Return.Order))
	}
	if !slices.IsSortedFunc(ops, earlier) {
		ops = slices.Clone(ops)
		slices.SortStableFunc(ops, earlier)
	}
	last := map[int]*Operation[In, Out]{}
	for _, o := range ops {
		before := last[o.Client]
		if before != nil && !before.Pending && o.Call.Order < before.Return.Order {
			return &HistoryError{Op: o.ID, Problem: fmt.Sprintf(
				"client %d called it at %d while its operation %d was open, until %d",
				o.Client, o.Call.Order, before.ID, before.Return.Order)}
		}
		last[o.Client] = o
	}
	return nil
}
