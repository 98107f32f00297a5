package search

import (
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// worldsThat returns worlds whose faults begin a second apart, each at the site that its victim is named after. Fail
// is given those sites, and returns the signatures of the failures in their order.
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
		for _, signature := range fail(sites) {
			if key := uint64(len(signature)); o.Failure == nil && !slices.Contains(t.Waived, key) {
				o.Failure = failing(signature)
				o.Failure.Key, o.Failure.At = key, time.Hour
			}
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
	storm := []faults.Fault{at("kill", "ack"), at("pause", "recovery")}

	for _, c := range []struct {
		name  string
		known Bug
		fail  func(sites []string) []string
		met   bool
		left  string // the signature of the failure that remains
	}{
		{"the known bug", lostAfter("ack"), lostIf("ack"), true, ""},
		{"an edit has moved it", moved, lostIf("ack"), true, ""},
		{"another window", lostAfter("commit"), lostIf("ack"), false, "lost"},
		{"a bug in the recovery from the known fault", lostAfter("ack"), lostIf("ack", "recovery"), false, "lost"},
		{"a second bug with the same symptom", lostAfter("ack"), lostIf(), true, "lost"},
		{"a bug whose cause is not known", Bug{Failure: failing("lost")}, lostIf(), false, "lost"},
		{"it needs no fault", faultless, lostIf(), true, ""},
		{"the same symptom needs a fault", faultless, lostIf("ack"), false, "lost"},
		{"a later check fails too", faultless, func([]string) []string { return []string{"lost", "late by far"} }, true,
			"late by far"},
	} {
		t.Run(c.name, func(t *testing.T) {
			run, task := worldsThat(c.fail), pool.Task{Case: plan.Case{Given: true, Faults: storm}}
			r := Known{c.known}.Subtract(run, task, run(task))
			left := ""
			if r.Failure != nil {
				left = r.Failure.Signature[0]
			}
			if met := r.Met != nil; met != c.met || left != c.left {
				t.Errorf("it has met the bug: %t, and %q is left; want %t and %q", met, left, c.met, c.left)
			}
		})
	}
}
