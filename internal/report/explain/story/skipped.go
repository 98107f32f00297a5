package story

// This file finds the one item of many that the failing run has left out. A restart shifts the
// times of all later work, so the actions of the two runs are paired by their data instead.

import (
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
)

// dataOf returns what tells an action from the others of its class.
func dataOf(a *action.Action) string {
	if a.Kind == action.Log { // its fields have the time
		return a.Text
	}
	return fmt.Sprint(a.File, a.Text, a.Fields)
}

// skipped returns the first action of the twin whose data the failing run lacks. It returns nil if
// that run has other data instead, or may only be late.
func (t *builder) skipped(d *difference) *action.Action {
	isWork := slices.Contains(ofFiles, d.kind) || d.kind == action.Log ||
		d.kind == action.Message && !d.first.OnlyReads() && d.outcome != noAnswer
	if !isWork || d.total == 0 || d.total >= d.counts[1] || d.from == action.Tester {
		return nil
	}
	unpaired := make(map[string]int)
	for _, a := range t.Actions { // whatever their outcomes are
		if a.Kind == d.kind && a.Place == d.place && a.Verb == d.first.Verb && action.Service(a.From) == d.from &&
			action.Service(a.To) == d.to {
			unpaired[dataOf(a)]++
		}
	}
	var first *action.Action
	wentOn, inTwin := false, make(map[string]bool)
	for _, a := range d.all[1] {
		data := dataOf(a)
		inTwin[data] = true
		if unpaired[data] > 0 {
			unpaired[data]--
			wentOn = first != nil
		} else if first == nil {
			first = a
		}
	}
	hasOtherData := slices.ContainsFunc(d.all[0], func(a *action.Action) bool { return !inTwin[dataOf(a)] })
	if hasOtherData || !wentOn && !(hasCeased(d.all[0], t.last) && hasCeased(d.all[1], t.end)) {
		return nil
	}
	return first
}

// hasCeased reports whether the pause after the last action is much longer than any before.
func hasCeased(all []*action.Action, end time.Duration) bool {
	longest := slow
	for i := 1; i < len(all); i++ {
		longest = max(longest, all[i].At-all[i-1].At)
	}
	return end-all[len(all)-1].At > 2*longest
}
