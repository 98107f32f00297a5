package postgres

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

// decoded returns the changes of some lines, in a database with two tables.
func decoded(lines string) (all []string) {
	lines = strings.ReplaceAll(lines, "\ntable", "\x00table")
	text, _ := json.Marshal(database{ // it is plain data
		Tables: map[string]table{"public.t": {"t", []string{"id"}}, `"a: b"."c"".d"`: {"odd", []string{`k "1"`}}},
		Lines:  append(strings.Split(lines, "\x00"), "COMMIT 7 (at 2000-01-01 00:00:01.5+00)"),
	})
	for _, commit := range readLogs(text, true)[0].Commits {
		for _, c := range commit.Changes {
			all = append(all, fmt.Sprint(c))
		}
	}
	return all
}

const sample = `table public.t: INSERT: id[integer]:1 a[character varying[]]:'{x}' b[text]:'it''s a[text]:1
so' c[boolean]:null
table public.t: UPDATE: old-key: id[integer]:1 new-tuple: id[integer]:2 a[character varying[]]:'{y}' b[text]:unchanged-toast-datum
table public.t: DELETE: id[integer]:2
table "a: b"."c"".d": INSERT: "k ""1"""["My]:Type"]:'x'
table public.gone: DELETE: (no-tuple-data)
table public.t, "a: b"."c"".d": TRUNCATE: (no-flags)`

func TestLinesOfTestDecoding(t *testing.T) {
	const b = "{b it's a[text]:1\nso}"
	want := []string{
		"{INSERT t id=1 1 [{id 1} {a {x}} " + b + " {c NULL}] []}",
		"{UPDATE t id=2 1 [{id 2} {a {y}} " + b + "] [{id 1} {a {x}}]}",
		"{DELETE t id=2 1 [{id 2} {a {y}} " + b + "] []}",
		`{INSERT odd k "1"=x 2 [{k "1" x}] []}`,
		"{DELETE gone  0 [] []}",
		`{TRUNCATE odd k "1"=x 2 [{k "1" x}] []}`,
	}
	if got := decoded(sample); fmt.Sprintf("%q", got) != fmt.Sprintf("%q", want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func FuzzLinesOfTestDecoding(f *testing.F) {
	f.Add(sample)
	f.Fuzz(func(t *testing.T, lines string) {
		if changes := decoded(lines); len(changes) > len(lines) {
			t.Errorf("%d bytes make %d changes", len(lines), len(changes))
		}
	})
}
