package samebug

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/faults"
)

// place returns a site such as "ack/mail", whose coarse key is "ack". Those of "poll" are concurrent.
func place(name string) faults.Place {
	key, _, _ := strings.Cut(name, "/")
	return faults.Place{ID: name, Path: name, Key: key, Name: name, Concurrent: key == "poll"}
}

func places(names string) (list []faults.Place) {
	for name := range strings.FieldsSeq(names) {
		list = append(list, place(name))
	}
	return list
}

// An edit makes another failure of the usual one.
type edit = func(*plan.File)

// failure returns a letter that a kill loses after its acknowledgement, with some edits.
func failure(edits ...edit) *results.Failure {
	f := &plan.File{
		Site:  plan.Site{Func: "shop.TestShop.func1", File: "shop_test.go", Line: 30},
		Cause: &plan.Cause{Class: "kill", Sites: places("ack/mail open/mail"), Exact: true},
	}
	says("the letter 7 has not been stored")(f)
	for _, change := range edits {
		change(f)
	}
	return results.FailureIn(f)
}

func says(message string) edit {
	return func(f *plan.File) { f.Message, f.Signature = message, Signature(message) }
}

func at(sites string) edit { return func(f *plan.File) { f.Cause.Sites = places(sites) } }

func inexact(f *plan.File) { f.Cause.Exact = false }

func weakened(f *plan.File) {
	f.Cause = &plan.Cause{Class: "stop", Sites: places("open/mail"), Exact: true, Stronger: f.Cause}
}

// released leaves out what release 29d296cd did not store.
func released(f *plan.File) {
	f.Signature = nil
	for i, p := range f.Cause.Sites {
		f.Cause.Sites[i] = faults.Place{Key: p.Key, Name: p.Name}
	}
}

func TestThreeQuestions(t *testing.T) {
	const all, notCovered, onlyRecurs = "reproduces recurs covers", "reproduces recurs", "recurs"
	usual, leftover := failure(), says("a file is left\nsee the audit")
	for _, c := range []struct {
		what string
		a, b *results.Failure
		yes  string
	}{
		{"itself", usual, usual, all},
		{"a world that passes", usual, nil, ""},
		{"another number", usual, failure(says("the letter 1200 has not been stored")), all},
		{"a longer list", failure(says("lost: [7]")), failure(says("lost: [7 12 30]")), all},
		{"another word", usual, failure(says("the payment 7 has not been stored")), notCovered},
		{"another quoted name", failure(says(`"tmp" is wrong`)), failure(says(`"ledger" is wrong`)), notCovered},
		{"another message", usual, failure(says("the books don't balance")), onlyRecurs},
		{"another first line", failure(leftover), failure(says("the money is gone\nsee the audit")), onlyRecurs},
		{"another second line", failure(leftover), failure(says("a file is left\nthe money is gone")), notCovered},
		{"one line more", failure(says("a file is left")), failure(says("a file is left\nso is a lock")), onlyRecurs},
		{"one line less", failure(leftover), failure(says("a file is left")), all},
		{"another property", usual, failure(func(f *plan.File) { f.Property = "paid" }), ""},
		{"a line that has moved", usual, failure(func(f *plan.File) { f.Site.Line++ }), "recurs covers"},
		{"a renamed function", usual, failure(func(f *plan.File) { f.Site.Func = "shop.check" }), onlyRecurs},
		{"stuck work", usual, failure(func(f *plan.File) { f.Stuck = true }), onlyRecurs},

		{"another outer caller", usual, failure(at("ack/pay open/pay")), notCovered},
		{"a part of the window", usual, failure(at("ack/mail")), all},
		{"a poller in the window", usual, failure(at("ack/mail poll open/mail")), all},
		{"only a poller in common", failure(at("ack/mail poll")), failure(at("ack/pay poll")), notCovered},
		{"a window that opens earlier", usual, failure(at("ack/pay ack/mail open/mail")), notCovered},
		{"a window that closes later", usual, failure(at("ack/mail open/mail open/pay")), notCovered},
		{"an inexact window that has grown", failure(inexact), failure(at("ack/pay ack/mail"), inexact), notCovered},
		{"another fault", usual, failure(func(f *plan.File) { f.Cause.Class = "stall" }), notCovered},
		{"the fault as it was found", failure(weakened), usual, all},
		{"a milder fault that does the same harm", usual, failure(weakened), notCovered},
		{"a second fault", usual, failure(func(f *plan.File) { f.Cause.With = []string{"io-error"} }), notCovered},
		{"no fault", usual, failure(func(f *plan.File) { f.Cause = nil }), notCovered},

		{"an old file and its bug", failure(released), usual, all},
		{"an old file and any outer caller", failure(released), failure(at("ack/pay")), all},
		{"an old file and another call", failure(released), failure(at("rename/pay")), notCovered},
		{"an old file and its lines", failure(leftover, released), failure(leftover), all},
		{"an old file and other lines", failure(leftover, released), failure(says("no money\nsee the audit")), notCovered},
	} {
		var yes []string
		for i, answer := range []bool{Reproduces(c.a, c.b), Recurs(c.a, c.b), Covers(c.a, c.b)} {
			if answer {
				yes = append(yes, strings.Fields(all)[i])
			}
		}
		if got := strings.Join(yes, " "); got != c.yes {
			t.Errorf("%s: the answer is yes for %q; want %q", c.what, got, c.yes)
		}
	}
}

func TestFatesTellBugsApart(t *testing.T) {
	dropped := results.Fate{Finding: "lost", Holder: "billing", Acknowledged: true, Reached: []string{"web", "billing"}}
	for what, c := range map[string]struct {
		small results.Fate
		same  bool
	}{
		"the same loss":        {dropped, true},
		"no value":             {results.Fate{}, true},
		"it comes as far":      {results.Fate{Reached: dropped.Reached}, true},
		"it stops earlier":     {results.Fate{Reached: []string{"web"}}, false},
		"another holder":       {results.Fate{Finding: "lost", Holder: "web", Acknowledged: true}, false},
		"no acknowledgement":   {results.Fate{Finding: "lost", Holder: "billing"}, false},
		"the holder is stuck":  {results.Fate{Waits: map[string][]string{"billing": {"bill.go:9"}}}, false},
		"a bystander is stuck": {results.Fate{Waits: map[string][]string{"web": {"web.go:9"}}}, true},
	} {
		a, b := failure(), failure()
		a.Fate, b.Fate = &dropped, &c.small
		if Reproduces(a, b) != c.same {
			t.Errorf("%s: it reproduces the failure: %v; want %v", what, !c.same, c.same)
		}
	}
}

func TestGroups(t *testing.T) {
	panics, pay := func(f *plan.File) { f.Ended = plan.ByPanic }, at("rename/pay")
	for what, c := range map[string]struct {
		all  []*results.Failure
		want [][]int
	}{
		"two windows":              {[]*results.Failure{failure(), failure(pay)}, [][]int{{0}, {1}}},
		"two checks of one window": {[]*results.Failure{failure(), failure(says("the queue is empty"))}, [][]int{{0, 1}}},
		"two inexact windows": {[]*results.Failure{failure(inexact), failure(at("ack/pay poll"), inexact)},
			[][]int{{0}, {1}}},
		"one panic": {[]*results.Failure{failure(panics), failure(panics, pay)}, [][]int{{0, 1}}},
		"a vague one between": {[]*results.Failure{failure(at("read"), inexact), failure(), failure(pay)},
			[][]int{{0, 1}, {2}}},
		"an old one between": {[]*results.Failure{failure(released), failure(), failure(at("ack/pay"))},
			[][]int{{0, 1}, {2}}},
		"two of an old bucket": {[]*results.Failure{failure(released), failure(pay, released)}, [][]int{{0, 1}}},
	} {
		if diff := cmp.Diff(c.want, Group(c.all)); diff != "" {
			t.Errorf("%s: (-want +got)\n%s", what, diff)
		}
	}
}

func TestWindowHasToBeOpen(t *testing.T) {
	cause := failure(at("ack/mail poll open/mail")).Cause
	for calls, want := range map[string]bool{ // the latest first
		"ack/mail open/pay":       true,
		"open/mail poll ack/mail": true,
		"poll ack/pay ack/mail":   false,
		"poll":                    false,
		"ack/pay":                 false,
	} {
		sites := places(calls)
		if InWindow(cause, faults.Hit{Fault: faults.Fault{Kind: "kill"}, Place: sites[0], Before: sites[1:]}) != want {
			t.Errorf("after %q the window is open: %v; want %v", calls, !want, want)
		}
	}
}

func TestCauseFollowsAnEditOnlyIfItsPlanFailsAsBefore(t *testing.T) {
	hits := func(names string) (list []faults.Hit) {
		for _, p := range places(names) {
			list = append(list, faults.Hit{Fault: faults.Fault{Kind: p.Name}, Place: p})
		}
		return list
	}
	around := &faults.Window{Earlier: hits("open/pay ack/pay"), Later: hits("poll poll ack/moved open/moved")}
	moved := Moved(failure(), around, func(f faults.Fault) *results.Failure {
		if strings.HasSuffix(f.Kind, "/pay") {
			return nil
		}
		return failure()
	})
	if diff := cmp.Diff(failure(at("ack/moved open/moved")).Cause, moved); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	for _, replayed := range []*results.Failure{nil, failure(says("the letter 8 has not been stored"))} {
		if moved := Moved(failure(), around, func(faults.Fault) *results.Failure { return replayed }); moved != nil {
			t.Errorf("after the replay %+v the cause is %v; want none", replayed, moved)
		}
	}
}

func TestStuckWorkExplainsNoDuplicate(t *testing.T) {
	for wrong, want := range map[string]bool{"": true, "lost": true, "doubled": false} {
		if NameCovers(StuckWork, &results.Failure{Stuck: true, Wrong: wrong}) != want {
			t.Errorf("stuck work covers %q: %v; want %v", wrong, !want, want)
		}
	}
}

// Signatures are stored, so these results must never change.
var signatures = map[string]string{
	"orders [order-7, order-12] are missing on b":       "orders order-# are missing on #",
	"payment7 took 1m2.5s, and left -40":                "payment# took # and left #",
	"dial tcp 10.0.0.2:5432: refused after 3µs":         "dial tcp #: refused after #",
	"no row 0b5e2f6a-abcd-4def-beef-0123456789ab, ab12": "no row #",
	"since 2026-01-02T03:04:05Z":                        "since #",
	"job 1 is late\n\n  job 2 is late\nnone is paid":    "job # is late|none is paid",
	"注文12が見つかりません":                                      "注文#が見つかりません",
}

func TestSignatures(t *testing.T) {
	for message, want := range signatures {
		if got := strings.Join(Signature(message), "|"); got != want {
			t.Errorf("the signature of %q is %q; want %q", message, got, want)
		}
	}
}

func FuzzSignature(f *testing.F) {
	for message := range signatures {
		f.Add(message)
	}
	f.Fuzz(func(t *testing.T, message string) {
		lines := Signature(message)
		if strings.ContainsAny(strings.Join(lines, ""), "0123456789\n") {
			t.Errorf("the signature %q has a number or a line break", lines)
		}
		if twice := Signature(message + "\n" + message); !slices.Equal(lines, twice) {
			t.Errorf("the signature is %q, but %q if the message is repeated", lines, twice)
		}
	})
}

func TestSharesDetail(t *testing.T) {
	const letter = "the audit fails:\nletter-2 is not done"
	for other, want := range map[string]bool{
		"the audit fails:\nletter-7 is not done":                        true,
		"the audit fails:\npayment-4 is not done\nletter-2 is not done": true,
		"the audit fails:\npayment-4 is not done":                       false,
		"the audit fails:": true,
	} {
		if got := SharesDetail(&results.Failure{Message: letter}, &results.Failure{Message: other}); got != want {
			t.Errorf("%q: got %t", other, got)
		}
	}
}

func TestOneCheckMayHaveSeveralSymptoms(t *testing.T) {
	failure := func(line int, check, property string) *results.Failure {
		site := plan.Site{Func: "TestRegister", Line: line}
		return &results.Failure{Property: property, Site: site, Signature: []string{check, property}}
	}
	known := failure(7, "the history is illegal", "lost write")
	for _, c := range []struct {
		other *results.Failure
		want  bool
	}{
		{failure(7, "the history is illegal", "stale read"), true},
		{failure(9, "the history is illegal", "stale read"), false},
		{failure(7, "the servers don't recover", "no recovery"), false},
	} {
		if got := FailSameCheck(known, c.other); got != c.want {
			t.Errorf("FailSameCheck is %t for %+v; want %t", got, c.other, c.want)
		}
	}
}
