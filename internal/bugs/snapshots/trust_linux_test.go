package snapshots

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

func TestWorldsThatChangeVariablesRunInTheTestsProcess(t *testing.T) {
	const count = `counted (\d+)`
	without := passes(t, "global", off)
	for _, subject := range []string{"global", "captured"} {
		with := passes(t, subject)
		with.says(t, "because the worlds change a variable that outlives them")
		if with.number(count) < len(with.hashes) || with.number(count) != without.number(count) {
			t.Errorf("%s has counted %d worlds; want %d", subject, with.number(count), without.number(count))
		}
	}
}

func TestSnapshotsAreTakenAnewAfterOneChange(t *testing.T) {
	r := passes(t, "flag")
	r.says(t, "restarted true")
	if want := len(r.hashes) - 2; r.resumed() != want { // all but the first world, and the one that sets the flag
		t.Errorf("%d worlds have used snapshots; want %d", r.resumed(), want)
	}
}

func TestObstaclesAreNamed(t *testing.T) {
	for _, c := range []struct{ subject, flag, reason string }{
		{"tempdir", "-test.v", "a world has changed a real file"},
		{"mapping", "-test.v", "the test's process has mapped memory"},
		{"plain", "-test.cpuprofile=" + filepath.Join(t.TempDir(), "cpu"), "the run has coverage, a profile"},
	} {
		r := passes(t, c.subject, c.flag)
		r.says(t, "each world runs from the start, because "+c.reason)
		if r.resumed() > 0 {
			t.Errorf("%s has used snapshots", c.subject)
		}
	}
}

func TestOtherGoroutinesDoNotRunInCopies(t *testing.T) {
	r := passes(t, "background")
	r.says(t, "continued from snapshots")
	text, err := os.ReadFile(r.path(fmt.Sprint("numbers", r.Process.Pid)))
	must(t, err)
	for i, number := range strings.Fields(string(text)) {
		if number != strconv.Itoa(i) {
			t.Fatalf("line %d has the number %s", i, number)
		}
	}
}

const mismatch = "took another course from a snapshot than from the start"

func TestFailureOfABranchAloneIsNone(t *testing.T) {
	r := passes(t, "imagined")
	r.says(t, mismatch)
	wantSameWorlds(t, r, passes(t, "imagined", off))
}

func TestWrongBranchesHideNoFailure(t *testing.T) {
	r := complete(t, "hidden", "-sim.parallel=1", "-sim.shrinktime=0")
	r.says(t, mismatch)
	r.says(t, "the planted failure")
	r.says(t, "(in the sweep)") // without a number, since the sweep itself was over
}

func TestVerifyComparesEachBranch(t *testing.T) {
	r := passes(t, "plain", "-sim.verify")
	if compared := r.number(`(\d+) also ran from the start`); compared != len(r.hashes)-1 {
		t.Errorf("%d of %d worlds were compared", compared, len(r.hashes))
	}
}
