package checker

import (
	"context"
	"fmt"
	"io"
	"reflect"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/google/go-cmp/cmp"

	"github.com/terrella-go/terrella/checker/jepsen"
	"github.com/terrella-go/terrella/internal/hooks/checkerclock"
)

// A Budget bounds the work on each key of a history.
//
// Deprecated: Use the fields Steps and Bytes of [Config].
type Budget struct {
	Steps int64
	Bytes int64
}

// A JepsenEvent is the call or the completion of an operation.
//
// Deprecated: Use [jepsen.Event].
type JepsenEvent = jepsen.Event

// A Keyword is a keyword of EDN, without its colon.
//
// Deprecated: Use [jepsen.Keyword].
type Keyword = jepsen.Keyword

// Len returns the number of operations called so far.
//
// Deprecated: Use the length of [History.Operations].
func (h *History[In, Out]) Len() int { return int(h.ids.Load()) }

// WriteJSON writes the operations as JSON lines.
//
// Deprecated: Use [WriteJSON] with [History.Operations].
func (h *History[In, Out]) WriteJSON(w io.Writer) error { return WriteJSON(w, h.Operations()) }

// Add appends an operation that was recorded elsewhere. It keeps its ID.
//
// Deprecated: Give [Check] a slice of operations.
func (h *History[In, Out]) Add(op Operation[In, Out]) {
	if checkerclock.Record != nil {
		checkerclock.Record.Uses(h, h.ids.Load() == 0)
	}
	r := &record[In, Out]{op: op}
	r.done.Store(true)
	h.ids.Add(1)
	h.push(r)
}

// clockStamp returns a stamp from History.Clock, if that is set.
func (h *History[In, Out]) clockStamp() (s Stamp, ok bool) {
	if h.Clock == nil {
		return s, false
	}
	type clock = func() (uint64, time.Duration)
	v, want := reflect.ValueOf(h.Clock), reflect.TypeFor[clock]()
	if !v.CanConvert(want) {
		panic(fmt.Sprintf("checker: History.Clock is a %T: want a %v", h.Clock, want))
	}
	if v.IsNil() {
		return s, false
	}
	s.Order, s.At = v.Convert(want).Interface().(clock)()
	return s, true
}

// Validate returns the first problem of a history, as a *[HistoryError].
//
// Deprecated: [Check] returns the same error in Result.Err.
func Validate[In, Out any](ops []Operation[In, Out]) error { return validate(refsTo(ops)) }

// CheckOperationsConfig is [CheckOperations] with a configuration.
//
// Deprecated: Use [CheckOperations], or [Check] for other bounds.
func CheckOperationsConfig(m porcupine.Model, history []porcupine.Operation, c Config) Result {
	return checkOperations(m, history, c)
}

// FromPorcupine returns m as a [Model], without its partition function. An unknown result is a nil
// output to m.
//
// Deprecated: Use [CheckOperations].
func FromPorcupine(m porcupine.Model) Model[any, any, any] {
	ctx := context.Background()
	return fromPorcupine(m, &ctx)
}

// Porcupine returns m as a model of porcupine's, without its keys. Outputs are *Out. Nil stands for
// an unknown result, and such an operation needs a return after all others.
//
// Deprecated: Use [Check], with [ByPorcupine] for porcupine's search.
func (m Model[S, In, Out]) Porcupine() porcupine.Model {
	m, err := m.filled()
	if err != nil {
		panic(err)
	}
	return toPorcupine(m)
}

// SameState returns an error with the differences of two states, or nil. It compares unexported
// fields too.
//
// Deprecated: Use [cmp.Diff].
func SameState(name string, want, got any, opts ...cmp.Option) error {
	all := cmp.Exporter(func(reflect.Type) bool { return true })
	if diff := cmp.Diff(want, got, all, cmp.Options(opts)); diff != "" {
		return fmt.Errorf("%s differs (-want +got):\n%s", name, diff)
	}
	return nil
}
