package footprint

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func sampleCatalog() Catalog {
	c := make(Catalog)
	for _, name := range []string{"orders", "stock", "audit", "Order Lines", "größe", "open_orders", "numbers"} {
		c.Add(Object{Name: name, Kind: Table})
	}
	c.Add(Object{"open_orders", Alias, "select * from orders"})
	c.Add(Object{"stock", RunsOnWrite, "note_change"})
	c.Add(Object{"note_change", Runs, "begin insert into audit values (1); return new; end"})
	c.Add(Object{"dynamic", Runs, "begin execute 'del' || 'ete from x'; end"})
	c.Add(Object{"again", Runs, "select again() from orders"})
	c.Add(Object{Name: "in_python", Kind: Opaque})
	return c
}

// describe returns the tables of a set, with a star after each that is written.
func describe(s Set) string {
	if s.IsUnknown {
		return "anything"
	}
	var names []string
	for _, place := range slices.Sorted(maps.Keys(s.Places)) {
		name := strings.TrimPrefix(place, "table ")
		if s.Places[place] {
			name += "*"
		}
		names = append(names, name)
	}
	return strings.Join(names, " ")
}

var statementSamples = map[string]string{
	"select 1":       "",
	"-- ping":        "",
	"begin; commit;": "",
	`SELECT * FROM public."orders" o JOIN Stock USING (sku)`:    "orders stock",
	"select * from orders for update":                           "orders*",
	"select * from orders for key share":                        "orders*",
	"-- create or update it\nselect * from orders":              "orders",
	"select 'delete; set x' from orders":                        "orders",
	`select "update" from orders`:                               "orders",
	"with gone as (delete from orders returning id) table gone": "orders*",
	"select * from open_orders":                                 "open_orders orders",
	"update open_orders set paid = true":                        "open_orders* orders*",
	"update stock set n = $1 where sku = $2":                    "audit* stock*",
	"select nextval('numbers')":                                 "numbers*",
	"select note_change()":                                      "audit*",
	"select again()":                                            "orders",
	`insert into "Order Lines" values (1)`:                      "order*",
	"select * from größe":                                       "größe",
	"set local lock_timeout = 5; select * from orders":          "orders",
	// Where a literal ends is not certain here, so each word may be a keyword.
	`select E'\'' ; delete from orders -- '`:         "orders*",
	`select $a$ ' $a$; delete from orders -- '`:      "orders*",
	`select /* /* */ ' */ 1; delete from orders --'`: "orders*",

	"select dynamic()":                     "anything",
	"select in_python()":                   "anything",
	"select pg_advisory_lock(1)":           "anything",
	`select "pg_notify"('a', 'b')`:         "anything",
	"select set_config('role', $1, false)": "anything",
	"select lo_put(1, 0, $1)":              "anything",
	"select 1; set search_path = tenant":   "anything",
	"create table t (n int)":               "anything",
	"do $$ begin perform 1; end $$":        "anything",
	"execute prepared_before":              "anything",
	"notify jobs":                          "anything",
}

func TestWhatStatementsTouch(t *testing.T) {
	c := sampleCatalog()
	for sql, want := range statementSamples {
		if got := describe(c.Touches(sql)); got != want {
			t.Errorf("%s\ntouches %q; want %q", sql, got, want)
		}
	}
	if got := Catalog(nil).Touches("select 1"); !got.IsUnknown {
		t.Errorf("without a catalog, a statement touches %q", describe(got))
	}
}

func TestWhichStatementsOnlyRead(t *testing.T) {
	for sql, want := range map[string]bool{
		"select * from orders": true, "begin": true, "rollback": true,
		"COMMIT": false, "end": false, "select note_change()": false, "insert into unknown values (1)": false,
	} {
		if got := sampleCatalog().OnlyReads(sql); got != want {
			t.Errorf("OnlyReads(%q) = %t", sql, got)
		}
	}
}

func TestConflicts(t *testing.T) {
	read, write, other := Of("a", false), Of("a", true), Of("b", true)
	for _, c := range []struct {
		a, b Set
		want bool
	}{
		{read, read, false}, {read, write, true}, {write, write, true}, {write, other, false},
		{Union(read, other), write, true}, {Union(write, read), read, true}, {Union(read, other).Writes(), write, false},
		{Anything(), read, true}, {Union(other, Anything()).Writes(), read, true}, {Anything(), Set{}, false},
	} {
		if c.a.Conflicts(c.b) != c.want || c.b.Conflicts(c.a) != c.want {
			t.Errorf("%q conflicts with %q: want %t", describe(c.a), describe(c.b), c.want)
		}
	}
}

// A table must never drop out of a footprint because of some other text in its statement.
func FuzzTouches(f *testing.F) {
	for sql := range statementSamples {
		f.Add(sql)
	}
	c := sampleCatalog()
	f.Fuzz(func(t *testing.T, sql string) {
		if got := c.Touches("delete from orders where " + sql); !got.Conflicts(Of("table orders", false)) {
			t.Errorf("it touches only %q", describe(got))
		}
	})
}
