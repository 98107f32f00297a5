package record

import (
	"cmp"
	"encoding/json"
	"reflect"
	"slices"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A call is the event of an operation of a history.
type call struct {
	history any
	id      int
	client  int
	in      any
	event   uint64
}

// A judgement is to be explained, and attached to an event.
type judgement struct {
	history any
	event   uint64
	explain func() (suspects, order []int)
}

// A model returns its text of what an operation returned; ok is false if it has not judged the operation.
type model func(id, client int, in any) (text string, ok bool)

// maxModels is how many models are kept. Each holds on to a history, and an invariant may bring a new one at each step.
const maxModels = 256

// A value is to be attached to an event.
type value struct {
	event uint64
	key   string
	value any
	call  uint64 // the event of the call whose answer it is
}

// Called notes the input of an operation of a history, and the event of its call.
func (r *Recorder) Called(event uint64, history any, id, client int, in any) {
	if r != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.values = append(r.values, value{event, trace.AttachedInput, in, trace.None})
		r.calls = append(r.calls, call{history, id, client, in, event})
	}
}

// Returned notes the answer to a call.
func (r *Recorder) Returned(event, call uint64, out any) {
	if r != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.values = append(r.values, value{event, trace.AttachedOutput, out, call})
	}
}

// Modelled notes a model that has judged some operations.
func (r *Recorder) Modelled(m model) {
	if r != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.models = append(r.models[max(0, len(r.models)+1-maxModels):], m)
	}
}

// Judged notes a verdict on a history.
func (r *Recorder) Judged(history any, explain func() (suspects, order []int)) {
	if r != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.verdicts = append(r.verdicts, judgement{history, r.log.Len() - 1, explain})
	}
}

// attachOperations adds the values and verdicts of histories to a run.
func (r *Recorder) attachOperations(run *trace.Run) {
	for _, v := range r.values {
		text := show(v.value)
		if answer := r.answer(v); answer != "" {
			text = answer
			run.Attachments = append(run.Attachments,
				trace.Attachment{Event: v.event, Key: trace.AttachedAnswer, Data: []byte(text)})
		}
		run.Attachments = append(run.Attachments, trace.Attachment{Event: v.event, Key: v.key, Data: []byte(text)})
	}
	for _, v := range r.verdicts {
		run.Attachments = append(run.Attachments, trace.Attachment{Event: v.event, Key: trace.AttachedFinding, Data: r.finding(v)})
	}
}

// answer returns what the model of a history says that a call returned, if the output is empty in whole or in part.
// Of such a value alone nobody can tell whether a read found 0, or a write succeeded.
func (r *Recorder) answer(v value) string {
	if v.call == trace.None || !hasEmptyPart(reflect.ValueOf(v.value)) {
		return ""
	}
	byEvent := func(c call, event uint64) int { return cmp.Compare(c.event, event) }
	i, found := slices.BinarySearchFunc(r.calls, v.call, byEvent)
	if !found {
		return ""
	}
	c := r.calls[i]
	for _, m := range slices.Backward(r.models) {
		if text, ok := m(c.id, c.client, c.in); ok {
			return text
		}
	}
	return ""
}

// hasEmptyPart reports whether v is empty, or is a struct with an empty field. A false flag beside a value is none.
func hasEmptyPart(v reflect.Value) bool {
	if !v.IsValid() || v.IsZero() {
		return true
	}
	switch v.Kind() {
	case reflect.Slice, reflect.Map:
		return v.Len() == 0
	case reflect.Struct:
		for i := range v.NumField() {
			if field := v.Field(i); field.Kind() != reflect.Bool && hasEmptyPart(field) {
				return true
			}
		}
	}
	return false
}

// finding returns what a verdict is about, by the numbers of events.
func (r *Recorder) finding(v judgement) []byte {
	calls := make(map[int]uint64)
	for _, c := range r.calls {
		if c.history == v.history {
			calls[c.id] = c.event
		}
	}
	suspects, order := v.explain()
	var finding struct {
		Suspects []uint64    `json:"suspects,omitempty"` // calls
		Points   [][2]uint64 `json:"points,omitempty"`   // calls, and the event at which each took effect
	}
	for _, id := range suspects {
		if n, ok := calls[id]; ok {
			finding.Suspects = append(finding.Suspects, n)
		}
	}
	// An operation takes effect when it has been called and those before it in the order have taken effect.
	at := uint64(0)
	for _, id := range order {
		if n, ok := calls[id]; ok {
			at = max(at, n)
			finding.Points = append(finding.Points, [2]uint64{n, at})
		}
	}
	text, err := json.Marshal(finding)
	if err != nil {
		panic(err) // it is numbers alone
	}
	return text
}
