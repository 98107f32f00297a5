package cause

import "testing"

func TestChanceIsNoDifference(t *testing.T) {
	for _, test := range []struct {
		fewer, more, of int
		want            bool
	}{
		{0, 1, 24, false}, {0, 6, 24, false}, {0, 7, 24, true},
		{15, 20, 20, false}, {13, 20, 20, true}, {20, 0, 20, false},
	} {
		if got := differ(test.fewer, test.more, test.of); got != test.want {
			t.Errorf("%d and %d of %d differ: %v; want %v", test.fewer, test.more, test.of, got, test.want)
		}
	}
}
