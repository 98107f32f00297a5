package cause

import "testing"

func TestExactTime(t *testing.T) {
	for text, want := range map[string]bool{
		"a minute has taken 1m0.000025001s":             true,
		"it is 1960-02-29 00:01:00.000000112 +0000 UTC": true,
		"got 300.001ms":                                     false,
		"took 12.5µs, want 12µs":                            true,
		"two deposits, and the balance is 1":                false,
		"the price is 1.000001 and the address 10.0.0.1:80": false,
	} {
		if exactTime.MatchString(text) != want {
			t.Errorf("%q: %v", text, !want)
		}
	}
}
