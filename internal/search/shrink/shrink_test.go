package shrink

import (
	"fmt"
	"hash/fnv"
	"iter"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// storm returns a case with n faults, on a node each.
func storm(seed uint64, n int) plan.Case {
	c := plan.Case{Seed: seed, Given: true, Chosen: true}
	for i := range n {
		c.Faults = append(c.Faults, faults.Fault{Kind: "crash", Groups: [][]string{{name(i)}},
			When: faults.When{At: time.Duration(i)*time.Second + 123456*time.Microsecond}, For: 777 * time.Millisecond})
	}
	for i := range 100 {
		c.Ops = append(c.Ops, plan.Op{Node: fmt.Sprint("client", i%3+1), N: i / 3, At: plan.Duration(i) * plan.Duration(time.Second)})
	}
	c.SortOps()
	return c
}

func name(i int) string { return fmt.Sprint("n", i) }

func has(c plan.Case, node string) bool {
	return slices.ContainsFunc(c.Faults, func(f faults.Fault) bool { return slices.Contains(f.Victims(), node) })
}

// dice returns a number from 0 to 99 that follows from a case, as whether it still fails does where
// everything moves the schedule.
func dice(c plan.Case) int {
	h := fnv.New64a()
	h.Write([]byte(keyOf(c)))
	return int(h.Sum64() >> 20 % 100)
}

// world returns a world of which two faults and an operation are to blame. A case that has them fails with a chance, in
// percent.
func world(seed uint64, chance int) func(plan.Case) bool {
	a, b := name(int(seed*7%40)), name(int(seed*11+5)%40)
	if a == b {
		b = name(int(seed*11+6) % 40)
	}
	return func(c plan.Case) bool {
		needed := has(c, a) && has(c, b) && slices.ContainsFunc(c.Ops, func(op plan.Op) bool { return op.Node == "client2" && op.N > 10 })
		return needed && dice(c) < chance
	}
}

// seeds returns how many searches a test makes: so many, or a fifth of them in the quick tier.
func seeds(n int) int {
	if testing.Short() {
		return n / 5
	}
	return n
}

func minimum(t *testing.T, chance, runs int) (reached int) {
	t.Helper()
	for seed := range uint64(seeds(20)) {
		s := searchOf(world(seed, chance), Cost{Runs: runs}, noClues)
		best, _ := s.Run(storm(seed, 40), failed(noClues))
		if len(best.Faults) == 2 && len(best.Ops) == 1 {
			reached++
		} else {
			t.Logf("chance %d %%, seed %d: %d faults and %d operations after %d runs", chance, seed, len(best.Faults), len(best.Ops), s.Used().Runs)
		}
	}
	return reached
}

func TestKnownMinimumIsReached(t *testing.T) {
	for _, test := range []struct{ chance, runs, misses int }{
		{100, 300, 0}, {90, 300, 1}, {60, 500, 1},
	} {
		test.chance = max(test.chance, 1)
		if got := minimum(t, test.chance, test.runs); got < seeds(20)-test.misses {
			t.Errorf("where a case that could fail does in %d %%: the minimum is reached in %d of %d seeds within %d runs; want %d",
				test.chance, got, seeds(20), test.runs, seeds(20)-test.misses)
		}
	}
}

// Where each fault moves all that follows, a case that could fail rarely does, whatever is taken away. A few faults are found
// all the same.
func TestFewFaultsAreFoundWhereNoneCanBeTakenAway(t *testing.T) {
	if testing.Short() {
		t.Skip("long: each search takes 2,000 runs")
	}
	for seed := range uint64(seeds(20)) {
		start := storm(seed, 40)
		s := searchOf(func(c plan.Case) bool { return len(c.Faults) > 0 && dice(c) < 2 }, Cost{Runs: 2000}, noClues)
		if best, _ := s.Run(start, failed(noClues)); len(best.Faults) > 3 {
			t.Errorf("seed %d: %d faults after %d runs", seed, len(best.Faults), s.Used().Runs)
		}
	}
}

// What was run ahead of a case that fails is neither counted nor used: all cases may be run before
// the first result is looked at.
func TestResultDoesNotDependOnWhatRunsAhead(t *testing.T) {
	for seed := range uint64(seeds(5)) {
		s, ahead := searchOf(world(seed, 70), Cost{Runs: 400}, noClues), searchOf(world(seed, 70), Cost{Runs: 400}, noClues)
		want, _ := s.Run(storm(seed, 40), failed(noClues))
		ahead.Try = func(cases []plan.Case) iter.Seq[Result] { return slices.Values(slices.Collect(s.Try(cases))) }
		if got, _ := ahead.Run(storm(seed, 40), failed(noClues)); !reflect.DeepEqual(got, want) || ahead.Used() != s.Used() {
			t.Fatalf("seed %d: with all run ahead %+v leads to %d faults; one at a time %+v to %d",
				seed, ahead.Used(), len(got.Faults), s.Used(), len(want.Faults))
		}
	}
}

// Only the run that confirms the result may go beyond the budget.
func TestBudgetIsKept(t *testing.T) {
	for _, budget := range []Cost{{Runs: 20}, {Work: 20}} {
		s := searchOf(world(1, 100), budget, noClues)
		if _, finished := s.Run(storm(1, 40), failed(noClues)); finished || s.Used().Runs > 21 {
			t.Errorf("with %+v: finished is %v after %d runs", budget, finished, s.Used().Runs)
		}
	}
}

// shrunk runs a search on one fault.
func shrunk(t *testing.T, text string, fails func(faults.Fault) bool) string {
	t.Helper()
	f, err := faults.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	s := searchOf(func(c plan.Case) bool { return len(c.Faults) == 1 && fails(c.Faults[0]) }, Cost{}, noClues)
	best, finished := s.Run(plan.Case{Given: true, Faults: []faults.Fault{f}}, failed(noClues))
	if !finished {
		t.Error("a search without a budget is not finished")
	}
	return best.Faults[0].String()
}

func TestFaultsAreMadeSimpler(t *testing.T) {
	for _, test := range []struct {
		text  string
		fails func(faults.Fault) bool
		want  string
	}{
		{"crash a b c at 3.217s for 1.777s", func(f faults.Fault) bool { return slices.Contains(f.Victims(), "b") }, "stop b at 3s for 1ms"},
		{"wipe a at 3.217s for 1.777s", func(f faults.Fault) bool { return f.Kind == "crash" }, "crash a at 3s for 1ms"},
		{"crash a at 3.217s for 1.777s", func(f faults.Fault) bool {
			end, _ := f.End()
			return f.When.At > 3150*time.Millisecond && end > 4*time.Second
		}, "stop a at 3.2s for 1s"},
		{"partition a b | c | d at 1s for 1s", func(f faults.Fault) bool {
			return len(f.Groups) > 1 && slices.Contains(f.Victims(), "d") && slices.Contains(f.Victims(), "a")
		}, "partition a | d at 1s for 1ms"},
		{"loss a b 40% run=3 at 1s", func(f faults.Fault) bool { return f.Amount >= 1000 }, "loss b 10% at 1s"},
		{"drift a +400ppm at 1s", func(f faults.Fault) bool { return f.Amount > 90 }, "drift a +100ppm at 1s"},
		{"crash a at 5th sync of a after 3.217s for 20ms", func(f faults.Fault) bool { return f.When.Nth > 0 }, "stop a at 1st sync of a after 3s for 1ms"},
		{"disk-model a b fs=strict drive=volatile-cache sync=40ms io=2ms", func(f faults.Fault) bool { return slices.Contains(f.Victims(), "b") && f.Param("fs") != "" },
			"disk-model b fs=ext4-ordered"},
		{"disk-model a fs=strict drive=protected-cache sync=40ms io=2ms", func(f faults.Fault) bool {
			d, _ := time.ParseDuration(f.Param("sync"))
			return d >= 3*time.Millisecond && f.Param("fs") != "ext4-ordered" && f.Param("fs") != "xfs" && f.Param("fs") != ""
		}, "disk-model a fs=ext4-writeback sync=5ms"},
		{"slow a 40x at 1s for 1s", func(f faults.Fault) bool { return true }, "slow a 2x at 1s for 1ms"},
	} {
		if got := shrunk(t, test.text, test.fails); got != test.want {
			t.Errorf("%s is shrunk to %s; want %s", test.text, got, test.want)
		}
	}
}

// each returns what runs cases one after the other.
func each(run func(plan.Case) Result) func([]plan.Case) iter.Seq[Result] {
	return func(cases []plan.Case) iter.Seq[Result] {
		return func(yield func(Result) bool) {
			for _, c := range cases {
				if !yield(run(c)) {
					return
				}
			}
		}
	}
}

// searchOf returns a search whose trials are as good as its full runs.
func searchOf(run func(plan.Case) bool, budget Cost, clues Clues) *Search {
	result := func(c plan.Case) Result {
		c.Until = 0
		return Result{Fails: run(c), At: end, Work: 1, Clues: clues}
	}
	return &Search{Try: each(result), Confirm: result, Budget: budget}
}

// end is when all worlds of these tests fail. Such a failure says nothing about its cause.
const end = 200 * time.Second

var noClues = Clues{Marks: []Mark{{At: end}}}

func failed(clues Clues) Result { return Result{Fails: true, At: end, Clues: clues} }

// A pass that gains nothing must leave some of the budget to the others.
func TestStuckPassHandsOver(t *testing.T) {
	start := storm(1, 40)
	s := searchOf(func(c plan.Case) bool { return len(c.Faults) == 40 && len(c.Ops) > 0 }, Cost{Runs: 80}, noClues)
	if best, finished := s.Run(start, failed(noClues)); len(best.Ops) != 1 || finished {
		t.Errorf("%d operations are left; finished: %t", len(best.Ops), finished)
	}
}

// Trials can't tell a second bug from the one that was found, which needs two crashes. A full run can.
func TestResultIsConfirmed(t *testing.T) {
	for second := range 8 {
		s := searchOf(func(c plan.Case) bool { return has(c, "n8") }, Cost{Runs: 200}, noClues)
		s.Confirm = func(c plan.Case) Result {
			r := failed(noClues)
			r.Fails = has(c, "n8") && has(c, name(second))
			return r
		}
		if best, _ := s.Run(storm(1, 10), failed(noClues)); !s.Confirm(best).Fails || len(best.Faults) != 2 {
			t.Errorf("with the crash of %s, the result has the faults %q", name(second), faults.Texts(best.Faults))
		}
	}
}

// Several faults that do together what one longer could are replaced by it.
func TestFaultsAreMerged(t *testing.T) {
	s := searchOf(func(c plan.Case) bool {
		var total time.Duration
		for _, f := range c.Faults {
			total += f.For
		}
		return total >= 2*time.Second
	}, Cost{}, noClues)
	if best, _ := s.Run(storm(1, 3), failed(noClues)); len(best.Faults) != 1 {
		t.Errorf("%d faults are left; want 1", len(best.Faults))
	}
}

// The failure needs two nodes to have crashed, and one of them to be unreachable at the end. A cut does that at first.
func TestFaultThatOnlyDelaysIsLeftOut(t *testing.T) {
	start := plan.Case{Given: true}
	for _, line := range []string{"crash a at 1s for 1s", "crash b at 10s for 1s", "isolate b at 11s for 189s"} {
		f, err := faults.Parse(line)
		if err != nil {
			t.Fatal(err)
		}
		start.Faults = append(start.Faults, f)
	}
	s := searchOf(func(c plan.Case) bool {
		var crashes int
		var away bool
		for _, f := range c.Faults {
			if f.Kind == "crash" {
				crashes++
			}
			away = away || f.Victims()[0] == "b" && f.When.At+f.For >= end
		}
		return crashes == 2 && away
	}, Cost{}, noClues)
	if best, _ := s.Run(start, failed(noClues)); len(best.Faults) != 2 {
		t.Errorf("%q are left; want the two crashes", faults.Texts(best.Faults))
	}
}
