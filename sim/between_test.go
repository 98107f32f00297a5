package sim_test

import "testing"

// Worlds share the variables of tests, and those alone. Where that shows, the report says so.
func TestVariablesOfTestsOutliveWorlds(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs several tests in processes of their own")
	}
	const shared = "Worlds share the package-level variables of _test.go files"
	out, _ := replayPlanted(t, nil, "-test.run=^TestNondeterminism$")
	wantAll(t, out, "is not deterministic", shared)
	out, _ = replayPlanted(t, nil, "-test.run=^TestFailsOnce$")
	wantAll(t, out, "the second id", "did not fail in the same way", shared)
}
