package node

import "testing"

func TestHolders(t *testing.T) {
	for _, test := range []struct {
		holders []uint64
		want    string
	}{
		{nil, "of a goroutine that is not in this world"},
		{[]uint64{5}, "that it holds itself"},
		{[]uint64{3}, "of goroutine 3"},
		{[]uint64{3, 5}, "of goroutine 3, goroutine 5"},
	} {
		if got := holders(test.holders, 5); got != test.want {
			t.Errorf("of %v: waits for a lock %s; want %s", test.holders, got, test.want)
		}
	}
}
