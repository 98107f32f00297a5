package provider

import (
	"slices"
	"strings"
	"testing"
)

func TestWhichUpdatesCount(t *testing.T) {
	rules := Rules{Adds: routes("/roster", "PUT /lists/{id}"), Replaces: routes("PUT /rules", "PUT /users/{id}")}
	for _, c := range []struct {
		name, path string
		sent       string // each a method and a body
		want       []fate
	}{
		{"a plural", "/contacts", "PUT ann, PUT bob", []fate{maybeOverwritten, lasts}},
		{"a singular", "/audience", "PUT ann, PUT bob", []fate{maybeOverwritten, lasts}},
		{"a part of a resource", "/teams/7/lead", "PUT ann, PUT bob", []fate{maybeOverwritten, lasts}},
		{"a repeat", "/contacts", "PUT ann, PUT bob, PUT ann", []fate{superseded, maybeOverwritten, lasts}},
		{"an id", "/jobs/7", "PUT running, PUT done", []fate{assumedSuperseded, lasts}},
		{"an id and a slash", "/jobs/7/", "PUT running, PUT done", []fate{assumedSuperseded, lasts}},
		{"a repeat for an id", "/jobs/7", "PUT done, PUT done", []fate{superseded, lasts}},
		{"a deletion", "/contacts", "PUT ann, DELETE, PUT bob", []fate{superseded, maybeOverwritten, lasts}},
		{"a deletion of members", "/jobs/7", "DELETE ann, DELETE bob", []fate{maybeOverwritten, lasts}},
		{"a deletion of one member", "/contacts", "PUT ann, DELETE ann", []fate{maybeOverwritten, lasts}},
		{"declared to add", "/roster", "PUT ann, PUT bob, PUT bob", []fate{lasts, superseded, lasts}},
		{"declared to add, with an id", "/lists/7", "PUT ann, PUT bob", []fate{lasts, lasts}},
		{"added and taken away", "/roster", "PUT ann, DELETE ann", []fate{maybeOverwritten, lasts}},
		{"declared to replace", "/rules", "PUT ann, PUT bob", []fate{superseded, lasts}},
		{"declared to replace, with an id", "/users/7", "PUT ann, PUT bob", []fate{superseded, lasts}},
		{"another method", "/jobs/7", "POST ann, PUT bob", []fate{lasts, lasts}},
	} {
		var calls []*Call
		for sent := range strings.SplitSeq(c.sent, ", ") {
			method, body, _ := strings.Cut(sent, " ")
			calls = append(calls, callOf(rules, method+" "+c.path+" "+body))
		}
		fates := fatesOf(calls)
		var got []fate
		for _, call := range calls {
			got = append(got, fates[call])
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the fates are %v; want %v", c.name, got, c.want)
		}
	}
}
