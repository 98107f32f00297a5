package engine

import "testing"

func TestUnlabelled(t *testing.T) {
	const trace = "\n\tError Trace:\t/src/bank_test.go:12\n\t            \t\t\t\t/src/bank_test.go:30\n"
	for in, want := range map[string]string{
		"the balance is 3": "the balance is 3",
		trace + "\tError:      \tNot equal: \n\t            \texpected: 1\n\t            \tactual  : 2\n\tTest:       \tTestBank\n": "Not equal: \nexpected: 1\nactual  : 2",
		trace + "\tError:      \tShould be true\n\tTest:       \tTestBank\n\tMessages:   \tthe door is open\n":                      "the door is open: Should be true",
	} {
		if got := unlabelled(in); got != want {
			t.Errorf("%q: %q; want %q", in, got, want)
		}
	}
}
