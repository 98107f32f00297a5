package build

import (
	"slices"
	"testing"
)

func TestParseGoFlags(t *testing.T) {
	for _, tt := range []struct {
		in   string
		want GoFlags
		out  string // what String makes of it; empty: the same as in
	}{
		{"", nil, ""},
		{"  \t ", nil, "\x00"},
		{"-race", GoFlags{"-race"}, ""},
		{"-race  -tags=a,b\n-v", GoFlags{"-race", "-tags=a,b", "-v"}, "-race -tags=a,b -v"},
		{`'-ldflags=-s -w' -v`, GoFlags{"-ldflags=-s -w", "-v"}, ""},
		{`"-tags=a b"`, GoFlags{"-tags=a b"}, `'-tags=a b'`},
		{`"-overlay=/it's here"`, GoFlags{"-overlay=/it's here"}, ""},
		{`-gcflags='x'`, GoFlags{"-gcflags='x'"}, `"-gcflags='x'"`}, // quotes count at the beginning only
	} {
		got, err := parseGoFlags(tt.in)
		if err != nil || !slices.Equal(got, tt.want) {
			t.Errorf("%q: got %q, %v; want %q", tt.in, got, err, tt.want)
		}
		out := tt.out
		switch out {
		case "":
			out = tt.in
		case "\x00":
			out = ""
		}
		if got.String() != out {
			t.Errorf("%q: written %q, want %q", tt.in, got, out)
		}
		again, err := parseGoFlags(got.String())
		if err != nil || !slices.Equal(again, got) {
			t.Errorf("%q: read back as %q, %v", got, again, err)
		}
	}
	for _, in := range []string{`'-v`, `-v "-x`} {
		if got, err := parseGoFlags(in); err == nil {
			t.Errorf("%q: got %q, want an error", in, got)
		}
	}
}

func TestGoFlags(t *testing.T) {
	f := GoFlags{"-tags=a", "--tags=b", "-json=false", "-json", "-race=0"}
	if v, ok := f.value("tags"); v != "b" || !ok {
		t.Errorf("tags: got %q, %t", v, ok)
	}
	if _, ok := f.value("overlay"); ok {
		t.Error("overlay found")
	}
	for name, want := range map[string]bool{"json": true, "race": false, "cover": false} {
		if f.on(name) != want {
			t.Errorf("%s on: %t", name, !want)
		}
	}
}
