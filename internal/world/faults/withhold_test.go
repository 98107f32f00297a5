package faults

import "testing"

func TestWithout(t *testing.T) {
	for _, c := range []struct {
		line     string
		withheld []string
		want     string
	}{
		{"kill a b c at 1s for 1s", []string{"kill b at 1s for 1s"}, "kill a c at 1s for 1s"},
		{"kill a b c at 1s for 1s", []string{"kill b at 2s for 1s"}, "kill a b c at 1s for 1s"},
		{"kill a b c at 1s for 1s", []string{"kill a b c at 1s for 1s"}, ""},
		{"kill a b c at 1s for 1s", []string{"kill b at 1s for 1s", "kill a c at 1s for 1s"}, ""},
		{"kill a b at 1s for 1s", []string{"kill b at 1s for 1s", "kill a at 1s for 1s"}, ""},
		{"partition a | b at 1s for 1s", []string{"partition a at 1s for 1s"}, "partition a | b at 1s for 1s"},
	} {
		f, err := Parse(c.line)
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		if rest, isLeft := f.Without(c.withheld); isLeft {
			got = rest.String()
		}
		if got != c.want || f.String() != c.line {
			t.Errorf("%q without %q is %q, and has become %q itself; want %q", c.line, c.withheld, got, f, c.want)
		}
	}
}
