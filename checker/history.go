package checker

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
)

// A Stamp says when an operation was called or returned.
type Stamp struct {
	// Order decides which of two stamps is earlier. Operations that touch at equal orders overlap.
	Order uint64        `json:"order"`
	Step  uint64        `json:"step,omitzero"` // scheduling step of the world; 0 outside of worlds
	At    time.Duration `json:"at,omitzero"`   // time since the start of the world or the recording
}

// An Operation is one call by a client, and what became of it.
type Operation[In, Out any] struct {
	ID      int // unique in its history
	Client  int // a client has one operation open at a time
	In      In
	Out     Out     // the answer, if Outcome is OutcomeOK
	Outcome Outcome // the zero value is OutcomeOK
	Err     string  // text of the error, if there was one
	Call    Stamp
	Return  Stamp // an operation of unknown outcome may still take effect after it
	Pending bool  // it never returned: its outcome is unknown, and Return has no meaning
}

// known returns the output, nil if it is not known.
func (o *Operation[In, Out]) known() *Out {
	if o.Outcome == OutcomeOK {
		return &o.Out
	}
	return nil
}

// A History records the operations of many clients. The zero value is an empty history. Any number
// of goroutines may use it at the same time.
//
// Recording takes no lock, so a crashed node cannot leave one behind. Its operation stays pending.
type History[In, Out any] struct {
	head  atomic.Pointer[record[In, Out]]
	ids   atomic.Int64
	order atomic.Uint64
	watch atomic.Pointer[func(returned *Operation[In, Out])]
}

// A record is an operation of a history and a link to the one before it.
type record[In, Out any] struct {
	next *record[In, Out]
	op   Operation[In, Out]
	done atomic.Bool // op is complete; before that, its answer is still being written
}

// Do calls f, records the call as an operation of the client, and returns what f returned.
//
// If f returns an error, the outcome is unknown, unless the error was made by [Failed]. If f panics
// or its goroutine ends, the operation stays pending. Two goroutines must not use the same client
// number at the same time.
func (h *History[In, Out]) Do(client int, in In, f func() (Out, error)) (Out, error) {
	if checkerclock.Record != nil {
		checkerclock.Record.Uses(h, h.ids.Load() == 0)
	}
	r := &record[In, Out]{op: Operation[In, Out]{ID: int(h.ids.Add(1) - 1), Client: client, In: in}}
	r.op.Call = h.stamp()
	h.push(r)
	var call uint64
	if checkerclock.Record != nil {
		call = checkerclock.Record.Called(h, r.op.ID, client, in)
	}
	out, err := f()
	r.op.Return = h.stamp()
	r.op.Out, r.op.Outcome = out, outcomeOf(err)
	if err != nil {
		r.op.Err = err.Error()
	}
	r.done.Store(true)
	if checkerclock.Record != nil {
		checkerclock.Record.Returned(call, r.op.ID, r.op.Outcome.String(), out, r.op.Err)
	}
	if watch := h.watch.Load(); watch != nil {
		(*watch)(&r.op)
	}
	return out, err
}

func (h *History[In, Out]) push(r *record[In, Out]) {
	for {
		r.next = h.head.Load()
		if h.head.CompareAndSwap(r.next, r) {
			return
		}
	}
}

func (h *History[In, Out]) stamp() Stamp {
	s := Stamp{Order: h.order.Add(1)}
	if world := checkerclock.World; world != nil {
		if step, at, ok := world(); ok {
			s.Step, s.At = step, at
		}
	}
	return s
}

// Operations returns the operations called so far, in their order.
func (h *History[In, Out]) Operations() []Operation[In, Out] {
	refs := h.refs()
	ops := make([]Operation[In, Out], len(refs))
	for i, op := range refs {
		ops[i] = *op
	}
	return ops
}

func init() {
	checkerclock.Operations = func(history any) any { return history.(interface{ untyped() any }).untyped() }
}

// untyped returns the operations for a caller that does not know their type.
func (h *History[In, Out]) untyped() any { return h.refs() }

// refs returns the operations without copying those that are complete.
func (h *History[In, Out]) refs() []*Operation[In, Out] {
	refs := make([]*Operation[In, Out], 0, h.ids.Load())
	for r := h.head.Load(); r != nil; r = r.next {
		if r.done.Load() {
			refs = append(refs, &r.op)
			continue
		}
		refs = append(refs, &Operation[In, Out]{
			ID: r.op.ID, Client: r.op.Client, In: r.op.In, Call: r.op.Call,
			Outcome: OutcomeUnknown, Pending: true,
		})
	}
	slices.Reverse(refs)
	return refs
}
