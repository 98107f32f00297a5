package workload

import (
	"errors"
	"math"
	"slices"

	"github.com/terrella-go/terrella/checker"
)

// errOtherValue is how the history of a Register records a swap that was refused. As an answer, a refusal would make
// the checker search, and often give up. So checkRefusals judges refusals, which takes no search.
var errOtherValue = errors.New("the key holds another value")

type registerOperation = checker.Operation[registerOp, registerResult]

// A tenure tells when a key had a value, by the operations that wrote the value or found it. The key had the value
// at some moment before first, and at some moment after last.
type tenure struct {
	first, last uint64             // the earliest return, and the latest call
	latest      *registerOperation // that was called at last
	writer      *registerOperation
}

// checkRefusals notes a swap that was refused although its key must have held the value that it asked for.
//
// A client offers only a value that it has read. Each value is written once, so the refusal is right only if some
// write has replaced that value before the swap returned.
func checkRefusals(f *findings, ops []registerOperation) {
	tenures := tenuresOf(ops)
	for _, op := range ops {
		if op.In.Kind != checker.CAS || op.Outcome != checker.OutcomeFailed || op.Err != errOtherValue.Error() {
			continue
		}
		all := tenures[op.In.Key]
		i := slices.IndexFunc(all, func(t *tenure) bool { return t.writer.In.Value == op.In.Old })
		if i < 0 || all[i].first > op.Call.Order {
			continue // the value is a phantom, or it may not have been there yet
		}
		old, why := all[i], ""
		if old.last > op.Return.Order {
			why = "the key still held that value afterwards"
		} else if !mayBeReplaced(old, all, op.Return.Order) {
			why = "no write can have replaced that value by then"
		} else {
			continue
		}
		f.add("false refusal", slices.Compact([]int{old.writer.ID, old.latest.ID, op.ID}),
			"a swap of %s in %s was refused at %v, but %s", wrongValue(op.In.Old), op.In.Key, when(op.Return), why)
	}
}

// tenuresOf returns a tenure for each write and swap that may have taken effect, by key.
func tenuresOf(ops []registerOperation) map[string][]*tenure {
	byKey, byValue := make(map[string][]*tenure), make(map[string]*tenure)
	for i := range ops {
		if op := &ops[i]; op.In.Kind != checker.Read && op.Outcome != checker.OutcomeFailed {
			t := &tenure{first: math.MaxUint64, last: op.Call.Order, latest: op, writer: op}
			byKey[op.In.Key], byValue[op.In.Value] = append(byKey[op.In.Key], t), t
		}
	}
	for i := range ops {
		op := &ops[i]
		for _, value := range []string{op.In.Value, op.In.Old, op.Out.Value} {
			if t := byValue[value]; t != nil && op.Outcome == checker.OutcomeOK {
				t.first = min(t.first, op.Return.Order)
				if op.Call.Order > t.last {
					t.last, t.latest = op.Call.Order, op
				}
			}
		}
	}
	return byKey
}

// mayBeReplaced reports whether any write that was called before a moment may be the one that replaced a value.
func mayBeReplaced(old *tenure, all []*tenure, before uint64) bool {
	// Of the values that certainly came after the old one, this is the first that was certainly there.
	var next *tenure
	for _, t := range all {
		if t != old && t.last > old.first && (next == nil || t.first < next.first) {
			next = t
		}
	}
	return slices.ContainsFunc(all, func(t *tenure) bool {
		in := t.writer.In
		switch {
		case t == old, t.writer.Call.Order > before:
			return false
		case in.Kind == checker.CAS && in.Old != old.writer.In.Value:
			return false
		case t.first < old.last: // it came before the old value
			return false
		}
		return next == nil || next == t || t.last < next.first // or else it came after next
	})
}
