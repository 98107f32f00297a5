package main

import (
	"strings"
	"testing"
)

// Each verb says in its help what it does, and has an example of its own.
func TestVerbsAreDescribed(t *testing.T) {
	for _, verb := range newRoot().Commands() {
		name := verb.Name()
		if !verb.Hidden && (verb.Short == "" || verb.Long == "" || !strings.Contains(verb.Example, "terrella "+name)) {
			t.Errorf("%s: the help lacks something: %q, %q, %q", name, verb.Short, verb.Long, verb.Example)
		}
	}
}

func TestDistance(t *testing.T) {
	for _, tt := range []struct {
		a, b string
		want int
	}{{"", "", 0}, {"", "ab", 2}, {"abc", "abc", 0}, {"josn", "json", 1}, {"shrnik", "shrink", 1}, {"trace", "trce", 1}, {"step", "stop", 1}, {"kitten", "sitting", 3}} {
		if got := distance(tt.a, tt.b); got != tt.want {
			t.Errorf("from %q to %q it is %d, want %d", tt.a, tt.b, got, tt.want)
		}
	}
}
