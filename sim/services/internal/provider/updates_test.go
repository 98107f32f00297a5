package provider

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestWhichUpdatesCount(t *testing.T) {
	rules := Rules{Adds: routes("PUT /roster"), Replaces: routes("PUT /rules")}
	const ann, bob = `{"email": "ann"}`, `{"email": "bob"}`
	list := func(members ...string) string { return `{"all": [` + strings.Join(members, ",") + `]}` }
	for _, c := range []struct {
		name, path string
		bodies     []string
		want       string // the numbers of those that count, with ? if their order counts too
	}{
		{"two members", "/v3/contacts", []string{list(ann), list(bob)}, "1 2"},
		{"bare lists", "/documents", []string{`[{"title": "a"}]`, `[{"title": "b"}]`}, "1 2"},
		{"a repeat", "/contacts", []string{list(ann), list(bob), list(ann)}, "2 3"},
		{"a later state of a member", "/contacts", []string{list(`{"id": 1, "n": 1}`), list(`{"id": 1, "n": 2}`)}, "2"},
		{"a whole list that changes", "/contacts", []string{list(), list(ann), list(ann, bob), list(bob)}, "4"},
		{"a list that is emptied", "/contacts", []string{list(ann), list()}, "2"},
		{"a list of one resource", "/teams/7/members", []string{list(ann), list(bob)}, "1? 2"},
		{"single objects", "/contacts", []string{ann, bob}, "1? 2"},
		{"one resource", "/users/7", []string{list(ann), list(bob)}, "2"},
		{"one resource with a name", "/users/ann", []string{ann, bob}, "2"},
		{"a part of one resource", "/users/7/settings", []string{ann, bob}, "2"},
		{"a singular that ends in s", "/address", []string{ann, bob}, "2"},
		{"no identifier", "/settings", []string{`{"plan": "a"}`, `{"plan": "b"}`}, "2"},
		{"a list of words", "/topics", []string{`{"names": ["a"]}`, `{"names": ["b"]}`}, "2"},
		{"declared to add", "/roster", []string{"ann", "bob", "bob"}, "1 3"},
		{"declared to replace", "/rules", []string{list(ann), list(bob)}, "2"},
	} {
		var calls []*Call
		for _, body := range c.bodies {
			calls = append(calls, callOf(rules, "PUT "+c.path+" "+body))
		}
		superseded, doubtful := supersededAmong(calls)
		var got []string
		for i, call := range calls {
			if doubtful[call] {
				got = append(got, fmt.Sprint(i+1, "?"))
			} else if !superseded[call] {
				got = append(got, fmt.Sprint(i+1))
			}
		}
		if !slices.Equal(got, strings.Fields(c.want)) {
			t.Errorf("%s: the requests %q count; want %s", c.name, got, c.want)
		}
	}
}
