package checker

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
)

// Of an empty output alone, nobody can tell whether a read found 0 or a write succeeded. The model
// knows, so the report of a world asks it.

// offerAnswers lets the caller's world ask m what the operations have returned.
func offerAnswers[S, In, Out any](m Model[S, In, Out], ops []*Operation[In, Out]) {
	if checkerclock.Record == nil {
		return
	}
	var byID map[int]*Operation[In, Out]
	checkerclock.Record.Modelled(func(id, client int, in any) (string, bool) {
		if byID == nil {
			byID = make(map[int]*Operation[In, Out], len(ops))
			for _, o := range ops {
				byID[o.ID] = o
			}
		}
		o := byID[id]
		if o == nil || o.Client != client || !reflect.DeepEqual(any(o.In), in) {
			return "", false // it is of another history
		}
		if o.known() == nil {
			return "", false // it returned after this check
		}
		return m.answer(o.In, &o.Out), true
	})
}

// answer returns the text of an output, or "" if the operation has no result to speak of.
func (m Model[S, In, Out]) answer(in In, out *Out) string {
	whole := spelledOut(reflect.ValueOf(out).Elem())
	if m.Describe == nil {
		return whole
	}
	unanswered, answered := m.Describe(in, nil), m.Describe(in, out)
	// "read(x) -> ?" and "read(x) -> 0" give "0".
	if question, ok := strings.CutSuffix(unanswered, "?"); ok {
		if text, ok := strings.CutPrefix(answered, question); ok && strings.TrimSpace(text) != "" {
			return text
		}
	}
	if m.shape != nil {
		return "" // the ready models describe all results in that way
	}
	if m.Reads != nil && m.Reads(in, out) {
		return whole
	}
	// "write(x, 1) -> ?" and "write(x, 1)" give nothing.
	if strings.HasPrefix(unanswered, answered) && !strings.HasSuffix(answered, " ") {
		return ""
	}
	return whole
}

// spelledOut returns the text of a value with its empty parts, such as `{Name:"" Age:0}`.
func spelledOut(v reflect.Value) string {
	if v.Kind() == reflect.String {
		return fmt.Sprintf("%q", v)
	}
	if _, ok := reflect.TypeAssert[fmt.Stringer](v); ok || v.Kind() != reflect.Struct {
		return visible(fmt.Sprint(v))
	}
	if v.NumField() == 0 {
		return ""
	}
	var fields []string
	for i := range v.NumField() {
		fields = append(fields, v.Type().Field(i).Name+":"+visible(fmt.Sprint(v.Field(i))))
	}
	return "{" + strings.Join(fields, " ") + "}"
}

// visible returns text, or two quotes if it is empty.
func visible(text string) string {
	if text == "" {
		return `""`
	}
	return text
}
