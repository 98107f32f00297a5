package record

import (
	"cmp"
	"encoding/json"
	"reflect"
	"slices"

	"github.com/terrella-go/terrella/internal/trace"
)

// A call is the event of an operation of a history.
type call struct {
	history any
	id      int
	event   uint64
}

// A judgement is to be explained, and attached to an event.
type judgement struct {
	history any
	event   uint64
	explain func() (suspects, order []int)
	answer  func(id int) string
}

// A value is to be attached to an event.
type value struct {
	event uint64
	key   string
	value any
	call  uint64 // the event of the call whose answer it is
}

// Called notes the input of an operation of a history, and the event of its call.
func (r *Recorder) Called(event uint64, history any, id int, in any) {
	if r != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.values = append(r.values, value{event, trace.AttachedInput, in, trace.None})
		r.calls = append(r.calls, call{history, id, event})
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

// Judged notes a verdict on a history.
func (r *Recorder) Judged(history any, explain func() (suspects, order []int), answer func(id int) string) {
	if r != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.verdicts = append(r.verdicts, judgement{history, r.log.Len() - 1, explain, answer})
	}
}

// attachOperations adds the values and verdicts of histories to a run.
func (r *Recorder) attachOperations(run *trace.Run) {
	for _, v := range r.values {
		text := show(v.value)
		if v.call != trace.None && v.value != nil && reflect.ValueOf(v.value).IsZero() {
			text = cmp.Or(r.answer(v.call), text)
		}
		run.Attachments = append(run.Attachments, trace.Attachment{Event: v.event, Key: v.key, Data: []byte(text)})
	}
	for _, v := range r.verdicts {
		run.Attachments = append(run.Attachments, trace.Attachment{Event: v.event, Key: trace.AttachedFinding, Data: r.finding(v)})
	}
}

// answer returns what the model of a history says that a call returned: of an empty value alone
// nobody can tell whether a read found 0, or a write succeeded.
func (r *Recorder) answer(event uint64) string {
	i, found := slices.BinarySearchFunc(r.calls, event, func(c call, event uint64) int { return cmp.Compare(c.event, event) })
	for _, v := range r.verdicts {
		if found && v.history == r.calls[i].history {
			return v.answer(r.calls[i].id)
		}
	}
	return ""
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
