package record

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// An exposed state is one that a process of a node lets the recorder see.
type exposed struct {
	state       func() any
	incarnation int
	last        string
}

// Expose has the value of state shown beside the events of a node's present process.
func (r *Recorder) Expose(n *node.Node, state func() any) {
	if r != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.states[n.Name] = exposed{state: state, incarnation: n.Incarnation()}
	}
}

// NoteStates keeps the states of the nodes on which something has happened. It is called when all goroutines wait.
func (r *Recorder) NoteStates() {
	if r != nil && len(r.states) > 0 {
		kernel.Aside(r.noteStates)
	}
}

func (r *Recorder) noteStates() {
	latest := make(map[string]*trace.Event)
	r.looked = r.log.Since(r.looked, func(e *trace.Event) { latest[e.Node] = e })
	r.mu.Lock() // which keeps the turn: what state does is no scheduling point
	defer r.mu.Unlock()
	for _, n := range r.nodes.All() { // in the order of their making
		e, s := latest[n.Name], r.states[n.Name]
		if e == nil || s.state == nil || s.incarnation != e.Incarnation || n.State() == node.Crashed {
			continue
		}
		if text := showState(s.state()); text != s.last {
			s.last = text
			r.states[n.Name] = s
			r.log.Attach(e.Number, trace.AttachedState, []byte(text))
		}
	}
}

// showState is like show, but writes the named constants among the fields of a struct by their names. So a role reads
// "leader", and not 2.
func showState(state any) string {
	text, v := show(state), reflect.Indirect(reflect.ValueOf(state))
	var members map[string]json.RawMessage
	if v.Kind() != reflect.Struct || json.Unmarshal([]byte(text), &members) != nil {
		return text
	}
	hasNames := false
	for field, value := range v.Fields() {
		isInteger := value.CanInt() || value.CanUint()
		if !field.IsExported() || !isInteger || !field.Type.Implements(reflect.TypeFor[fmt.Stringer]()) {
			continue
		}
		tag, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name := cmp.Or(tag, field.Name); members[name] != nil {
			members[name], _ = json.Marshal(fmt.Sprint(value)) // Sprint survives a panic of the method
			hasNames = true
		}
	}
	if !hasNames {
		return text
	}
	return show(members)
}

// show returns a value as JSON, or as fmt prints it.
func show(v any) string {
	switch v := v.(type) {
	case string:
		return v
	case fmt.Stringer, error:
		return fmt.Sprint(v)
	}
	if text, err := json.Marshal(v); err == nil && string(text) != "{}" {
		return string(text)
	}
	return fmt.Sprintf("%+v", v)
}
