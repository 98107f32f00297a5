//go:build linux

package clitest

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/search/campaign/flaky"
)

// A test is steady only if worlds have run all of it and go test agrees. It is broken only if go
// test never passes it.
func TestFlakyJudgesOnlyWhatItControls(t *testing.T) {
	if testing.Short() {
		t.Skip("long: compares worlds with go test, for each test")
	}
	dir := filepath.Join("..", "..", "..", "..", "internal", "search", "campaign", "flaky", "testdata", "limits")
	before := filesBelow(t, dir)
	a := call{
		dir:  dir,
		env:  []string{"LIMITS_DIR=" + t.TempDir(), "GODEBUG="},
		args: []string{"flaky", "--json", "--runs=60", "--limit=1h", "--out", t.TempDir(), "./..."},
	}.run(t)
	var found struct{ Tests []flaky.Result }
	if err := json.Unmarshal([]byte(a.stdout), &found); err != nil || a.code != console.ExitFailed {
		t.Fatalf("%v, exit code %d, want %d, of\n%s%s", err, a.code, console.ExitFailed, a.stdout, a.stderr)
	}
	type judgement struct {
		verdict flaky.Verdict
		why     string
	}
	want := map[string]judgement{
		"TestSteady":           {flaky.Steady, ""},
		"TestSkipped":          {flaky.Skipped, "not today"},
		"TestBroken":           {flaky.Broken, "always"},
		"TestProgram":          {flaky.Unfit, "starting /bin/sh"},
		"TestLookPath":         {flaky.Unfit, "starting sh"},
		"TestAddress":          {flaky.Unfit, "192.0.2.1"},
		"TestRareProgram":      {flaky.Unfit, "starting /bin/sh"},
		"TestFlakyWithProgram": {flaky.Unfit, "starting /bin/sh"},
		"TestFailsOutside":     {flaky.Unfit, "the setting is wrong"},
		"TestSkippedInWorlds":  {flaky.Unfit, "go test runs it"},
		"TestNeverRunInWorlds": {flaky.Unfit, "go test runs it"},
		"TestStartsItself":     {flaky.Unfit, "starting "},
		"TestSeesGoTest":       {flaky.Unfit, "not plain go test"},
		"TestFailsOnceOutside": {flaky.Unfit, "bad luck"},
	}
	if slices.ContainsFunc(found.Tests, func(r flaky.Result) bool { return r.Test == "TestRecoveredC" }) {
		want["TestRecoveredC"] = judgement{flaky.Unfit, "written in C"} // where there is a C compiler
	}
	for _, r := range found.Tests {
		w := want[r.Test]
		if delete(want, r.Test); r.Verdict != w.verdict || !strings.Contains(r.Why, w.why) {
			t.Errorf("%s is %s because %q; want %s and %q", r.Test, r.Verdict, r.Why, w.verdict, w.why)
		}
	}
	for test := range want {
		t.Errorf("nothing is said of %s", test)
	}
	if after := filesBelow(t, dir); !slices.Equal(after, before) {
		t.Errorf("the module held %v, and holds %v now", before, after)
	}
}

func filesBelow(t *testing.T, dir string) (names []string) {
	t.Helper()
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, err error) error {
		names = append(names, name)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}
