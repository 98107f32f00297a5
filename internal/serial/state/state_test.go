package state

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// printed is like fmt.Sprint, but leaves out the paths of cells.
func printed(values ...any) string {
	return regexp.MustCompile(` (\x1f[^}]*)?}`).ReplaceAllString(fmt.Sprint(values...), "}")
}

func TestDocuments(t *testing.T) {
	for text, want := range map[string]string{
		`{"a": {"b": 1.50, "c": null}}`:                 `[[{a.b 1.50}]]`,
		`{"n": 2, "list": [{"x": [1, 2]}, {"x": []}]}`:  `[[{list.x 1} {list.x 2}] [] [{n 2}]]`,
		`{"payload": "{\"id\": 12345678901234567890}"}`: `[[{payload.id 12345678901234567890}]]`,
		`{"order-10001": true}`:                         `[[{*.key order-10001} {* true}]]`,
		`{"members": {"ann": {}}, "meta": {}}`:          `[[{members.*.key ann}]]`,
		`{"10001": [1, 2]}`:                             `[[{*.key 10001} {* 1}] [{*.key 10001} {* 2}]]`,
		`[1] and more`:                                  `[[{body [1] and more}]]`,
	} {
		if got := printed(Document(text)); got != want {
			t.Errorf("%s has the rows %s; want %s", text, got, want)
		}
	}
}

func TestListsBecomeTables(t *testing.T) {
	var got string
	for _, table := range Tables("State", `{"stock": 3, "orders": [{"id": 1}, {"id": 2}], "none": null}`) {
		got += printed(table.Name, table.Rows, " ")
	}
	if want := "none[] orders[[{id 1}] [{id 2}]] State[[{stock 3}]] "; got != want {
		t.Errorf("the tables are %s; want %s", got, want)
	}
}

func TestOnlyWholeWordsAreReplaced(t *testing.T) {
	tracker := NewTracker(nil, time.Time{})
	tracker.Aliases = map[string]string{"10.0.0.1": "a", "10.0.0.12": "b"}
	changes := tracker.Changes(State{{Rows: []Row{{{Column: "host", Value: "10.0.0.1:80, 10.0.0.12 and 10.0.0.13"}}}}}, time.Time{})
	if got := changes[0].Written()[0][0].Value; got != "a, b and 10.0.0.13" {
		t.Errorf("the value has become %q", got)
	}
}

func TestChanges(t *testing.T) {
	var began time.Time
	tracker := NewTracker(Tables("rest", `{"users": [{"id": "u-1001", "n": 1}, {"id": "u-1002", "n": 1}, {"id": "u-1003", "n": 7}],
		"dropped": ["x"]}`), began)
	tracker.Changes(Tables("rest", `{"orders": [{"of": "u-1002", "paid": false}]}`), began.Add(time.Second))
	changes := tracker.Changes(Tables("rest", `{"users": [{"id": "u-1002", "n": 1}, {"id": "u-1001", "n": 2}],
		"orders": [{"of": "u-1002", "paid": true}]}`), began.Add(time.Minute))
	var got []string
	for _, d := range changes {
		got = append(got, strings.ReplaceAll(printed(d.Name, d.Changes, d.Rows), printed(" ", Lineage{}), ""))
	}
	want := []string{
		"orders[{[] [{of u-1002} {paid true}] [1s 1m0s]}] []",
		"users[{[{id u-1001} {n 1}] [{id u-1001} {n 2}] [1m0s 1m0s]} {[{id u-1003} {n 7}] [] []}] [[{id u-1002} {n 1}]]",
		"rest[] []",
		"dropped[{[{body x}] [] []}] []",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the changes are\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// Processes share their references as JSON, so any row has to survive that.
func FuzzDocument(f *testing.F) {
	f.Add(`{"a": [{"b": "[1]"}], "\ud800": 2}`)
	f.Add("\xff\x00")
	f.Fuzz(func(t *testing.T, text string) {
		for _, table := range Tables("t", text) {
			data, _ := json.Marshal(table.Rows)
			var again []Row
			if err := json.Unmarshal(data, &again); err != nil || !slices.EqualFunc(table.Rows, again, slices.Equal) {
				t.Errorf("%q has become %q (%v)", table.Rows, again, err)
			}
		}
	})
}

func TestChangedColumns(t *testing.T) {
	stateOf := func(rows ...string) State {
		table := &Table{Name: "carts", Key: []string{"id"}}
		for _, row := range rows {
			table.Rows = append(table.Rows, Row{}.With("", row))
		}
		return State{table}
	}
	const mug, pot = `{"id": 1, "sku": "mug", "n": 1}`, `{"id": 2, "sku": "pot"}`
	for name, c := range map[string]struct {
		after State
		want  []string
	}{
		"another order":   {stateOf(pot, mug), nil},
		"an update":       {stateOf(`{"id": 1, "sku": "mug", "n": 2}`, pot), []string{"n"}},
		"a deleted row":   {stateOf(mug), []string{"id", "sku"}},
		"a dropped table": {nil, []string{"id", "n", "sku"}},
	} {
		if got := Diff(stateOf(mug, pot), c.after)[0].ChangedColumns(); !slices.Equal(got, c.want) {
			t.Errorf("%s changes the columns %q; want %q", name, got, c.want)
		}
	}
}
