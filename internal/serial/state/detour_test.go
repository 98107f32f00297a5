package state

import (
	"slices"
	"testing"
	"time"
)

func TestDetourIsUndone(t *testing.T) {
	const start = `[{"id": 1, "balance": 5, "logins": 1}, {"id": 2}]`
	const paid = `[{"id": 1, "balance": 9, "logins": 1}, {"id": 2}]`
	read := func(text string) Changes {
		tableOf := func(text string) State { return State{{Name: "t", Key: []string{"id"}, Rows: Document(text)}} }
		return NewTracker(tableOf(start), time.Time{}).Changes(tableOf(text), time.Time{})
	}
	for _, row := range []struct{ name, before, after, later, want string }{
		{"an insert", paid, `[{"id": 1, "balance": 9, "logins": 1}, {"id": 2}, {"id": 3}]`,
			`[{"id": 1, "balance": 9, "logins": 1}, {"id": 2}, {"id": 3, "seen": 1}]`, paid},
		{"a delete", paid, `[{"id": 1, "balance": 9, "logins": 1}]`, `[{"id": 1, "balance": 9, "logins": 1}]`, paid},
		{"an update of an untouched row", start, `[{"id": 1, "balance": 5, "logins": 2}, {"id": 2}]`,
			`[{"id": 1, "balance": 5, "logins": 2}, {"id": 2}]`, start},
		{"an update beside a later one", start, `[{"id": 1, "balance": 5, "logins": 2}, {"id": 2}]`,
			`[{"id": 1, "balance": 9, "logins": 2}, {"id": 2}]`, paid},
		{"an update of a row that is deleted later", start, `[{"id": 1, "balance": 5, "logins": 2}, {"id": 2}]`,
			`[{"id": 2}]`, `[{"id": 2}]`},
		{"an insert of a row that others insert too", `[{"n": 1}]`, `[{"n": 1}, {"n": 1}]`, `[{"n": 1}, {"n": 1}, {"n": 1}]`,
			`[{"n": 1}, {"n": 1}]`},
		{"an element beside a later one", `[{"id": 1, "l": [1]}]`, `[{"id": 1, "l": [1, 2]}]`,
			`[{"id": 1, "l": [1, 2], "m": [2]}]`, `[{"id": 1, "l": [1], "m": [2]}]`},
		{"a key beside a later one", `[{"id": 1, "l": {"k1000": 1}}]`, `[{"id": 1, "l": {"k1000": 1, "k2000": 1}}]`,
			`[{"id": 1, "l": {"k1000": 1, "k2000": 1, "k3000": 1}}]`, `[{"id": 1, "l": {"k1000": 1, "k3000": 1}}]`},
		{"nothing", paid, paid, paid, paid},
	} {
		t.Run(row.name, func(t *testing.T) {
			describe := func(all Changes) (text string) {
				for _, c := range all[0].Changes {
					c.After.Sort()
					text += printed(c.Before, c.After, len(c.Seen))
				}
				return text
			}
			detour := Detour{Before: read(row.before), After: read(row.after)}
			got, want := describe(detour.Undo(read(row.later))), describe(read(row.want))
			if got != want {
				t.Errorf("the changes are %s; want %s", got, want)
			}
		})
	}
}

func TestDetourWithinTheColumnsOfAnother(t *testing.T) {
	start := Tables("rest", `{"carts": [{"old": true}], "mails": [], "logins": 1, "round": 1}`)
	tracker := NewTracker(start, time.Time{})
	read := func(text string) Changes { return tracker.Changes(Tables("rest", text), time.Time{}) }
	first := read(`{"carts": [], "mails": [{"n": 1}], "logins": 2, "round": 2}`)
	second := read(`{"carts": [], "mails": [{"n": 1}, {"n": 2}], "logins": 3, "round": 2}`)
	detour := Detour{After: first, Within: Detour{Before: first, After: second}.Columns()}
	var left []string
	for _, d := range detour.Undo(first) {
		left = append(left, printed(d.Name, d.ChangedColumns()))
	}
	if want := []string{"carts[old]", "mails[]", "rest[round]"}; !slices.Equal(left, want) {
		t.Errorf("the changes that are left are %q; want %q", left, want)
	}
}
