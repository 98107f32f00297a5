package search

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// worldsThat returns worlds whose faults begin a second apart, each at the site that its victim is named after. Fail
// is given those sites, and returns the messages of the failures in their order. A signature is the first word.
func worldsThat(fail func(sites []string) []string) pool.Serial {
	return func(t pool.Task) *pool.Outcome {
		d := &results.Detail{Case: t.Case}
		o := &pool.Outcome{Case: t.Case, Detail: func() *results.Detail { return d }}
		var sites []string
		for i, f := range t.Faults {
			if !slices.Contains(t.Withheld, f.String()) {
				at := time.Duration(i) * time.Second
				sites = append(sites, f.Victims()[0])
				o.Hits = append(o.Hits, faults.Hit{Fault: f, At: at, Place: site(f.Victims()[0])})
				d.Begun, d.Began = append(d.Begun, i), append(d.Began, at)
			}
		}
		o.Waived = make(map[uint64]results.Values)
		for _, message := range fail(sites) {
			signature, named := strings.Fields(message)[0], results.ValuesIn(message)
			f := failing(signature)
			f.Signature = []string{signature}
			f.Message, f.Key, f.At = message, uint64(results.ValuesIn(signature)[0]), time.Hour
			covers := func(w results.Waiver) bool { return w.Covers(f.Key, named, o.Waived[f.Key]) }
			if !slices.ContainsFunc(t.Waived, covers) {
				o.Failure = f
				break
			}
			o.Waived[f.Key] = o.Waived[f.Key].With(named)
		}
		return o
	}
}

func TestSubtract(t *testing.T) {
	at := func(kind, name string) faults.Fault { return faults.Fault{Kind: kind, Groups: [][]string{{name}}} }
	lostIf := func(needed ...string) func([]string) []string {
		return func(sites []string) []string {
			if slices.ContainsFunc(needed, func(name string) bool { return !slices.Contains(sites, name) }) {
				return nil
			}
			return []string{"lost"}
		}
	}
	moved := lostAfter("old line")
	moved.Relocate = func() *plan.Cause { return lostAfter("ack").Cause }
	faultless := Bug{Failure: failing("lost"), NeedsNoFault: true}
	accepted := lostAfter("ack")
	accepted.IsAccepted = true
	powerless := lostAfter("ack")
	powerless.Cause.Kind = "crash"
	// besides returns a program that always has some failures, and more of them after the kill.
	besides := func(always []string, afterKill ...string) func([]string) []string {
		return func(sites []string) []string {
			if slices.Contains(sites, "ack") {
				return slices.Concat(always, afterKill)
			}
			return always
		}
	}
	storm := []faults.Fault{at("kill", "ack"), at("pause", "recovery")}
	saved, ofOtherSeed := lostAfter("commit"), lostAfter("commit")
	saved.Plan = plan.Case{Given: true, Faults: storm}
	ofOtherSeed.Plan = plan.Case{Seed: 7, Given: true, Faults: storm}

	for _, c := range []struct {
		name  string
		known Bug
		fail  func(sites []string) []string
		met   bool
		left  string // the message of the failure that remains
	}{
		{"the known bug", lostAfter("ack"), lostIf("ack"), true, ""},
		{"an edit has moved it", moved, lostIf("ack"), true, ""},
		{"another window", lostAfter("commit"), lostIf("ack"), false, "lost"},
		{"another window, in the world of its own file", saved, lostIf("ack"), true, ""},
		{"another window, with the faults of its own file", ofOtherSeed, lostIf("ack"), false, "lost"},
		{"a bug in the recovery from the known fault", lostAfter("ack"), lostIf("ack", "recovery"), false, "lost"},
		{"a second bug with the same symptom", lostAfter("ack"), lostIf(), true, "lost"},
		{"a bug whose cause is not known", Bug{Failure: failing("lost")}, lostIf(), false, "lost"},
		{"it needs no fault", faultless, lostIf(), true, ""},
		{"the same symptom needs a fault", faultless, lostIf("ack"), false, "lost"},
		{"a later check fails too", faultless, besides([]string{"lost", "late"}), true, "late"},
		{"a later check fails after the known fault", accepted, besides(nil, "lost", "late"), true, "late"},
		{"the known fault loses two values", accepted, besides(nil, "lost bob", "lost alice"), true, ""},
		{"the known bug needs a power failure", powerless, lostIf("ack"), false, "lost"},
	} {
		t.Run(c.name, func(t *testing.T) {
			run, task := worldsThat(c.fail), pool.Task{Case: plan.Case{Given: true, Faults: storm}}
			r := Known{c.known}.Subtract(run, task, run(task))
			left := ""
			if r.Failure != nil {
				left = r.Failure.Message
			}
			if met := r.Met != nil; met != c.met || left != c.left {
				t.Errorf("it has met the bug: %t, and %q is left; want %t and %q", met, left, c.met, c.left)
			}
		})
	}
}

// Without the later fault, the clients would draw other operations, which don't show the known bug.
func TestSeedIsJudgedWithTheOperationsThatItHasDrawn(t *testing.T) {
	storm := []faults.Fault{{Kind: "kill", Groups: [][]string{{"ack"}}}, {Kind: "pause", Groups: [][]string{{"later"}}}}
	run := pool.Serial(func(task pool.Task) *pool.Outcome {
		if !task.Given {
			task.Faults, task.Chosen, task.Ops = storm, true, []plan.Op{{Node: "client1"}}
		}
		return worldsThat(func(sites []string) []string {
			if task.Ops == nil || !slices.Contains(sites, "ack") {
				return nil
			}
			return []string{"lost"}
		})(task)
	})
	if r := (Known{lostAfter("ack")}).Subtract(run, pool.Task{}, run(pool.Task{})); r.Failure != nil {
		t.Errorf("%q is left of a world that has only the known bug", r.Failure.Message)
	}
}

func TestBugWithoutFaultCoversTheValuesOfItsTwins(t *testing.T) {
	lost := func(values ...any) (messages []string) {
		for _, value := range values {
			messages = append(messages, fmt.Sprint("lost ", value))
		}
		return messages
	}
	always := func(messages []string) func(uint64) []string {
		return func(uint64) []string { return messages }
	}
	fromLuck := func(first uint64, before, after []string) func(uint64) []string {
		return func(luck uint64) []string {
			if luck < first {
				return before
			}
			return after
		}
	}
	everyOther := func(failing uint64) func(uint64) []string {
		return func(luck uint64) []string {
			if luck%2 != failing {
				return nil
			}
			return lost("bob")
		}
	}
	varying := func(luck uint64) []string { return lost(luck) }
	kill := faults.Fault{Kind: "kill", Groups: [][]string{{"ack"}}}

	for _, c := range []struct {
		name    string
		twin    func(luck uint64) []string
		killed  []string
		left    string // the message of the failure that remains
		exceeds bool
	}{
		{"the same values", always(lost("bob", "carol")), lost("bob", "carol"), "", false},
		{"fewer values", always(lost("bob", "carol")), lost("carol"), "", false},
		{"the fault adds a value", always(lost("bob")), lost("bob", "alice"), "lost alice", true},
		{"the added value comes first", always(lost("bob")), lost("alice", "bob"), "lost alice", true},
		{"another check fails first", always([]string{"late", "lost bob"}), lost("alice"), "lost alice", true},
		{"another schedule adds it too", fromLuck(9, lost("bob"), lost("alice")), lost("bob", "alice"), "", false},
		{"no schedule adds it", fromLuck(9, lost("bob"), lost("carol")), lost("carol", "alice"), "lost alice", true},
		{"each schedule has other values", varying, lost("alice"), "lost alice", true},
		{"every other schedule passes", everyOther(0), lost("bob", "alice"), "lost alice", true},
		{"the world's own schedule passes", everyOther(1), lost("bob", "alice"), "lost alice", true},
		{"the fault makes a frequent value certain", everyOther(1), lost("bob"), "lost bob", true},
		{"nearly all schedules pass", fromLuck(3, lost("bob"), nil), lost("alice"), "lost alice", true},
		{"the world needs its fault to fail", always(nil), lost("bob"), "lost bob", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			run := pool.Serial(func(t pool.Task) *pool.Outcome {
				return worldsThat(func(sites []string) []string {
					if sites == nil {
						return c.twin(t.Luck)
					}
					return c.killed
				})(t)
			})
			task := pool.Task{Case: plan.Case{Given: true, Faults: []faults.Fault{kill}}}
			bug := Bug{Failure: failing("lost"), NeedsNoFault: true, Twins: new(Twins)}
			r := Known{bug}.Subtract(run, task, run(task))
			left := ""
			if r.Failure != nil {
				left = r.Failure.Message
			}
			if left != c.left || r.Exceeds("") != c.exceeds {
				t.Errorf("%q is left, and exceeds the bug: %t; want %q and %t", left, r.Exceeds(""), c.left, c.exceeds)
			}
		})
	}
}

func TestBugWithRandomValuesCoversNoneThatAFaultAlwaysLoses(t *testing.T) {
	kill := faults.Fault{Kind: "kill", Groups: [][]string{{"ack"}}}
	for _, hasSecondBug := range []bool{false, true} {
		run := pool.Serial(func(t pool.Task) *pool.Outcome {
			return worldsThat(func(sites []string) []string {
				messages := []string{fmt.Sprint("lost ", 2*int(t.Luck)+len(sites))}
				if hasSecondBug && sites != nil {
					messages = append(messages, "lost alice")
				}
				return messages
			})(t)
		})
		task := pool.Task{Case: plan.Case{Given: true, Faults: []faults.Fault{kill}}}
		bug := Bug{Failure: failing("lost"), NeedsNoFault: true, Twins: new(Twins)}
		r := Known{bug}.Subtract(run, task, run(task))
		if fails := r.Failure != nil; fails != hasSecondBug || fails && r.Failure.Message != "lost alice" {
			t.Errorf("if a second bug is %t, what is left is %+v", hasSecondBug, r.Failure)
		}
	}
}

// A kill may turn the clients to a key that they would not have reached without it.
// The known bug loses a value in seven of ten schedules. After a retry, that is so in 91 of 100.
func TestFrequentValueIsBlamedOnlyIfAFaultAlwaysLosesIt(t *testing.T) {
	kill := faults.Fault{Kind: "kill", Groups: [][]string{{"ack"}}}
	blamed := 0
	for seed := range uint64(20) {
		for _, percentAfterKill := range []int{91, 100} {
			run := pool.Serial(func(t pool.Task) *pool.Outcome {
				return worldsThat(func(sites []string) []string {
					percent := 70
					if sites != nil {
						percent = percentAfterKill
					}
					if rand.New(rand.NewPCG(seed, t.Luck<<1|uint64(len(sites)))).IntN(100) < percent {
						return []string{fmt.Sprint("lost ", t.Luck%2), "lost alice"}
					}
					return []string{fmt.Sprint("lost ", t.Luck%2)}
				})(t)
			})
			task := pool.Task{Case: plan.Case{Given: true, Faults: []faults.Fault{kill}}}
			r := Known{{Failure: failing("lost"), NeedsNoFault: true, Twins: new(Twins)}}.Subtract(run, task, run(task))
			if r.Failure != nil && percentAfterKill < 100 {
				t.Errorf("with seed %d, the known bug alone leaves %q", seed, r.Failure.Message)
			}
			if r.Failure != nil {
				blamed++
			}
		}
	}
	if blamed < 12 { // the first twins may name the value too often to go on
		t.Errorf("only %d of 20 worlds with a second bug fail", blamed)
	}
}

func TestTwinsHaveTheOperationsOfTheirWorld(t *testing.T) {
	run := pool.Serial(func(t pool.Task) *pool.Outcome {
		if len(t.Faults) > 0 {
			t.Chosen, t.Ops = true, []plan.Op{{}}
		}
		return worldsThat(func([]string) []string { return []string{fmt.Sprint("lost ", len(t.Ops))} })(t)
	})
	task := pool.Task{Case: plan.Case{Given: true, Faults: []faults.Fault{{Kind: "kill", Groups: [][]string{{"ack"}}}}}}
	bug := Bug{Failure: failing("lost"), NeedsNoFault: true, Twins: new(Twins)}
	if r := (Known{bug}).Subtract(run, task, run(task)); r.Failure != nil {
		t.Errorf("%q is left, although the same operations lose that without a fault", r.Failure.Message)
	}
}

func TestKnownBugCoversNoMoreValuesThanItHad(t *testing.T) {
	faultless := Bug{Failure: failing("lost"), File: "faultless", NeedsNoFault: true, Limit: results.Limit{Count: 2}}
	killed := lostAfter("ack")
	killed.File, killed.Limit.Count = "killed", 3
	kill := faults.Fault{Kind: "kill", Groups: [][]string{{"ack"}}}

	for _, c := range []struct {
		name            string
		usual, withKill string // the lost values
		left            string // the message of the failure that remains
	}{
		{"as many as before", "a b", "a b", ""},
		{"one value twice", "a b a", "a b a", ""},
		{"one more without a fault", "a b c", "a b c", "lost c"},
		{"the kill moves them", "a b", "x y z", ""},
		{"the kill adds too many", "a b", "w x y z", "lost z"},
	} {
		t.Run(c.name, func(t *testing.T) {
			run := worldsThat(func(sites []string) (messages []string) {
				lost := c.usual
				if sites != nil {
					lost = c.withKill
				}
				for value := range strings.FieldsSeq(lost) {
					messages = append(messages, "lost "+value)
				}
				return messages
			})
			known := Known{faultless, killed}
			known[0].IsAccepted, known[0].Twins, known[1].IsAccepted = true, new(Twins), true
			task := pool.Task{Case: plan.Case{Given: true, Faults: []faults.Fault{kill}}}
			r, left := known.Subtract(run, task, run(task)), ""
			if r.Failure != nil {
				left = r.Failure.Message
			}
			if exceeds := r.Exceeds("faultless"); left != c.left || exceeds != (left != "") {
				t.Errorf("%q is left, and exceeds the bug: %t; want %q", left, exceeds, c.left)
			}
		})
	}
}

func TestLossAtAPowerFailureHidesNoneAtEachRestart(t *testing.T) {
	bug := lostAfter("ack")
	bug.IsAccepted, bug.Cause.Kind = true, "crash"
	crash := faults.Fault{Kind: "crash", Groups: [][]string{{"ack"}}}
	task := pool.Task{Case: plan.Case{Given: true, Faults: []faults.Fault{crash}}}
	for _, anyRestart := range []bool{false, true} {
		run := pool.Serial(func(t pool.Task) *pool.Outcome {
			return worldsThat(func(sites []string) []string {
				if sites != nil && (anyRestart || t.Faults[0].Kind == "crash") {
					return []string{"lost"}
				}
				return nil
			})(t)
		})
		r := Known{bug}.Subtract(run, task, run(task))
		if fails := r.Failure != nil; fails != anyRestart || r.Met == nil {
			t.Errorf("if any restart loses data is %t, the world fails: %t, and has met %v", anyRestart, fails, r.Met)
		}
	}
}

func TestKnownFailureHidesNoLaterDeath(t *testing.T) {
	worlds := worldsThat(func(sites []string) []string { return slices.Repeat([]string{"lost"}, len(sites)) })
	run := pool.Serial(func(t pool.Task) *pool.Outcome {
		if t.Waived != nil {
			return pool.Dead(t, "the worker has died")
		}
		return worlds(t)
	})
	bug := lostAfter("ack")
	bug.IsAccepted = true
	task := pool.Task{Case: plan.Case{Given: true, Faults: []faults.Fault{{Kind: "kill", Groups: [][]string{{"ack"}}}}}}
	if r := (Known{bug}).Subtract(run, task, run(task)); !r.Died {
		t.Errorf("what is left is %+v; want the death of the worker", r.Failure)
	}
}
