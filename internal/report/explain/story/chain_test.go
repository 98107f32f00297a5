package story

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// restarts returns a run in which some of three nodes are killed, a second apart. Each logs some lines as it returns.
func restarts(lines map[string][]string, nodes ...string) *script {
	s := newScript()
	for _, node := range nodes {
		s.at = time.Duration(1+strings.Index("abc", node)) * time.Second
		s.fault("kill "+node, node+" is killed")
		for _, line := range lines[node] {
			s.at += 10 * time.Millisecond
			s.Add(trace.LogLine, node, line)
		}
	}
	s.at = 5 * time.Second
	return s
}

func TestEachFaultOfAChainShowsWhatItHasChanged(t *testing.T) {
	routine := []string{"opening the files", "reading the log", "dialling the peers", "waiting for clients"}
	usual := map[string][]string{"a": routine, "b": {"starting anew"}, "c": {"serving old data"}}
	lines := map[string][]string{"a": append(routine, "dropping the tail"), "b": usual["b"], "c": usual["c"]}
	known := restarts(lines, "a", "b").twin()
	known.Chain = []*trace.Run{restarts(lines, "b", "c").twin().Passing, restarts(lines, "a", "c").twin().Passing}
	failing := func() *trace.Run { return restarts(lines, "a", "b", "c").fail("a value is lost") }
	if text := Of(failing(), known).Timeline(); strings.Contains(text, "dropping the tail") {
		t.Fatalf("the first fault has room for all of its lines, so this test shows nothing:\n%s", text)
	}

	known.Controls = []*trace.Run{restarts(usual, "a", "b", "c").twin().Passing}
	text := strings.Join(strings.Fields(Of(failing(), known).Timeline()), " ")
	for i, line := range []string{"a logs: dropping the tail", "b logs: starting anew", "c logs: serving old data"} {
		fault := fmt.Sprintf("fault %d %c is killed", i+1, line[0])
		if step := fmt.Sprint("1 vs 0 without fault ", i+1, " ", line); !strings.Contains(text, step) {
			t.Errorf("the timeline lacks %q: %s", step, text)
		} else if !strings.Contains(text, fault) {
			t.Errorf("the timeline lacks %q: %s", fault, text)
		}
	}
}

func TestFaultWithoutAPassingTwinGetsNoNumber(t *testing.T) {
	known := restarts(nil, "a", "b").twin()
	known.Chain = []*trace.Run{restarts(nil, "b", "c").twin().Passing}
	want(t, Of(restarts(nil, "a", "b", "c").fail("a value is lost"), known),
		"The same run passes if any one of the numbered faults is left out.",
		"1.000s fault 1 a is killed, until 1.001s",
		"2.000s fault b is killed, until 2.001s",
		"3.000s fault 2 c is killed, until 3.001s",
		"5.000s ✗ the test fails",
	)
}
