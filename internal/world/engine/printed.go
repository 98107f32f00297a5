package engine

import (
	"reflect"
	"slices"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
)

// The text of a struct lacks the names of its fields, by which its secrets are known. So a world keeps the values that
// it has made texts of. They are only looked at if a failure or a trace is written.

func init() {
	checkerclock.Quoted = func(operations any) {
		if w := current(); w != nil {
			w.masking.notePrinted(operations)
		}
	}
}

// notePrinted keeps the values of a line of the log or of a failure, as far as they may have names in them.
func (m *masking) notePrinted(values ...any) {
	w := m.w
	var kept []any
	for _, v := range values {
		switch reflect.ValueOf(v).Kind() {
		case reflect.Struct, reflect.Pointer, reflect.Map, reflect.Slice, reflect.Array:
			kept = append(kept, v)
		}
	}
	if kept == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(m.printed) >= 2*maxLines && w.recorder == nil && w.failure == nil && !w.accepted.occurred {
		m.printed = slices.Delete(m.printed, 0, maxLines) // their lines are gone
	}
	m.printed = append(m.printed, kept)
}

// noteDetails is notePrinted for keys and values in turn.
func (m *masking) noteDetails(details []any) {
	values := slices.Clone(details)
	for i := 0; i+1 < len(details); i++ {
		if key, ok := details[i].(string); ok {
			i++
			values[i] = secrets.Named{Name: key, Value: details[i]}
		}
	}
	m.notePrinted(values...)
}

// allSecrets is [masking.secrets] with those in the histories and the printed values of a world that has ended.
func (m *masking) allSecrets() *secrets.Set {
	values := slices.Concat(m.printed...)
	for _, h := range m.w.histories.begun {
		values = append(values, checkerclock.Operations(h))
	}
	return m.secrets().With(secrets.InValues(values...))
}
