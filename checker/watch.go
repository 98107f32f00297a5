package checker

import (
	"slices"
	"sync/atomic"
)

// Watch checks a history while it is recorded. It calls t.Fatalf at the first return that makes the
// history illegal, on the goroutine of that operation. Call Watch before the first operation.
//
// At each return it judges what is known of the operation's key so far, which suits histories of some
// thousand operations. It bounds that work, so call [Linearizable] at the end.
func Watch[S, In, Out any](t T, m Model[S, In, Out], h *History[In, Out]) {
	t.Helper()
	given := m
	m, err := m.filled()
	if err != nil {
		t.Fatalf("%v", err)
		return
	}
	var stopped atomic.Bool
	watch := func(last *Operation[In, Out]) {
		if stopped.Load() {
			return
		}
		ops := h.refs()
		if m.Key != nil {
			key := m.Key(last.In, last.known())
			ops = slices.DeleteFunc(ops, func(o *Operation[In, Out]) bool { return m.Key(o.In, o.known()) != key })
		}
		r := check(m, ops, Config{Steps: 300_000, Bytes: 16 << 20})
		if r.Verdict == Illegal && stopped.CompareAndSwap(false, true) {
			t.Helper()
			offerAnswers(given, ops)
			t.Fatalf("the history is illegal since the return of operation %d, %s\n%s",
				last.ID, m.Describe(last.In, last.known()), r)
		}
	}
	h.watch.Store(&watch)
}
