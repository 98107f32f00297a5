package shrink

import (
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
)

// hitsOf says that each fault of a case began at its time.
func hitsOf(c plan.Case) (hits []faults.Hit) {
	for _, f := range c.Faults {
		hits = append(hits, faults.Hit{Fault: f, Groups: f.Groups, Began: f.When.At, Ended: f.When.At + f.For})
	}
	return hits
}

// lostAt returns a world that fails if it has the operation and the crash of one second.
func lostAt(second int) func(plan.Case) Result {
	return func(c plan.Case) Result {
		asked := slices.ContainsFunc(c.Ops, func(op plan.Op) bool { return op.At == plan.Duration(second)*plan.Duration(time.Second) })
		return Result{Fails: asked && has(c, name(second)), Runs: 1, Work: 1000}
	}
}

func TestGuessing(t *testing.T) {
	for what, test := range map[string]struct {
		chain func(second int) []faults.Mark
		runs  int
	}{
		"a chain": {func(second int) []faults.Mark { return marksOf(second) }, 12},
		"none":    {func(int) []faults.Mark { return nil }, 32},
		// The guesses that follow from it pass, and the search goes on without it.
		"a wrong chain": {func(second int) []faults.Mark { return marksOf(second + 20) }, 60},
	} {
		for second := 3; second < 70; second += 11 {
			start, world := storm(1, 100), lostAt(second)
			s := Search{MaxWork: 100_000, RunWork: 1000, Try: each(world), Confirm: world, Clues: func() Clues {
				return Clues{Hits: hitsOf(start), Calls: new(faults.Hits), Chain: test.chain(second)}
			}}
			best, finished := s.Run(start)
			if !world(best).Fails || len(best.Faults) != 1 || len(best.Ops) != 1 || !finished || s.Runs() > test.runs {
				t.Errorf("%s, second %d: %d faults and %d operations after %d runs", what, second, len(best.Faults), len(best.Ops), s.Runs())
			}
		}
	}
}

// marksOf returns the chain of the operation at a second: its client asks, and a node that is about to crash gets it.
func marksOf(second int) []faults.Mark {
	at := time.Duration(second) * time.Second
	return []faults.Mark{{Node: "client" + string(rune('1'+second%3)), At: at}, {Node: name(second), At: at + 120*time.Millisecond}}
}

// Trial runs can't tell a second bug from the one that was found, which needs two crashes. A full run can.
func TestResultIsConfirmed(t *testing.T) {
	for _, clues := range []bool{true, false} {
		start, trial := storm(1, 8), lostAt(5)
		full := func(c plan.Case) Result {
			r := trial(c)
			r.Fails = r.Fails && has(c, name(2))
			return r
		}
		s := Search{MaxWork: 140_000, RunWork: 1000, Try: each(trial), Confirm: full}
		if clues {
			s.Clues = func() Clues { return Clues{Hits: hitsOf(start), Calls: new(faults.Hits), Chain: marksOf(5)} }
		}
		if best, _ := s.Run(start); !full(best).Fails || len(best.Faults) != 2 {
			t.Errorf("with clues: %t; the result has the faults %v", clues, faults.Texts(best.Faults))
		}
	}
}

// restarts returns a case in which the node n0 crashes once a second.
func restarts(n int) plan.Case {
	c := storm(1, n)
	for i := range c.Faults {
		c.Faults[i].Groups = [][]string{{name(0)}}
	}
	return c
}

func downtime(c plan.Case) (sum time.Duration) {
	for _, f := range c.Faults {
		sum += f.For
	}
	return sum
}

// After many crashes a node ends by itself, and its next start is delayed. No few of those crashes do that.
func TestOutageBecomesAFault(t *testing.T) {
	start, at := restarts(40), 45*time.Second
	world := func(c plan.Case) Result {
		long := slices.ContainsFunc(c.Faults, func(f faults.Fault) bool { return f.When.At <= at && f.For >= 5*time.Second })
		return Result{Fails: long || len(c.Faults) == len(start.Faults), Runs: 1, Work: 1000}
	}
	mark := faults.Mark{Node: name(0), At: at}
	s := Search{MaxWork: 30_000, RunWork: 1000, Try: each(world), Confirm: world, Clues: func() Clues {
		return Clues{Hits: hitsOf(start), Calls: new(faults.Hits), Chain: []faults.Mark{mark}, Outages: []Outage{{mark, 6 * time.Second}}}
	}}
	if best, _ := s.Run(start); !world(best).Fails || len(best.Faults) != 1 {
		t.Errorf("%d faults are left", len(best.Faults))
	}
}

// renames stands for a run in which each fault comes a little after a rare rename of its victim.
type renames struct{ faults.Hits }

func (renames) RarePins(h faults.Hit) []faults.Fault {
	f := h.Fault.Clone()
	f.When = faults.When{Nth: 1, Event: "rename", Of: name(0), Edge: faults.AtStart, Plus: 200 * time.Millisecond}
	return []faults.Fault{f}
}

// A node that was down for half a minute catches up by a rename, which the next crash undoes. Each crash adds to that time.
func TestManyOutagesBecomeOne(t *testing.T) {
	start := restarts(40)
	world := func(c plan.Case) Result {
		struck := slices.ContainsFunc(c.Faults, func(f faults.Fault) bool { return f.When.Event == "rename" || f.When.At > 39*time.Second })
		return Result{Fails: struck && downtime(c) > 31*time.Second, Runs: 1, Work: 1000}
	}
	s := Search{MaxWork: 100_000, RunWork: 1000, Try: each(world), Confirm: world, Clues: func() Clues {
		return Clues{Hits: hitsOf(start), Calls: new(renames)}
	}}
	if best, _ := s.Run(start); !world(best).Fails || len(best.Faults) != 2 {
		t.Errorf("%d faults are left", len(best.Faults))
	}
}

// A node gives up its work only after forty pauses. A kill does the same, but the test's storm may not allow it.
func TestKillStandsInForManyMildFaults(t *testing.T) {
	start := restarts(40)
	for i := range start.Faults {
		start.Faults[i].Kind = "pause"
	}
	world := func(c plan.Case) Result {
		killed := slices.ContainsFunc(c.Faults, func(f faults.Fault) bool { return f.Kind == "kill" })
		return Result{Fails: killed || len(c.Faults) == len(start.Faults), Runs: 1, Work: 1000}
	}
	for ending, want := range map[string]int{"kill": 1, "": len(start.Faults)} {
		hits := hitsOf(start)
		for i := range hits {
			hits[i].Ending = ending
		}
		s := Search{MaxWork: 60_000, RunWork: 1000, Try: each(world), Confirm: world, Clues: func() Clues {
			return Clues{Hits: hits, Calls: new(faults.Hits), Chain: []faults.Mark{{Node: name(0), At: 20 * time.Second}}}
		}}
		if best, _ := s.Run(start); !world(best).Fails || len(best.Faults) != want {
			t.Errorf("with the ending %q, %d faults are left; want %d", ending, len(best.Faults), want)
		}
	}
}

// receives stands for a run in which each fault comes long after the last receive of its victim.
type receives struct{ faults.Hits }

func (receives) Pins(h faults.Hit, _ []faults.Mark) []faults.Fault {
	f := h.Fault.Clone()
	f.When = faults.When{Nth: 1, Event: "receive", Of: h.Groups[0][0], Edge: faults.AtEnd, Plus: 200 * time.Millisecond}
	return []faults.Fault{f}
}

// In the storm, api-2 gets the work and is held up until it crashes. In a quiet world api-1 gets it, and is quick.
func TestCrashComesRightAfterItsCall(t *testing.T) {
	start := restarts(40)
	for i := range start.Faults {
		start.Faults[i].Groups = [][]string{{[]string{"api-2", "api-1"}[i%2]}}
	}
	world := func(c plan.Case) Result {
		struck := func(f faults.Fault) bool { return f.When.Of == "api-1" && f.When.Plus == 0 }
		return Result{Fails: slices.ContainsFunc(c.Faults, struck) || len(c.Faults) == len(start.Faults), Runs: 1, Work: 1000}
	}
	s := Search{MaxWork: 60_000, RunWork: 1000, Try: each(world), Confirm: world, Clues: func() Clues {
		return Clues{Hits: hitsOf(start), Calls: new(receives), Chain: []faults.Mark{{Node: "api-2", At: start.Faults[20].When.At}}}
	}}
	if best, _ := s.Run(start); !world(best).Fails || len(best.Faults) != 1 {
		t.Errorf("%d faults are left", len(best.Faults))
	}
}
