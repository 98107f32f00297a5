// Package verify stands for an assertion library. It has a function for each way in which such libraries report.
package verify

// A T is what the library needs of a test.
type T interface {
	Helper()
	Log(...any)
	Errorf(string, ...any)
	FailNow()
}

// Equal marks itself as a helper, and has a message of several lines.
func Equal(t T, got, want int) {
	t.Helper()
	if got != want {
		t.Errorf("\nnot equal:\n  got %d\n  want %d", got, want)
	}
}

// True does not mark itself, and neither does the function that reports.
func True(t T, ok bool) {
	if !ok {
		report(t)
	}
}

func report(t T) { t.Errorf("not true") }

// NoError logs what is wrong, and fails without a message.
func NoError(t T, err error) {
	t.Helper()
	if err != nil {
		t.Log("unexpected error:", err)
		t.FailNow()
	}
}
