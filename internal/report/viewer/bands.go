package viewer

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A band is one field of what a node exposes, such as its role, over time.
type band struct {
	Node string `json:"node"`
	// Field is empty if the state is a single value.
	Field   string   `json:"field"`
	Changes []change `json:"changes"`
}

// A change begins a part of a band. The part lasts until the next change, or until the run ends.
type change struct {
	Event uint64        `json:"event"`
	At    time.Duration `json:"at"`
	// Label is empty while the node is down, or does not expose the field.
	Label string `json:"label"`
	// Shade is the number of its colour. Equal values have the same shade on all nodes.
	Shade int `json:"shade"`

	value string
}

const (
	maxBands   = 3    // of one node
	maxChanges = 2000 // of a band; more could not be told apart, and would slow down the first screen
	maxLabel   = 60   // characters

	// The style has so many colours for words, and after them two greys, in which numbers alternate.
	wordShades = 5
)

// A field has the changes of one field on each node.
type field struct {
	name     string
	byNode   map[string][]change
	values   map[string]int // numbers the values in the order in which they first appear
	hasWords bool           // some value is no number
	varies   bool           // some node has had two values
}

// bandsOf returns the bands of all nodes. If a state has many fields, it prefers words to numbers, and slow fields to
// fast ones. So a role and a term come before a commit index.
func bandsOf(run *trace.Run) (bands []band) {
	fields := readFields(run)
	if slices.ContainsFunc(fields, (*field).isInformative) {
		fields = slices.DeleteFunc(fields, func(f *field) bool { return !f.isInformative() })
	}
	slices.SortStableFunc(fields, func(a, b *field) int {
		switch {
		case a.hasWords && !b.hasWords:
			return -1
		case b.hasWords && !a.hasWords:
			return 1
		case a.hasWords: // a role has fewer values than the name of the leader
			return cmp.Compare(len(a.values), len(b.values))
		}
		return cmp.Compare(a.countChanges(), b.countChanges())
	})
	shown := make(map[string]int)
	for _, f := range fields {
		for _, node := range slices.Sorted(maps.Keys(f.byNode)) {
			if changes := f.byNode[node]; len(changes) <= maxChanges && shown[node] < maxBands {
				bands = append(bands, band{node, f.name, f.labelled(changes, shown[node] == 0)})
				shown[node]++
			}
		}
	}
	return bands
}

// isInformative reports whether a field changes, or divides the nodes into groups. The id of a node does neither.
func (f *field) isInformative() bool {
	return f.varies || 1 < len(f.values) && len(f.values) < len(f.byNode)
}

func (f *field) countChanges() (n int) {
	for _, changes := range f.byNode {
		n += len(changes)
	}
	return n
}

// labelled gives changes their labels and shades. The word in a node's first band, such as "leader", needs no name. Any
// other value has the name of its field before it, as in "Term 3" and "VotedFor b".
func (f *field) labelled(changes []change, isFirst bool) []change {
	for i := range changes {
		c := &changes[i]
		if c.value == "" {
			continue
		}
		c.Label, c.Shade = c.value, f.values[c.value]%wordShades
		if !f.hasWords {
			c.Shade = wordShades + f.values[c.value]%2
		}
		if !isFirst || !f.hasWords || c.value == "true" || c.value == "false" {
			c.Label = strings.TrimSpace(f.name + " " + c.value)
		}
		c.Label = source.Shorten(c.Label, maxLabel, maxLabel/3)
	}
	return changes
}

// note records the value that a field has after an event. The empty value ends a part of its band.
func (f *field) note(e *trace.Event, value string) {
	changes := f.byNode[e.Node]
	if len(changes) == 0 && value == "" || len(changes) > 0 && changes[len(changes)-1].value == value {
		return
	}
	f.byNode[e.Node] = append(changes, change{Event: e.Number, At: e.At, value: value})
	if value == "" {
		return
	}
	f.varies = f.varies || len(changes) > 0 && changes[0].value != value
	if _, isKnown := f.values[value]; !isKnown {
		f.values[value] = len(f.values)
		_, err := strconv.ParseFloat(value, 64)
		f.hasWords = f.hasWords || err != nil
	}
}

// readFields returns the fields of all states in a run, in the order in which they first appear.
func readFields(run *trace.Run) (fields []*field) {
	states := make(map[uint64][]byte)
	for _, a := range run.Attachments {
		if a.Key == trace.AttachedState {
			states[a.Event] = a.Data
		}
	}
	if len(states) == 0 {
		return nil
	}
	for i := range run.Events {
		e := &run.Events[i]
		var values map[string]string
		switch state, hasState := states[e.Number]; {
		case e.Kind == trace.Crash || e.Kind == trace.Exit: // all bands of the node end
		case hasState:
			values = valuesOf(string(state))
		default:
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(values)) {
			isNew := !slices.ContainsFunc(fields, func(f *field) bool { return f.name == name })
			if isNew && len(fields) < maxFields {
				fields = append(fields, &field{name: name, byNode: map[string][]change{}, values: map[string]int{}})
			}
		}
		for _, f := range fields {
			f.note(e, values[f.name])
		}
	}
	return fields
}

// maxFields bounds the work for a state that is a map with ever new keys.
const maxFields = 64

// printedStruct matches how fmt prints a struct of simple fields, which is recorded if none of them is exported.
var printedStruct = regexp.MustCompile(`^&?\{((?:\w+:[^\s{}\[\]]* ?)+)\}$`)

// valuesOf returns the simple fields of a recorded state. A state without fields is one value with the empty name.
func valuesOf(state string) map[string]string {
	values := make(map[string]string)
	if m := printedStruct.FindStringSubmatch(state); m != nil {
		for pair := range strings.FieldsSeq(m[1]) {
			name, value, _ := strings.Cut(pair, ":")
			values[name] = value
		}
		return values
	}
	var members map[string]json.RawMessage
	if json.Unmarshal([]byte(state), &members) != nil {
		return map[string]string{"": state}
	}
	for name, member := range members {
		var text string // null leaves it empty
		switch {
		case json.Unmarshal(member, &text) == nil:
			values[name] = text
		case member[0] != '{' && member[0] != '[':
			values[name] = string(member)
		}
	}
	return values
}
