package state

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
)

func TestDocuments(t *testing.T) {
	for text, want := range map[string]string{
		`{"a": {"b": 1.50, "c": null}}`:                 `[[{a.b 1.50}]]`,
		`{"n": 2, "list": [{"x": [1, 2]}, {"x": []}]}`:  `[[{list.x 1} {list.x 2}] [] [{n 2}]]`,
		`{"payload": "{\"id\": 12345678901234567890}"}`: `[[{payload.id 12345678901234567890}]]`,
		`{"order-10001": true}`:                         `[[{*.key order-10001} {* true}]]`,
		`[1] and more`:                                  `[[{body [1] and more}]]`,
	} {
		if got := fmt.Sprint(Document(text)); got != want {
			t.Errorf("%s has the rows %s; want %s", text, got, want)
		}
	}
}

func TestListsBecomeTables(t *testing.T) {
	var got string
	for _, table := range Tables("State", `{"stock": 3, "orders": [{"id": 1}, {"id": 2}], "none": null}`) {
		got += fmt.Sprint(table.Name, table.Rows, " ")
	}
	if want := "none[] orders[[{id 1}] [{id 2}]] State[[{stock 3}]] "; got != want {
		t.Errorf("the tables are %s; want %s", got, want)
	}
}

func TestOnlyWholeWordsAreReplaced(t *testing.T) {
	s := State{{Rows: []Row{{{"host", "10.0.0.1:80, 10.0.0.12 and 10.0.0.13"}}}}}
	s.ReplaceHosts(map[string]string{"10.0.0.1": "a", "10.0.0.12": "b"})
	if got := s[0].Rows[0][0].Value; got != "a, b and 10.0.0.13" {
		t.Errorf("the value has become %q", got)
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
