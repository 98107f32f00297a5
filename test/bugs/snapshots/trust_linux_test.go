package snapshots

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/search/worker"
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

func TestWhatWorldsHandToTheTestIsNotLost(t *testing.T) {
	const count = `counted (\d+)`
	want := passes(t, "file", off).number(count)
	for _, c := range []struct{ subject, reason string }{
		{"file", "write to /"}, {"pipe", "write to pipe:"}, {"channel", "wake a goroutine"},
	} {
		with := passes(t, c.subject)
		with.says(t, "because the worlds "+c.reason)
		if got := with.number(count); got < want || want == 0 {
			t.Errorf("the %s has got %d values; want %d\n%s", c.subject, got, want, &with.output)
		}
	}
}

func TestWhatBranchesPrintIsShown(t *testing.T) {
	r := passes(t, "prints", "-test.v=false")
	if lines := strings.Count(r.output.String(), "the world has ended"); lines <= len(r.hashes) { // one run warms up
		t.Errorf("%d worlds have printed %d lines", len(r.hashes), lines)
	}
}

func TestTheLogOfTheGoCommandIsNoObstacle(t *testing.T) {
	r := passes(t, "reads", "-test.testlogfile="+filepath.Join(t.TempDir(), "log"))
	if r.resumed() != len(r.hashes)-1 {
		t.Error(&r.output)
	}
}

func TestSnapshotsAreTakenAnewAfterOneChange(t *testing.T) {
	r := passes(t, "flag")
	r.says(t, "restarted true")
	if want := len(r.hashes) - 2; r.resumed() != want { // all but the first world, and the one that sets the flag
		t.Errorf("%d worlds have used snapshots; want %d", r.resumed(), want)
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

// The server loses its notes only in copies. If those were believed, the references would seem to show a race.
func TestWrongReferencesAreNotBelieved(t *testing.T) {
	if testing.Short() {
		t.Skip("long: all of its worlds run from the start")
	}
	r := passes(t, "forgetful")
	r.says(t, mismatch)
	if r.references() > 0 {
		t.Error(&r.output)
	}
	const early = 8 // worlds, among which is the one that differs
	without := passes(t, "forgetful", off)
	r.hashes, without.hashes = r.hashes[early:], without.hashes[early:]
	wantSameWorlds(t, r, without)
}

func TestNondeterminismIsNotBlamedOnSnapshots(t *testing.T) {
	r := complete(t, "random")
	r.says(t, "is not deterministic")
	if strings.Contains(r.output.String(), mismatch) {
		t.Error(&r.output)
	}
}

func TestWrongBranchesHideNoFailure(t *testing.T) {
	r := complete(t, "hidden", "-sim.parallel=1", "-sim.shrinktime=0")
	r.says(t, mismatch)
	r.says(t, "the planted failure")
	r.says(t, "(in the sweep)") // without a number, since the sweep itself was over
}

// The edit has replaced the call that the saved fault waits for, so only a sweep finds the failure again.
func TestWrongBranchesConfirmNoFix(t *testing.T) {
	found := complete(t, "hidden", off, "-sim.shrinktime=0")
	files, _ := filepath.Glob(found.path("failures/*/*.json"))
	if len(files) != 1 {
		t.Fatalf("the failure has the files %q:\n%s", files, &found.output)
	}
	w := startWorker(t, "-subject=edited", "-sim.parallel=1", "-sim.dir=none")
	a, err := w.Ask(t.Context(), worker.Request{Verify: &worker.Verify{File: files[0], Runs: 1}}, nil)
	must(t, err)
	if a.Verified == nil {
		t.Fatal(a.Report)
	}
	// The sweep passes in its branches, and they run again after the test's own worlds.
	for i, tally := range a.Verified.Tallies {
		if isLast := i == len(a.Verified.Tallies)-1; (tally.Same > 0) != isLast {
			t.Errorf("want the failure only in the last row of the table:\n%s", a.Report)
		}
	}
}

func TestVerifyComparesEachBranch(t *testing.T) {
	r := passes(t, "plain", "-sim.verify")
	if compared := r.number(`(\d+) also ran from the start`); compared != len(r.hashes)-1 {
		t.Errorf("%d of %d worlds were compared", compared, len(r.hashes))
	}
}
