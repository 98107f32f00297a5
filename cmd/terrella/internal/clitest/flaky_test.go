//go:build linux

package clitest

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/search/campaign/flaky"
)

// Tests that fail now and then, each for a reason that is common, are all found by the default
// settings, and what decides is named.
func TestFlakyTestsAreFound(t *testing.T) {
	if testing.Short() {
		t.Skip("long: runs 300 worlds of twelve tests")
	}
	shop := filepath.Join("..", "..", "..", "..", "internal", "search", "campaign", "flaky", "testdata", "shop")
	a := call{dir: shop, args: []string{"flaky", "--json", "--out", t.TempDir()}}.run(t)
	var found struct{ Tests []flaky.Result }
	if err := json.Unmarshal([]byte(a.stdout), &found); err != nil || a.code != console.ExitFailed {
		t.Fatalf("%v, exit code %d, want %d, of\n%s%s", err, a.code, console.ExitFailed, a.stdout, a.stderr)
	}
	want := map[string]struct {
		verdict flaky.Verdict
		decides string
	}{
		"TestSleep":   {flaky.Late, "was delayed"},
		"TestPorts":   {flaky.Flaky, "gives a port that was closed"},
		"TestNames":   {flaky.Flaky, "the order of a map"},
		"TestSignal":  {flaky.Late, "(shop.TestSignal.func1) was delayed"},
		"TestFill":    {flaky.Steady, ""},
		"TestStock":   {flaky.Dependent, ""},
		"TestZone":    {flaky.Flaky, "the time zone of the machine is"},
		"TestDay":     {flaky.Flaky, "the day ends"},
		"TestWorkers": {flaky.Flaky, "shop.TestWorkers.func1"},
		"TestTimeout": {flaky.Late, "was delayed"},
		"TestFile":    {flaky.Flaky, "shop.TestFile.func1"},
		"TestNumbers": {flaky.Flaky, "a random choice"},
	}
	for _, r := range found.Tests {
		w, ok := want[r.Test]
		if delete(want, r.Test); !ok || r.Verdict != w.verdict || !strings.Contains(r.Turn, w.decides) {
			t.Errorf("%s is %s, and what decides is %q; want %s and %q\n%+v", r.Test, r.Verdict, r.Turn, w.verdict, w.decides, r)
		}
		if r.Verdict == flaky.Flaky || r.Verdict == flaky.Late {
			if _, err := os.Stat(r.File); err != nil {
				t.Errorf("%s: %v", r.Test, err)
			}
		}
	}
	for test := range want {
		t.Errorf("nothing is said of %s", test)
	}
}
