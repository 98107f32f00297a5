package faults

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// withExternal is a cluster that only knows which node is external.
type withExternal struct {
	Cluster
	name string
}

func (c withExternal) IsExternal(name string) bool { return name == c.name }

// Three nodes write at one site, and a storm allows only some faults there.
func TestOnlyAStormsOwnFaultsAreTiedToCalls(t *testing.T) {
	for _, test := range []struct {
		storm Storm
		want  []string
	}{
		{Storm{Nodes: []string{"a"}}, []string{
			"stall a at start of 1st write of a in wal.Append for 1m0s",
			"kill a at end of 1st write of a in wal.Append for 1s",
		}},
		{Storm{Nodes: []string{"b"}, Without: []string{"kill", "pause"}},
			[]string{"crash b at end of 1st write of b in wal.Append for 1s"}},
		{Storm{Nodes: []string{"a"}, Kinds: []string{"pause"}, Duration: time.Second},
			[]string{"pause a at start of 1st write of a in wal.Append for 900ms"}},
		{Storm{Nodes: []string{"a"}, Tolerate: &Limit{Machines: []string{"a"}}}, nil},
		{Storm{Nodes: []string{"a", "b"}, Kinds: []string{"reset-conns"}}, nil},
		{Storm{Nodes: []string{"c"}, Without: []string{"pause"}}, nil},
	} {
		in := &Injector{cluster: withExternal{name: "c"}, feeds: []*feed{{storms: []Storm{test.storm}}}}
		in.Surveyor.in = in
		in.Surveyor.NoteCalls()
		stack := &site.Stack{Funcs: []string{"wal.Append"}}
		for i, node := range []string{"a", "b", "c", "a", "b", "c"} {
			in.Surveyor.calls.add(&reached{Caller: Caller{Node: node}, Call: site.Call{Kind: site.Write}, stack: stack,
				at: time.Duration(i)})
		}
		var got []string
		for _, c := range in.Surveyor.NotedCalls() {
			got = append(got, Texts(c.FaultsAt(c.At[0], nil))...)
			if len(c.At) != 2 {
				t.Errorf("%s has the times %v; want two", c.Name, c.At)
			}
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%+v (-want +got):\n%s", test.storm, diff)
		}
	}
}

// A function reads and then writes through one helper, so a plan has the same name for both requests.
func TestCallsWithOneNameAreCounted(t *testing.T) {
	const ms = time.Millisecond
	all := []Calls{{At: []time.Duration{1110 * ms, 1510 * ms}}, {At: []time.Duration{1112 * ms, 1512 * ms}}}
	if nth, after := all[1].count(1512*ms, all); nth != 2 || after != 1500*ms {
		t.Errorf("the last write is call %d after %v; want the second after 1.5s", nth, after)
	}
}

func TestCheckupIsAtNoCall(t *testing.T) {
	last := &surveyedCall{site: &surveyedSite{swept: true}}
	last.Node, last.Kind = "a", "sync"
	s := &survey{calls: []*surveyedCall{last}}
	for line, want := range map[string]int{"kill a at 1s": 0, "kill a at 1st checkup": -1} {
		f, err := Parse(line)
		if err != nil {
			t.Fatal(err)
		}
		if _, at := s.exposed(&struck{Fault: f, victims: f.Victims(), calls: 1}); at != want {
			t.Errorf("%s is at call %d; want %d", line, at, want)
		}
	}
}
