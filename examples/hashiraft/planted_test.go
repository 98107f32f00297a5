package hashiraft

import (
	"strings"
	"testing"

	"github.com/terrella-go/terrella/examples/internal/planted"
)

// TestFix runs one world of each test on both forms. Only the one with the bug may fail.
func TestFix(t *testing.T) {
	for _, bug := range []struct{ test, env string }{
		{"TestDefaultStorm", "HASHIRAFT_FORGET_VOTES=1"},
		{"TestFaithfulVoters", "HASHIRAFT_FORGET_VOTES=1"},
		{"TestHashiRaft", "HASHIRAFT_FORGET_VOTES=1"},
		{"TestManyWriters", "HASHIRAFT_FAST_HEARTBEATS=1"},
	} {
		t.Run(bug.test, func(t *testing.T) { planted.Compare(t, bug.test, bug.env) })
	}
}

// TestForgottenVote: servers that forget in a crash whom they voted for elect two leaders for a
// term, and TestHashiRaft finds it. What it prints to paste fails in the same way every time: with the
// same message, at the same step and virtual time.
func TestForgottenVote(t *testing.T) {
	if testing.Short() {
		t.Skip("long: searches for a rare bug")
	}
	found := planted.Repeats(t, "TestHashiRaft", "HASHIRAFT_FORGET_VOTES=1", 10)
	if !strings.HasPrefix(found, "election safety: ") && !strings.HasPrefix(found, "state-machine safety: ") {
		t.Fatalf("found %q; want a violation of election safety or state-machine safety", found)
	}
}
