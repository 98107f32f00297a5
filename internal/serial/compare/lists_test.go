package compare

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

func TestRowsAreToldApartByTheirElements(t *testing.T) {
	const (
		users  = `"users": [{"id": $A, "name": "ann"}, {"id": $B, "name": "bob"}]`
		orders = `{` + users + `, "orders": [{"user": $A, "lines": [%q]}, {"user": $B, "lines": [%q]}]}`
		refund = `{"orders": [{"id": $A, "lines": ["mug"]}, {"id": $B, "lines": ["pot"]}], "refunds": [%s]}`
		carts  = `{"t": [{"id": $A, "items": ["bag"%s]}, {"id": $B, "items": ["hat"%s]}]}`
		twins  = `{"t": [{"id": $A, "items": [%s]}, {"id": $B, "items": [%s]}]}`
		states = `{"t": [{"id": $A, "state": %q, "lines": ["mug"]}, {"id": $B, "state": %q, "lines": ["pot"]}]}`
		mails  = `{"t": [{"n": 1, "to": ["ann"], "files": [%q]}, {"n": 1, "to": ["bob"], "files": [%q]}]}`
		plans  = `{"t": [{"name": "ann", "plans": ["$time(%s)"]}, {"name": "bob", "plans": ["$time(%s)"]}]}`
		cards  = `{"t": [{"id": 1, "cards": [{"token": "$hex1", "main": %d}, {"token": "$hex2", "main": %d}]}]}`
		keys   = `{"t": [{"name": "ann", "keys": ["$hex%d"]}, {"name": "bob", "keys": ["$hex%d"]}]}`
	)
	f := fmt.Sprintf
	noOrder, unpaid := "{"+users+"}", f(states, "new", "new")
	ofA, ofB := f(refund, `{"order": $A}`), f(refund, `{"order": $B}`)
	for name, c := range map[string]struct{ before, wanted, got, want string }{
		"another user":           {noOrder, f(orders, "mug", "pot"), f(orders, "pot", "mug"), "link orders.user"},
		"an earlier order":       {f(refund, ""), ofA, ofB, "link refunds.order"},
		"another new order":      {"{}", ofA, ofB, "link refunds.order"},
		"another cart":           {f(carts, "", ""), f(carts, `, "mug"`, ""), f(carts, "", `, "mug"`), "t.items"},
		"two equal carts":        {f(twins, "", ""), f(twins, "1", "2"), f(twins, "1, 2", ""), "t.items"},
		"another is paid":        {unpaid, f(states, "paid", "new"), f(states, "new", "paid"), "t.id+state"},
		"lists are crossed":      {"{}", f(mails, "a.pdf", "b.pdf"), f(mails, "b.pdf", "a.pdf"), "t.to"},
		"another is longer":      {f(plans, "99h", "99h"), f(plans, "820h", "99h"), f(plans, "99h", "820h"), "t.plans"},
		"times are crossed":      {"{}", f(plans, "8760h", "720h"), f(plans, "720h", "8760h"), "t.plans"},
		"another is replaced":    {f(keys, 1, 2), f(keys, 3, 2), f(keys, 1, 3), "t.keys"},
		"the other of two cards": {f(cards, 0, 0), f(cards, 0, 1), f(cards, 1, 0), "t.cards.main+cards.token"},
		"a time is touched":      {f(plans, "-1h", "-1h"), f(plans, "0s", "-1h"), f(plans, "0s", "0s"), ""},
	} {
		if found := differences(c.before, c.wanted, c.wanted, time.Second); found != "" {
			t.Errorf("%s: the right data has the difference %q", name, found)
		}
		if found := differences(c.before, c.wanted, c.got, time.Second); found != c.want {
			t.Errorf("%s: the difference is %q; want %q", name, found, c.want)
		}
	}
}

func tableOf(rows ...string) string { return `{"t": [` + strings.Join(rows, ", ") + `]}` }

func TestIgnoredRowsTakeTheirElementsAlong(t *testing.T) {
	const paid, sent = `{"state": "paid", "lines": ["mug"]}`, `{"state": "sent", "lines": ["pot"]}`
	const paidPot = `{"state": "paid", "lines": ["pot"]}`
	log := func(entries string) string { return tableOf(`{"id": 1, "log": [` + entries + `]}`) }
	for _, c := range []struct{ entry, before, wanted, got, want string }{
		{"t.state=sent", "{}", tableOf(paid), tableOf(paid, sent), ""},
		{"repeats of t", "{}", tableOf(paid), tableOf(paid, paid), ""},
		{"repeats of t", tableOf(paid), tableOf(paid, sent), tableOf(paid, sent, paid), ""},
		{"repeats of t", "{}", tableOf(paid), tableOf(paid, paidPot), "extra t"},
		{"repeats of t", log(`1`), log(`1, 2`), log(`1, 2, 2`), "extra t.log"},
		{"t.log", log(`1, 2`), log(`3, 1, 2`), log(`3, 3, 2, 1`), ""},
	} {
		run := func(number int, after string) state.Changes {
			tracker := state.NewTracker(tablesIn(number, c.before), beginning(number))
			tracker.Whole = Ignore{c.entry}.Repeats
			return tracker.Changes(tablesIn(number, after), beginning(number).Add(time.Second))
		}
		wanted := run(0, c.wanted)
		m := Learn(Options{Start: start, Ignore: Ignore{c.entry}}, []Group{{
			Runs: []state.Changes{wanted}, Twins: []state.Changes{run(1, c.wanted)},
		}})
		if got := summary(m.Diff(run(2, c.got), wanted)); got != c.want {
			t.Errorf("with %q, %s has the difference %q; want %q", c.entry, c.got, got, c.want)
		}
	}
}

func TestRequestThatHasOnlyAListIsARow(t *testing.T) {
	sent := func(count int) state.Changes {
		table := &state.Table{Name: "POST /events", Sent: true}
		for range count {
			table.Rows = append(table.Rows, state.Row{}.With("", `{"events": ["paid", "sent"]}`))
		}
		return state.NewTracker(nil, start).Changes(state.State{table}, start)
	}
	options := Options{Start: start, Ignore: Ignore{RepeatsOf("POST /events")}}
	m := Learn(options, []Group{{Runs: []state.Changes{sent(1)}}})
	for count, want := range []string{"missing POST /events", "", ""} {
		if got := summary(m.Diff(sent(count), sent(1))); got != want {
			t.Errorf("%d requests have the difference %q; want %q", count, got, want)
		}
	}
}

func TestElementIsRoutineIfItsRowIs(t *testing.T) {
	const tick, work = `{"kind": "digest", "to": ["ops"]}`, `{"kind": "digest", "to": ["value-1", "ops"]}`
	run := func(number int, rows ...string) state.Changes { return inRun(number, tableOf(rows...)) }
	m := Learn(Options{Start: start, Names: []string{"value-1"}}, []Group{
		{Runs: []state.Changes{run(0, tick), run(1, tick, tick)}, Idle: true},
		{Runs: []state.Changes{run(0, tick, work), run(1, tick, tick, work)}},
	})
	for name, c := range map[string]struct {
		got  state.Changes
		want string
	}{
		"a round has an error":      {run(5, work, `{"kind": "digest", "to": ["ops"], "errors": ["reset"]}`), ""},
		"a recipient is lost":       {run(5, tick, `{"kind": "digest", "to": ["value-1"]}`), "missing t.to"},
		"the request's row is lost": {run(5, tick, tick), "missing t"},
	} {
		if got := summary(m.Diff(c.got, run(0, tick, work))); got != c.want {
			t.Errorf("%s: the difference is %q; want %q", name, got, c.want)
		}
	}
}

func TestNumberedRowsOfAnIdleSystemAreRoutine(t *testing.T) {
	const sale = `{"text": "sale", "about": "value-1"}`
	run := func(ticks int, rows ...string) state.Changes {
		for n := range ticks {
			rows = append(rows, fmt.Sprintf(`{"text": "tick", "by": "monitor", "number": %d}`, n))
		}
		return inRun(0, tableOf(rows...))
	}
	m := Learn(Options{Start: start, Names: []string{"value-1"}}, []Group{
		{Runs: []state.Changes{run(3), run(4)}, Idle: true},
		{Runs: []state.Changes{run(3, sale), run(4, sale)}},
	})
	if got := summary(m.Diff(run(2, sale), run(3, sale))); got != "" {
		t.Errorf("a run with fewer rounds has the difference %q", got)
	}
	if got := summary(m.Diff(run(3), run(3, sale))); got != "missing t" {
		t.Errorf("a lost sale has the difference %q", got)
	}
}
