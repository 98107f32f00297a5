package engine

import (
	"cmp"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
)

// progress is what the summary of a passing test says of a world.
type progress struct {
	called, answered, declined int    // operations of histories: all, those with an answer, and those that failed for certain
	judged                     int    // verdicts on histories
	undecided                  string // what the checker has said of the first history that was too hard to decide
	checkerSteps               int64
	kinds                      kinds
	actions                    results.Actions
	requests                   results.Requests
	services                   []results.Service
	healedAt                   time.Time // when the last faults ended; zero before
	recoveries                 []results.Recovery
}

// kinds counts the outcomes of the operations of histories, by the field Kind that those of package checker have.
// A history in which all writes fail and all reads succeed is legal, but proves nothing.
type kinds struct {
	open     []openCall
	outcomes results.Actions
}

type openCall struct {
	event uint64
	kind  string
}

// noteKind is called with the input of an operation, and the event of its call.
func (w *World) noteKind(call uint64, in any) {
	v := reflect.ValueOf(in)
	if v.Kind() != reflect.Struct {
		return
	}
	for i := range v.NumField() {
		if v.Field(i).Kind() == reflect.String && v.Type().Field(i).Name == "Kind" {
			w.mu.Lock()
			w.progress.kinds.open = append(w.progress.kinds.open, openCall{call, v.Field(i).String()})
			w.mu.Unlock()
		}
	}
}

func (w *World) noteOutcome(call uint64, outcome, err string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	k := &w.progress.kinds
	if i := slices.IndexFunc(k.open, func(c openCall) bool { return c.event == call }); i >= 0 {
		a := results.Action{Name: k.open[i].kind, Times: 1}
		if outcome != "ok" {
			a.Error = cmp.Or(err, outcome)
		}
		k.outcomes.Add(a)
		k.open = slices.Delete(k.open, i, i+1)
	}
}

// anyWrite stands for the kind of an operation that has none.
const anyWrite = "write of any kind"

// noteWrites counts what the model of a history says about its writes, unless the operations have kinds.
func (w *World) noteWrites(count func() checkerclock.Writes) {
	isKind := func(a results.Action) bool { return a.Name != anyWrite }
	w.mu.Lock()
	hasKinds := slices.ContainsFunc(w.progress.kinds.outcomes, isKind)
	w.mu.Unlock()
	if hasKinds {
		return
	}
	writes := count()
	w.mu.Lock()
	defer w.mu.Unlock()
	if k := &w.progress.kinds; writes.Succeeded {
		k.outcomes.Add(results.Action{Name: anyWrite, Times: 1})
	} else if writes.Failed > 0 {
		k.outcomes.Add(results.Action{Name: anyWrite, Times: writes.Failed, Error: writes.Error})
	}
}

// undecided returns what the checker has said of a history that it could not decide, or "". The world is over.
func (w *World) undecided() string {
	if w.progress.undecided == "" {
		return ""
	}
	return w.allSecrets().Mask(w.progress.undecided)
}

// masked returns counts without the secrets in the errors of what has never succeeded. The other errors are of no
// use, and are left out. The world is over.
func (w *World) masked(all results.Actions) (masked results.Actions) {
	secrets := sync.OnceValue(w.allSecrets)
	for _, a := range all {
		if a.Error == "" {
			masked = append(masked, a)
		} else if !all.Succeeded(a.Name) {
			a.Error = secrets().Mask(a.Error)
			masked = append(masked, a)
		}
	}
	return masked
}
