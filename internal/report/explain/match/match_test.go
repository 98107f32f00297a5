package match

import (
	"slices"
	"strings"
	"testing"
)

func TestWholeTokens(t *testing.T) {
	for _, c := range []struct {
		value, text string
		want        bool
	}{
		{"order-1", "/orders/order-1", true}, {"order-1", `{"id":"order-1"}`, true}, {"order-1", "order-1.txt", true},
		{"order-1", "order-18", false}, {"order-1", "reorder-1", false}, {"order-1", "order-1-2", false},
		{"order-1", "order-1.5", false}, {"order-1", "order-18 order-1", true}, {"order-1", "\x07order-1\x00", true},
		{"18", "/orders/18", true}, {"18", "12:18:00", false}, {"18", "1.18", false}, {"18", "118", false},
		{"ann", "anna", false}, {"[ann]", "x[ann]y", true}, {"two words", "say two words.", true}, {"", "x", false},
	} {
		if got := Parse(c.value).In(c.text); got != c.want {
			t.Errorf("%q in %q: %v; want %v", c.value, c.text, got, c.want)
		}
	}
}

func TestCandidates(t *testing.T) {
	got := Candidates(`within 1m0s: order-18 has "0" of "red hat" for invoice 7, after 1.5s`)
	if want := []string{"order-18", "red hat", "invoice 7", "invoice-7"}; !slices.Equal(got, want) {
		t.Errorf("got %q; want %q", got, want)
	}
}

func FuzzPattern(f *testing.F) {
	f.Add("order-1", `[{"id":"order-1"}, {"id":"order-18"}]`)
	f.Add("order 18", "at 12:18:00, order=18")
	f.Fuzz(func(t *testing.T, value, text string) {
		p := Parse(value)
		if i := p.Index(text); i >= 0 && !strings.HasPrefix(text[i:], p.Value) {
			t.Errorf("%q is not at %d of %q", p.Value, i, text)
		}
		if excerpt := p.Excerpt(text); strings.Contains(excerpt, "\n") {
			t.Errorf("the excerpt %q has several lines", excerpt)
		}
		end := 0
		for _, e := range Elements(text) {
			if e.Begin < end || e.End > len(text) {
				t.Errorf("the element %v overlaps another, or lies outside of %q", e, text)
			}
			end = e.End
		}
	})
}
