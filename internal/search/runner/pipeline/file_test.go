package pipeline

import (
	"testing"

	"github.com/terrella-go/terrella/internal/failure/results"
)

// The first form of a file has no cause, so the test could no longer accept it. It may even be discarded later.
func TestAcceptedFileIsNotReplaced(t *testing.T) {
	v, r := confirmed(new(fake).Run, crashes())
	r.Dir = t.TempDir()
	first := v.save(r)
	if again := v.save(r); first.Err != nil || again.Name != first.Name {
		t.Fatalf("one failure is saved as %+v, and then as %+v", first, again)
	}
	r.First.Accepted = []results.Accepted{{Name: first.Name, File: true}}
	if next := v.save(r); next.Err != nil || next.Name == first.Name {
		t.Errorf("%s is accepted, and the failure is saved as %+v", first.Name, next)
	}
}
