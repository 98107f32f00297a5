package register

import (
	"testing"

	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/sim"
)

// TestFix runs one world of TestRegister on both forms. Only the one with the mistake may fail.
func TestFix(t *testing.T) { planted.Compare(t, "TestRegister", "REGISTER_BUG=1") }

func TestPlanted(t *testing.T) {
	planted.Check(t, planted.Bug{
		Test: "TestRegister", Env: "REGISTER_BUG=1", Faults: 3, Operations: 6, Nodes: []string{"a", "b", "c"},
		Timeline: `undone by the crash: the directory was not synced +statefile/statefile.go:\d+`,
	})
}

// TestEarlyAcknowledgement is TestRegister with the bug: servers acknowledge before they sync. Its worlds have to find it; terrella fuzz reports it.
func TestEarlyAcknowledgement(t *testing.T) {
	if testing.Short() {
		t.Skip("long: searches for a rare bug")
	}
	sim.Config{Planted: true, Expect: `^(stale read|lost write) on the register`, Runs: 5000}.Test(t, world(true))
}
