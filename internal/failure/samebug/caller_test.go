package samebug

import (
	"testing"

	"github.com/terrella-go/terrella/internal/failure/results"
)

func TestPanicOfALibraryCoversOnlyItsCaller(t *testing.T) {
	from := func(callers ...string) *results.Failure {
		f := &results.Failure{Signature: []string{"nil pointer dereference"}}
		for _, name := range callers {
			f.Signature = append(f.Signature, CalledFrom+name)
		}
		return f
	}
	if CoversSymptom(from("shop.Order"), from("shop.Refund")) {
		t.Error("it covers another caller")
	}
	if !CoversSymptom(from("shop.Order"), from("shop.Order")) {
		t.Error("it does not cover its own caller")
	}
	if !CoversSymptom(from(), from("shop.Refund")) {
		t.Error("a file that names no caller does not cover one")
	}
}
