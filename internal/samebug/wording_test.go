package samebug

import (
	"testing"

	"github.com/terrella-go/terrella/internal/results"
)

// A test may have copied its words from a report of an earlier release, or from today's.
func TestBothWordingsMatch(t *testing.T) {
	f := &results.Failure{Property: "lost job", Message: "job-1 was accepted at 50.101s, and has no result after " +
		"healing, not even in 3m0s; a new job does get one (1 of 1 have none)"}
	for _, words := range []string{
		"has no result after healing", "lost job: job-1 was accepted at 50.101s, and has",
		"still has no result 3 minutes after the faults ended", "lost job: job-1 was accepted at 50.101s, but still",
	} {
		if !NameCovers(words, f) || !f.Expected(words) {
			t.Errorf("%q: Accept matches: %v; Expect matches: %v", words, NameCovers(words, f), f.Expected(words))
		}
	}
	if NameCovers("jobs complete", f) {
		t.Error("the name of another property hides the failure, because the new wording happens to contain it")
	}
}
