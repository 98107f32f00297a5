package viewer

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// exposing returns a run from lines such as `a {"Role":"leader"}` and `a crash`.
func exposing(lines ...string) *trace.Run {
	l := trace.NewLog(trace.KeepAll, nil)
	for _, line := range lines {
		if node, state, _ := strings.Cut(line, " "); state == "crash" {
			l.Add(trace.Crash, node, node)
		} else {
			l.Attach(l.Add(trace.Timer, node, ""), trace.AttachedState, []byte(state))
		}
	}
	return l.Run(trace.Meta{})
}

func TestBands(t *testing.T) {
	var counting []string
	for i := range maxChanges + 1 {
		counting = append(counting, fmt.Sprintf(`a {"Commit":%d,"Term":%d}`, i, i/maxChanges))
	}
	for _, c := range []struct {
		name         string
		states, want []string
	}{
		{
			"a role comes first, and a crash ends all bands",
			[]string{
				`a {"Term":1,"Role":"follower"}`, `a {"Term":2,"Role":"leader"}`,
				"a crash", `a {"Term":2,"Role":"leader"}`,
			},
			[]string{"a: follower|leader||leader", "a: Term 1|Term 2||Term 2"},
		},
		{
			"ids, constants and lists have no bands",
			[]string{
				`a {"ID":"a","Size":3,"Log":[1],"Leads":true}`, `b {"ID":"b","Size":3,"Log":[],"Leads":false}`,
				`c {"ID":"c","Size":3,"Log":[2],"Leads":false}`,
			},
			[]string{"a: Leads true", "b: Leads false", "c: Leads false"},
		},
		{
			"the slowest fields are kept",
			[]string{`a {"A":1,"B":1,"C":1,"D":1}`, `a {"A":2,"B":2,"C":2,"D":2}`, `a {"A":3,"B":2,"C":2,"D":2}`},
			[]string{"a: B 1|B 2", "a: C 1|C 2", "a: D 1|D 2"},
		},
		{"a counter is too fine to be seen", counting, []string{"a: Term 0|Term 1"}},
		{
			"unexported fields",
			[]string{"a {role:follower term:1}", "a &{role:leader term:2}"},
			[]string{"a: follower|leader", "a: term 1|term 2"},
		},
		{"a text", []string{"a Node at a [Leader]"}, []string{"a: Node at a [Leader]"}},
		{"no state", []string{"a crash"}, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			var got []string
			for _, b := range bandsOf(exposing(c.states...)) {
				var labels []string
				for _, change := range b.Changes {
					labels = append(labels, change.Label)
				}
				got = append(got, b.Node+": "+strings.Join(labels, "|"))
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("the bands are %q; want %q", got, c.want)
			}
		})
	}
}

func TestEqualValuesHaveOneShade(t *testing.T) {
	bands := bandsOf(exposing("a follower", "b leader", "a leader", "b follower"))
	a, b := bands[0].Changes, bands[1].Changes
	if a[0].Shade != b[1].Shade || a[1].Shade != b[0].Shade || a[0].Shade == a[1].Shade {
		t.Errorf("the changes are %+v and %+v", a, b)
	}
}
