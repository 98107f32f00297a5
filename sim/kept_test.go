package sim_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// keep has a planted test fail, and returns the folder of failure files and the file.
func keep(t *testing.T, test string) (dir, name string) {
	t.Helper()
	dir = t.TempDir()
	out, code := replayPlanted(t, nil, "-test.run=^"+test+"$", "-sim.dir="+dir)
	files, _ := filepath.Glob(filepath.Join(dir, test, "*.json"))
	if code != 1 || len(files) != 1 {
		t.Fatalf("exit code %d and files %q; want 1 and a file:\n%s", code, files, out)
	}
	return dir, files[0]
}

// A failure file that no longer fits the program is neither a failure of the new program, nor a sign that
// the bug is gone.
func TestKeptFailuresThatNoLongerFit(t *testing.T) {
	if testing.Short() {
		t.Skip("long: finds and keeps a failure for each case")
	}
	dir, _ := keep(t, "TestOrders")
	for _, test := range []struct {
		changed string
		code    int
		want    string
	}{
		{"repaired", 0, "no longer fails: the program has changed since the failure was recorded, and "},
		{"type", 0, "is no string"},
		{"range", 0, "is none that IntRange(0, 40) draws"},
		{"choice", 0, "is none that SampledFrom(3 int) draws"},
		{"name", 1, "names server, and the nodes are [store client1]"},
		{"label", 1, `the operations of client1 have values for "order", and it draws "size"`},
		{"clients", 1, "there are operations of the client client1, and the nodes are [server]"},
	} {
		t.Run(test.changed, func(t *testing.T) {
			out, code := replayPlanted(t, []string{"CHANGED=" + test.changed}, "-test.run=^TestOrders$", "-sim.dir="+dir, "-sim.runs=1", "-test.v")
			wantAll(t, out, test.want)
			// The bug is still there, and new seeds find it.
			again := test.changed == "name" || test.changed == "label"
			if code != test.code || strings.Contains(out, "failed again") != again || test.changed != "repaired" && strings.Contains(out, "no longer fails") {
				t.Errorf("exit code %d, want %d:\n%s", code, test.code, out)
			}
		})
	}
}

// A harmless edit moves what a fault meets. The failure is still found.
func TestKeptFailuresOutliveHarmlessEdits(t *testing.T) {
	_, name := keep(t, "TestPhase")
	f := readFile(t, name)
	if near := f.Shrunk.Near; near[0] == 0 || near[0] >= near[1] {
		t.Errorf("%d of %d runs near the failure fail; want some", near[0], near[1])
	}
	for _, period := range []int{45, 47, 48, 49, 51, 53, 60, 75} {
		out, code := replayPlanted(t, []string{fmt.Sprintf("CHANGED=%dms", period)}, "-test.run=^TestPhase$", "-sim.replay="+name)
		if code != 1 || !strings.Contains(out, "killed in the middle of a write") {
			t.Errorf("with a period of %d ms: exit code %d:\n%s", period, code, out)
		}
	}
}

// What the report lists as an operation is what one goroutine has drawn.
func TestOperationsOfSeveralGoroutines(t *testing.T) {
	_, name := keep(t, "TestTwoAtATime")
	f := readFile(t, name)
	drawn := regexp.MustCompile(`x=(\d+) y=(\d+)`).FindStringSubmatch(f.Message)
	for _, op := range *f.Plan.Operations {
		if len(op.Draws) == 2 && string(op.Draws[0].Value) == drawn[1] && string(op.Draws[1].Value) == drawn[2] {
			return
		}
	}
	t.Errorf("%q, and the operations are %+v", f.Message, *f.Plan.Operations)
}

// A failure is told and kept before the time of the tests is over, and before a search is.
func TestFailuresAreNotLostToTheTimeOut(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs until a time-out of 20 seconds is near")
	}
	dir := t.TempDir()
	// Without -v, the command for a replay would come early only if the work on the report happened to take a second.
	out, code := replayPlanted(t, nil, "-test.run=^TestSlow$", "-sim.dir="+dir, "-test.timeout=20s", "-test.v")
	told, report, found := strings.Cut(out, "TestSlow failed at seed")
	if code != 1 || !found || strings.Contains(out, "timed out") || !strings.Contains(report, "to see it again:") {
		t.Errorf("exit code %d:\n%s", code, out)
	}
	wantAll(t, told, "sim: TestSlow fails at seed 0x", "it is never right", "-sim.replay=")
	if files, _ := filepath.Glob(filepath.Join(dir, "TestSlow", "*.json")); len(files) != 1 {
		t.Errorf("files %q; want one", files)
	}
}

// The first run of a seed may be another because it fills a cache. If that goes on it is no cache.
func TestCachesAreNoNondeterminism(t *testing.T) {
	for runs, want := range map[string]int{"3": 0, "10": 1} {
		if out, code := replayPlanted(t, nil, "-test.run=^TestCache$", "-sim.verify", "-sim.runs="+runs); code != want {
			t.Errorf("%s worlds: exit code %d; want %d:\n%s", runs, code, want, out)
		}
	}
}

func TestEventuallyBoundsItsFunction(t *testing.T) {
	out, _ := replayPlanted(t, nil, "-test.run=^TestBlockedForEver$", quickly())
	wantAll(t, out, "it answers: did not come true within 1m0s, and its function had still not returned",
		"virtual time 2m0s")
}

// Names of tests lead nowhere.
func TestFilesOfOddlyNamedTests(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "sim")
	if err := os.Mkdir(dir, 0o777); err != nil {
		t.Fatal(err)
	}
	if out, code := replayPlanted(t, nil, "-test.run=^TestOddNames$", "-sim.dir="+dir); code != 1 {
		t.Fatalf("exit code %d:\n%s", code, out)
	}
	for _, folder := range []string{"%2E%2E/%2E%2E/outside", "a%3Ab", "%63on"} {
		if files, _ := filepath.Glob(filepath.Join(dir, "TestOddNames", filepath.FromSlash(folder), "*.json")); len(files) != 1 {
			t.Errorf("%s holds %q; want one file", folder, files)
		}
	}
	if beside, _ := os.ReadDir(filepath.Dir(dir)); len(beside) != 1 {
		t.Errorf("beside the folder is %v", beside)
	}
}
