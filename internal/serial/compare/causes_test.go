package compare

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// fromTexts returns the model of an original, its twin and a variation, and how a further run
// differs from the original.
func fromTexts(original, twin, variation, got string) (*Model, string) {
	want := inRun(0, original)
	m := Learn(Options{Start: start}, []Group{{
		Runs: []state.Changes{want, inRun(2, variation)}, Twins: []state.Changes{inRun(1, twin)},
	}})
	return m, summary(m.Diff(inRun(3, got), want))
}

func TestOnlyTwinsMakeIDs(t *testing.T) {
	for _, row := range []struct {
		name, format string
		// values has one for the original, its twin, a variation and a further run.
		values        [4]string
		places, wants string
	}{
		{"an id of letters", `{"t": [{"v": %q}]}`,
			[4]string{"abcdefghijklmn", "bcdefghijklmno", "cdefghijklmnop", "defghijklmnopq"}, "", ""},
		{"an error in the place of an id", `{"t": [{"v": %q}]}`,
			[4]string{"abcdefghijklmn", "bcdefghijklmno", "cdefghijklmnop", "error"}, "", "t.v"},
		{"short ids of one length", `{"t": [{"v": %q}]}`, [4]string{"abcd", "1234", "cdef", "no"}, "", "t.v"},
		{"random names", `{"t": [{"v": %q}]}`, [4]string{"anna", "robert", "maria", "bo"}, "t.v", ""},
		{"no name at all", `{"t": [{"v": %q}]}`, [4]string{"anna", "robert", "maria", ""}, "t.v", "t.v"},
		{"the zero value of an id", `{"t": [{"v": %q}]}`, [4]string{"1a2b-3c", "4d5e-6f", "7a8b-9c", "0000-00"}, "", "t.v"},
		{"random amounts", `{"t": [{"v": %s}]}`, [4]string{"1234", "5678", "9012", "34"}, "t.v", ""},
		{"a long number that no twin changes", `{"t": [{"v": %s}]}`,
			[4]string{"7000000000000", "7000000000000", "6000000000000", "1"}, "t.v", ""},
		{"a date that no twin changes", `{"t": [{"v": %q}]}`,
			[4]string{"2000-03-01", "2000-03-01", "2000-04-01", "2000-05-01"}, "t.v", ""},
		{"a random number that could be a time", `{"t": [{"v": %s}]}`,
			[4]string{"950000000", "990000000", "900000000", "1846684800"}, "", ""},
		{"a number that moves with the clock", `{"t": [{"v": %s}]}`, [4]string{"$unix", "$unix", "$unix", "999000000000"}, "", "t.v"},
		{"a short code within a text", `{"t": [{"v": "Your code is %s."}]}`,
			[4]string{"12, for 30 mugs", "77, for 30 mugs", "5, for 30 mugs", "9, for 30 mugs"}, "t.v", ""},
		{"an amount after a short code", `{"t": [{"v": "Your code is %s."}]}`,
			[4]string{"12, for 30 mugs", "77, for 30 mugs", "5, for 30 mugs", "9, for 60 mugs"}, "t.v", "t.v"},
		{"an amount before a short code", `{"t": [{"v": "Pay %s"}]}`,
			[4]string{"30 by 12", "30 by 77", "30 by 5", "60 by 9"}, "t.v", "t.v"},
		{"words in the order of a map", `{"t": [{"v": %q}]}`, [4]string{"a, b, c", "a, b, c", "c, a, b", "b, c, a"}, "", ""},
		{"a lost word among those", `{"t": [{"v": %q}]}`, [4]string{"a, b, c", "a, b, c", "c, a, b", "b, c"}, "", "t.v"},
		{"an id as the key of an object", `{"cards": {%s}}`,
			[4]string{`"abcdef": 1`, `"ghijkl": 1`, `"m12345": 1`, `"nopqrs": 1`}, "", ""},
		{"another value under such a key", `{"cards": {%s}}`,
			[4]string{`"aBcdef": 1`, `"gHijkl": 1`, `"m12345": 1`, `"nOpqrs": 2`}, "", "rest.cards.*"},
		{"ids within ids", `{"cards": {%s}}`,
			[4]string{`"aBcde": {"fGhij": 1}`, `"kLmno": {"pQrst": 1}`, `"uVwxy": {"zAbcd": 1}`, `"eFghi": {"jKlmn": 1}`}, "", ""},
		{"a field that stays beside such keys", `{"cards": {%s}}`,
			[4]string{`"aBcde": 1, "n": 1`, `"kLmno": 1, "n": 1`, `"uVwxy": 1, "n": 1`, `"eFghi": 1, "n": 2`}, "", "rest.cards.n"},
		{"an id as the name of a table", `{%q: [1]}`, [4]string{"docs/aBcde", "docs/kLmno", "docs/uVwxy", "docs/eFghi"}, "", ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			text := func(i int) string { return fmt.Sprintf(row.format, row.values[i]) }
			m, got := fromTexts(text(0), text(1), text(2), text(3))
			var places []string
			for _, p := range m.Places() {
				places = append(places, p.Table.Name+"."+p.Column)
			}
			if got != row.wants || strings.Join(places, " ") != row.places {
				t.Errorf("the difference is %q, and the places are %q; want %q and %q", got, places, row.wants, row.places)
			}
		})
	}
}

func TestSecondReadingMakesNoKeyConstant(t *testing.T) {
	with := func(run int, key string) []state.Changes {
		return []state.Changes{inRun(run, `{"cards": {"`+key+`": 1}}`)}
	}
	original, variation := with(0, "aBcde"), with(2, "fGhij")
	m := Learn(Options{Start: start}, []Group{
		{Runs: append(original, variation...), Twins: with(1, "kLmno")},
		{Runs: variation, Twins: variation, IsReread: true, Idle: true},
	})
	if got := summary(m.Diff(variation[0], original[0])); got != "" {
		t.Errorf("the variation has the difference %q", got)
	}
}

func TestRowsMayNameASecondLogin(t *testing.T) {
	const before, logins = `{"logins": [{"id": $A}]}`, `{"logins": [{"id": $A}, {"id": $B}]`
	const wanted = `{"logins": [{"id": $A}], "orders": [{"n": 1, "by": $A}, {"n": 2, "by": $A}]}`
	want := changed(0, before, wanted, time.Second)
	m := Learn(Options{Start: start}, []Group{{
		Runs: []state.Changes{want}, Twins: []state.Changes{changed(1, before, wanted, time.Second)},
	}})
	login := state.Detour{After: changed(2, before, logins+"}", time.Second)}
	for second, difference := range map[string]string{"$B": "", "109999": "link orders.by"} {
		got := changed(2, before, logins+`, "orders": [{"n": 1, "by": $A}, {"n": 2, "by": `+second+`}]}`, time.Second)
		if found := summary(m.Diff(login.Undo(got), want)); found != difference {
			t.Errorf("an order by %s has the difference %q; want %q", second, found, difference)
		}
	}
}

func TestElementsAreChildRows(t *testing.T) {
	const orders = `{"products": [{"id": $A, "name": "mug"}, {"id": $B, "name": "pot"}], "t": [{"id": 1, "in": %s}]}`
	for _, row := range []struct{ name, before, wanted, got, want string }{
		{"their order does not count", `[]`, `[{"a": 1, "b": 2}, {"a": 3, "b": 4}]`, `[{"a": 3, "b": 4}, {"a": 1, "b": 2}]`, ""},
		{"a value may not move", `[]`, `[{"a": 1, "b": 2}, {"a": 3, "b": 4}]`, `[{"a": 1, "b": 4}, {"a": 3, "b": 2}]`, "t.in.b"},
		{"a value may not move between keys", `{}`, `{"10001": 1, "10002": 2}`, `{"10001": 2, "10002": 1}`, "t.in.*"},
		{"an element may not move", `[]`, `[{"a": 1, "of": [{"b": 2}]}, {"a": 3, "of": []}]`,
			`[{"a": 1, "of": []}, {"a": 3, "of": [{"b": 2}]}]`, "t.in.of.b"},
		{"an id has to lead to the same row", `[]`, `[{"p": $A, "n": 1}, {"p": $B, "n": 2}]`,
			`[{"p": $B, "n": 1}, {"p": $A, "n": 2}]`, "link t.in.p"},
		{"a random start hides no amount", `[{"k": "x", "n": 1$small9}, {"k": "y", "n": 7}]`,
			`[{"k": "y", "n": 7}, {"k": "x", "n": 1$small5}]`, `[{"k": "x", "n": 1$small7}, {"k": "y", "n": 7}]`, "t.in.n"},
		{"a random element hides nothing of another", `[]`, `[{"k": "x", "n": $small}, {"k": "y", "n": 7}]`,
			`[{"k": "x", "n": $small}, {"k": "y", "n": 8}]`, "t.in.n"},
		{"a member of a set may not be lost", `{}`, `{"ann": {}, "bob": {}}`, `{"ann": {}}`, "missing t.in.*"},
		{"a number may not be lost", `[1]`, `[1, 2, 2]`, `[1, 2]`, "missing t.in"},
		{"a move may not be lost", `[{"a": 1, "of": [7]}, {"a": 3, "of": []}]`,
			`[{"a": 1, "of": []}, {"a": 3, "of": [7]}]`, `[{"a": 1, "of": [7]}, {"a": 3, "of": []}]`, "t.in.of"},
		{"owners that look alike keep their own", `[]`, `[{"of": [1, 1]}, {"of": [2, 2]}]`,
			`[{"of": [1, 2]}, {"of": [1, 2]}]`, "t.in.of"},
		{"a lost element takes its own along", `[]`, `[{"a": 1, "of": [7, 8]}]`, `[]`, "missing t.in"},
		{"a random neighbour hides no time",
			`[{"k": "x", "until": "$time(9h)"}, {"k": "$hex", "until": "soon $small"}]`,
			`[{"k": "x", "until": "$time(33h)"}, {"k": "$hex", "until": "soon $small"}]`,
			`[{"k": "x", "until": "$time(57h)"}, {"k": "$hex", "until": "soon $small"}]`, "t.in.until"},
		{"times may not change places", `[]`, `[{"k": "x", "at": "$time(9h)"}, {"k": "y", "at": "$time(90h)"}]`,
			`[{"k": "x", "at": "$time(90h)"}, {"k": "y", "at": "$time(9h)"}]`, "t.in.at"},
		{"an id has to lead to the same earlier element", `[{"id": "a$hex", "n": 1}, {"id": "b$hex", "n": 2}]`,
			`[{"id": "a$hex", "n": 1}, {"id": "b$hex", "n": 2}, {"for": "a$hex"}]`,
			`[{"id": "a$hex", "n": 1}, {"id": "b$hex", "n": 2}, {"for": "b$hex"}]`, "link t.in.for"},
	} {
		t.Run(row.name, func(t *testing.T) {
			before, wanted, got := fmt.Sprintf(orders, row.before), fmt.Sprintf(orders, row.wanted), fmt.Sprintf(orders, row.got)
			if found := differences(before, wanted, got, time.Second); found != row.want {
				t.Errorf("the difference is %q; want %q", found, row.want)
			}
		})
	}
}

func TestGeneratorThatWasSeededBeforeTheRunsParted(t *testing.T) {
	const first, second, other = "a1a1a1a1a1a1a1a1a1", "b2b2b2b2b2b2b2b2b2", "c3c3c3c3c3c3c3c3c3"
	rows := func(id string, total int) state.Changes {
		return inRun(0, fmt.Sprintf(`{"t": [{"ref": %q, "total": %d000000000000000000}]}`, id, total))
	}
	same := []state.Changes{rows(first, 5)}
	m := Learn(Options{Start: start}, []Group{{Runs: same, Twins: same, Anew: rows(other, 5)}})
	if got := summary(m.Diff(rows(second, 5), same[0])); got != "" {
		t.Errorf("the generator's next id gives the difference %q", got)
	}
	if got := summary(m.Diff(rows(first, 6), same[0])); got != "t.total" {
		t.Errorf("another long amount gives the difference %q", got)
	}
}

// BenchmarkFortyTimesTheElements learns a model and compares two states, whose one row has 100 elements or 4,000.
func BenchmarkFortyTimesTheElements(b *testing.B) {
	cost := func(elements, rounds int) time.Duration {
		row := func(last int) string {
			var items []string
			for i := range elements {
				items = append(items, fmt.Sprintf(`{"id": "$hex%06d", "n": %d, "at": "$time"}`, i, min(i, last)))
			}
			return `{"t": [{"id": 1, "items": [` + strings.Join(items, ",") + `]}]}`
		}
		before, wanted, got := row(0), row(elements), row(elements-2)
		began := time.Now()
		for range rounds {
			if found := differences(before, wanted, got, time.Second); found != "t.items.n" {
				b.Fatal(found)
			}
		}
		return time.Since(began) / time.Duration(rounds)
	}
	var few, many time.Duration
	for b.Loop() {
		few, many = few+cost(100, 40), many+cost(4000, 1)
	}
	b.ReportMetric(float64(many)/float64(few), "×time")
}

func TestValuesThatAreApart(t *testing.T) {
	const row = `{"t": [{"n": 1, "at": "$time", "id": "$hex"}]}`
	m, table := learnFrom(row), inRun(0, row)[0]
	for _, c := range []struct {
		column, a, b string
		want         bool
	}{
		{"n", "1", "2", true},
		{"id", "a1b2c3d4e5f6a7b8", "b1b2c3d4e5f6a7b8", false},
		{"at", "2000-01-01T10:00:00Z", "2000-01-01T10:00:05Z", false},
		{"at", "2000-01-01T10:00:00Z", "2001-01-01T10:00:00Z", true},
		{"at", "2000-01-01T10:00:00Z", "never", true},
	} {
		if got := m.AreApart(table, c.column, c.a, c.b); got != c.want {
			t.Errorf("AreApart is %t for %s and %s; want %t", got, c.a, c.b, c.want)
		}
	}
}

func TestKeysThatLookDifferentHaveOneStructure(t *testing.T) {
	order := func(id string) state.Changes {
		return inRun(0, `{"orders": {"`+id+`": {"note": "n", "lines": [{"sku": "mug"}, {"sku": "pot"}]}}}`)
	}
	m := Learn(Options{Start: start}, []Group{{
		Runs: []state.Changes{order("a1fe"), order("b7cc")}, Twins: []state.Changes{order("c3d0")},
	}})
	if got := summary(m.Diff(order("4821"), order("a1fe"))); got != "" {
		t.Errorf("an id of digits has the difference %q", got)
	}
}

func TestLongPathIsNoToken(t *testing.T) {
	run := func(stored, linked string) state.Changes {
		const form = `{"orders": [{"ref": %q}], "mail": [{"text": "See https://shop.example/api/orders/%s/view"}]}`
		return inRun(0, fmt.Sprintf(form, stored, linked))
	}
	same := func(id string) state.Changes { return run(id, id) }
	wanted := same("aB3dEf9h")
	twins := []state.Changes{same("Zy7xWv2u")}
	m := Learn(Options{Start: start}, []Group{{Runs: []state.Changes{wanted}, Twins: twins}})
	for name, c := range map[string]struct {
		got  state.Changes
		want string
	}{
		"an id without capitals": {same("qoi4bagx"), ""},
		"another id":             {run("Kl5mNo6p", "Qr7sTu8v"), "link orders.ref"},
	} {
		if got := summary(m.Diff(c.got, wanted)); got != c.want {
			t.Errorf("%s has the difference %q; want %q", name, got, c.want)
		}
	}
}

func TestCounterInTheKeysOfHashes(t *testing.T) {
	receipts := func(orders ...string) state.Changes {
		table := &state.Table{Name: "receipt:*", Key: []string{state.FamilyColumn, "field"}, MayBeCache: true}
		for i, order := range orders {
			key := slices.Clip(state.Row{}.With(state.FamilyColumn, fmt.Sprint("receipt:", 70001+i)))
			table.Rows = append(table.Rows, key.With("field", "order").With("value", order), key.With("field", "paid"))
		}
		return state.NewTracker(nil, start).Changes(state.State{table}, start)
	}
	wanted := receipts("mug", "pot")
	both := Group{Runs: []state.Changes{wanted, wanted}}
	m := Learn(Options{Start: start}, []Group{{Runs: []state.Changes{receipts("mug")}}, both})
	if got := summary(m.Diff(receipts("pot", "mug"), wanted)); got != "" {
		t.Errorf("numbers that are drawn in the other order have the difference %q", got)
	}
	if m.Diff(receipts("pot", "pot"), wanted) == nil {
		t.Error("the receipt of another order is no difference")
	}
	if Learn(Options{Start: start}, []Group{both}).Diff(receipts("pot", "mug"), wanted) == nil {
		t.Error("two numbers that all runs have pass for a counter")
	}
}
