package search

import (
	"fmt"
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
		o.Waived = make(map[uint64][]uint64)
		for _, message := range fail(sites) {
			signature := strings.Fields(message)[0]
			f := failing(signature)
			f.Message, f.Key, f.At = message, results.Digest(signature), time.Hour
			if !isWaived(t, f) {
				o.Failure = f
				break
			}
			o.Waived[f.Key] = append(o.Waived[f.Key], results.Digest(message))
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
	steady := faultless
	steady.Steady = func(uint64) []uint64 { return []uint64{results.Digest("lost bob")} }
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
		{"a bug in the recovery from the known fault", lostAfter("ack"), lostIf("ack", "recovery"), false, "lost"},
		{"a second bug with the same symptom", lostAfter("ack"), lostIf(), true, "lost"},
		{"a bug whose cause is not known", Bug{Failure: failing("lost")}, lostIf(), false, "lost"},
		{"it needs no fault", faultless, lostIf(), true, ""},
		{"the same symptom needs a fault", faultless, lostIf("ack"), false, "lost"},
		{"a later check fails too", faultless, besides([]string{"lost", "late"}), true, "late"},
		{"a later check fails after the known fault", accepted, besides(nil, "lost", "late"), true, "late"},
		{"the known fault loses two values", accepted, besides(nil, "lost bob", "lost alice"), true, ""},
		{"the known bug needs a power failure", powerless, lostIf("ack"), false, "lost"},
		{"it always names one value", steady, besides([]string{"lost bob"}), true, ""},
		{"a fault adds another value", steady, besides([]string{"lost bob"}, "lost alice"), true, "lost alice"},
		{"its values vary by themselves", faultless, besides([]string{"lost bob"}, "lost alice"), true, ""},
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

func TestSteadyMessages(t *testing.T) {
	file := &plan.File{Message: "lost bob"}
	runs := 0
	varying := func() []string {
		runs++
		return []string{"lost bob", fmt.Sprint("lost ", runs)}
	}
	for _, c := range []struct {
		name string
		fail func() []string
		want int
	}{
		{"always the same two", func() []string { return []string{"lost bob", "lost carol"} }, 2},
		{"after another failure", func() []string { return []string{"late", "lost bob"} }, 1},
		{"never that of the file", func() []string { return []string{"lost carol"} }, 0},
		{"they vary", varying, 0},
	} {
		run := worldsThat(func([]string) []string { return c.fail() })
		if got := SteadyMessages(run, file, results.Digest("lost")); len(got) != c.want {
			t.Errorf("%s: %d messages are steady; want %d", c.name, len(got), c.want)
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
