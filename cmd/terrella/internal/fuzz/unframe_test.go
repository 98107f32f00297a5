package fuzz

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func unframed(pieces ...string) string {
	var b strings.Builder
	u := &unframer{to: &b}
	for _, piece := range pieces {
		u.Write([]byte(piece))
	}
	u.flush()
	return b.String()
}

const framedOutput = `=== RUN   races
    sim: races: wrote a baseline
        added: a finding
    existing.go:63: sim: races has 1 finding:
        1. no serial order
            api.go:7: FAIL
--- FAIL: races (36.61s)
FAIL
panic: oh`

func TestUnframer(t *testing.T) {
	const want = `sim: races: wrote a baseline
    added: a finding

sim: races has 1 finding:
1. no serial order
    api.go:7: FAIL
panic: oh
`
	if diff := cmp.Diff(want, unframed(framedOutput)); diff != "" {
		t.Errorf("the output differs (-want +got):\n%s", diff)
	}
}

func FuzzUnframer(f *testing.F) {
	f.Add(framedOutput[:30], framedOutput[30:])
	f.Fuzz(func(t *testing.T, first, second string) {
		if got, want := unframed(first, second), unframed(first+second); got != want {
			t.Errorf("two writes give %q, and one gives %q", got, want)
		}
	})
}
