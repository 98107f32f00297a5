package shrink

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

func parsed(t *testing.T, lines ...string) []faults.Fault {
	t.Helper()
	list, err := faults.ParseAll(lines)
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// requests returns the requests that a function sends to the node db, during a storm that allows all faults.
func requests(t *testing.T, node, function string, at ...time.Duration) faults.Calls {
	name := faults.When{Nth: 1, Event: "request", Of: node, In: [3]string{function}}
	return faults.Calls{Name: name, Peer: "db", At: at, Faults: parsed(t,
		fmt.Sprintf("stall %s at start of %v for 1m", node, name),
		fmt.Sprintf("reset-conns %s db at end of %v", node, name),
		fmt.Sprintf("kill %s at end of %v for 1s", node, name))}
}

// aroundSave returns a run in which the node a calls save after 20 seconds, and many other functions later on.
func aroundSave(t *testing.T) Clues {
	clues := noClues
	for i := range 50 {
		clues.Calls = append(clues.Calls, requests(t, "a", fmt.Sprint("poll", i), time.Minute))
	}
	clues.Calls = append(clues.Calls, requests(t, "a", "save", time.Second, 20*time.Second))
	return clues
}

func atSave(c plan.Case, kind string) bool {
	return slices.ContainsFunc(c.Faults, func(f faults.Fault) bool { return f.Kind == kind && f.When.In[0] == "save" })
}

func TestTouchedNodesAreCounted(t *testing.T) {
	for lines, want := range map[string]int{
		"partition a b | c d at 1s":               4,
		"kill a at 1s;cut a -> b at 2s":           2,
		"kill a at 1s;disk-model a b c fs=strict": 1,
		"isolate a at 1s":                         AllNodes,
		"clog a at 1s":                            AllNodes,
		"crash * at 1s":                           AllNodes,
	} {
		if got := Touched(parsed(t, strings.Split(lines, ";")...)); got != want {
			t.Errorf("%s touches %d nodes; want %d", lines, got, want)
		}
	}
}

func TestWideFaultIsNarrowed(t *testing.T) {
	const partition = "partition a b | c db at 20s for 3s"
	for what, test := range map[string]struct {
		wide, narrow                  string
		keepCause, otherBug, replaced bool
	}{
		"by a stall":                 {wide: partition, narrow: "stall", replaced: true},
		"by a reset":                 {wide: "isolate db at 20s for 3s", narrow: "reset-conns", replaced: true},
		"by a kill":                  {wide: "crash * at 20s for 3s", narrow: "kill", replaced: true},
		"no process had ended":       {wide: partition, narrow: "kill"},
		"it is narrow already":       {wide: "cut a -> db at 20s for 3s", narrow: "stall"},
		"the cause has to stay":      {wide: partition, narrow: "stall", keepCause: true},
		"a full run has another bug": {wide: partition, narrow: "stall", otherBug: true},
	} {
		clues := aroundSave(t)
		asFound := func(c plan.Case) bool { return slices.Contains(faults.Texts(c.Faults), test.wide) }
		s := searchOf(func(c plan.Case) bool { return asFound(c) || atSave(c, test.narrow) }, Cost{Runs: 60}, clues)
		s.KeepCause = test.keepCause
		if test.otherBug {
			s.Confirm = searchOf(asFound, Cost{}, clues).Confirm
		}
		best, _ := s.Run(plan.Case{Given: true, Faults: parsed(t, test.wide)}, failed(clues))
		if len(best.Faults) != 1 || asFound(best) == test.replaced || (s.Wide() != nil) != test.replaced {
			t.Errorf("%s: %q is left of %v", what, faults.Texts(best.Faults), s.Wide())
		}
	}
}

func TestOnlyTheWideFaultIsReplaced(t *testing.T) {
	clues, start := aroundSave(t), plan.Case{Faults: parsed(t, "kill b at 5s for 1s", "isolate db at 20s for 3s")}
	s := searchOf(func(c plan.Case) bool {
		return has(c, "b") && (Touched(c.Faults) == AllNodes || atSave(c, "stall"))
	}, Cost{}, clues)
	if best, _ := s.Run(start, failed(clues)); len(best.Faults) != 2 || !Small(best) {
		t.Errorf("%q are left; want a fault of b, and a stall", faults.Texts(best.Faults))
	}
}

// A race needs two operations with a stall, and some more without one.
func TestStallReplacesOnlyManyOperations(t *testing.T) {
	for _, test := range []struct{ needed, faults, ops int }{{100, 1, 2}, {enoughOps, 0, enoughOps}} {
		clues := aroundSave(t)
		clues.Marks = []Mark{{20 * time.Second, "a"}}
		s := searchOf(func(c plan.Case) bool {
			return len(c.Ops) >= test.needed || len(c.Ops) >= 2 && atSave(c, "stall")
		}, Cost{Runs: 200}, clues)
		if best, _ := s.Run(storm(1, 0), failed(clues)); len(best.Faults) != test.faults || len(best.Ops) != test.ops {
			t.Errorf("%+v: %q and %d operations are left", test, faults.Texts(best.Faults), len(best.Ops))
		}
	}
}
