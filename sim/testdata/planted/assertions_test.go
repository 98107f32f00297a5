package planted

import (
	"io"
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/testdata/planted/verify"
)

func wantPositive(t verify.T, n int) {
	t.Helper()
	verify.True(t, n > 0)
}

// wantEven marks itself on one T, and reports to another.
func wantEven(marks, reports verify.T, n int) {
	marks.Helper()
	verify.Equal(reports, n%2, 0)
}

// TestAssertions fails at the assertion that its seed chooses, on the world or on its T.
func TestAssertions(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		var one, other verify.T = w, w.T()
		if w.Seed() >= 10 {
			one, other = other, one
		}
		switch w.Seed() % 10 {
		case 1:
			verify.Equal(one, 1, 2)
		case 2:
			verify.Equal(one, 3, 4)
		case 3:
			verify.True(one, false)
		case 4:
			verify.NoError(one, io.EOF)
		case 5:
			wantPositive(one, -1)
		case 6:
			wantEven(other, one, 7)
		}
	})
}
