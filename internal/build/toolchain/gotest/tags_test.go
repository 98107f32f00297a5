package gotest

import (
	"strings"
	"testing"
)

func TestWithEngine(t *testing.T) {
	for _, c := range []struct{ name, args, inherited, want string }{
		{"no tags", "-v .", "", "-tags=E -v ."},
		{"tags in GOFLAGS", ".", "a b", "-tags=a,b,E ."},
		{"own tags win", "--tags=x .", "a", "-tags=a,E -tags=x,E ."},
		{"the value stands apart", ". -tags x,y", "", "-tags=E . -tags x,y,E"},
		{"it is there already", "-tags=terrella_engine,x", "", "-tags=E -tags=E,x"},
		{"arguments of the test", ". -args -tags=x", "", "-tags=E . -args -tags=x"},
		{"the value is missing", "-tags", "", "-tags=E -tags"},
	} {
		got := strings.Join(WithEngine(strings.Fields(c.args), c.inherited), " ")
		if got = strings.ReplaceAll(got, EngineTag, "E"); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
