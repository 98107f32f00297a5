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
	w *World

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
func (p *progress) noteKind(call uint64, in any) {
	v := reflect.ValueOf(in)
	if v.Kind() != reflect.Struct {
		return
	}
	for i := range v.NumField() {
		if v.Field(i).Kind() == reflect.String && v.Type().Field(i).Name == "Kind" {
			p.w.mu.Lock()
			p.kinds.open = append(p.kinds.open, openCall{call, v.Field(i).String()})
			p.w.mu.Unlock()
		}
	}
}

func (p *progress) noteOutcome(call uint64, outcome, err string) {
	p.w.mu.Lock()
	defer p.w.mu.Unlock()
	k := &p.kinds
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
func (p *progress) noteWrites(count func() checkerclock.Writes) {
	w := p.w
	isKind := func(a results.Action) bool { return a.Name != anyWrite }
	w.mu.Lock()
	hasKinds := slices.ContainsFunc(p.kinds.outcomes, isKind)
	w.mu.Unlock()
	if hasKinds {
		return
	}
	writes := count()
	w.mu.Lock()
	defer w.mu.Unlock()
	if k := &p.kinds; writes.Succeeded {
		k.outcomes.Add(results.Action{Name: anyWrite, Times: 1})
	} else if writes.Failed > 0 {
		k.outcomes.Add(results.Action{Name: anyWrite, Times: writes.Failed, Error: writes.Error})
	}
}

// maskedUndecided returns what the checker has said of a history that it could not decide, or "". The world is over.
func (p *progress) maskedUndecided() string {
	if p.undecided == "" {
		return ""
	}
	return p.w.masking.allSecrets().Mask(p.undecided)
}

// masked returns counts without the secrets in the errors of what has never succeeded. The other errors are of no
// use, and are left out. The world is over.
func (p *progress) masked(all results.Actions) (masked results.Actions) {
	secrets := sync.OnceValue(p.w.masking.allSecrets)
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
