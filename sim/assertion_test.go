package sim_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/findings"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
)

// failedAssertion returns the report and the failure file of a seed of TestAssertions.
func failedAssertion(t *testing.T, seed int) (string, *plan.File) {
	t.Helper()
	dir := t.TempDir()
	out, _ := replayPlanted(t, nil, "-test.run=^TestAssertions$", fmt.Sprint("-sim.seed=", seed), "-sim.dir="+dir,
		"-sim.shrinktime=0")
	f, err := migrate.ReadFailure(filepath.Join(dir, "TestAssertions", fmt.Sprintf("failure-%x.json", seed)))
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return out, f
}

func TestAssertionsArePlacedAtTheLineOfTheTest(t *testing.T) {
	if testing.Short() {
		t.Skip("long: explains each failure in a process of its own")
	}
	source, err := os.ReadFile("testdata/planted/assertions_test.go")
	if err != nil {
		t.Fatal(err)
	}
	for name, firstSeed := range map[string]int{"World": 1, "T": 11} {
		t.Run(name, func(t *testing.T) {
			buckets := make(map[string]bool)
			for i, want := range []struct{ code, says string }{
				{"verify.Equal(one, 1, 2)", "not equal: got 1 want 2"},
				{"verify.Equal(one, 3, 4)", "not equal: got 3 want 4"},
				{"verify.True(one, false)", "not true"},
				{"verify.NoError(one, io.EOF)", "unexpected error: EOF"},
				{"wantPositive(one, -1)", "not true"},
				{"wantEven(other, one, 7)", "not equal: got 1 want 0"},
			} {
				out, file := failedAssertion(t, firstSeed+i)
				before, _, _ := strings.Cut(string(source), want.code)
				wantAll(t, out, fmt.Sprintf("in planted/assertions_test.go:%d\n", 1+strings.Count(before, "\n")), want.code)
				f := findings.FromFile(file, "")
				wantAll(t, f.Title(), want.says+", in "+want.code)
				if buckets[f.Key().ID] {
					t.Errorf("%s shares the bucket %s", want.code, f.Key().Text)
				}
				buckets[f.Key().ID] = true
			}
		})
	}
}

// Earlier releases placed a failure inside the library. Their files are still of the same failure, even if
// the message is of no help in telling that.
func TestFailureThatWasPlacedInTheLibrary(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds and replays another test")
	}
	_, f := failedAssertion(t, 3)
	const library = "github.com/terrella-go/terrella/sim/testdata/planted/verify."
	for fn, want := range map[string]string{"report": "the run is the same", "Equal": "fails in another way"} {
		f.Site, f.Message = plan.Site{Func: library + fn, File: "verify/verify.go", Line: 27}, "other words"
		name := filepath.Join(t.TempDir(), "kept.json")
		if err := f.WriteFile(name); err != nil {
			t.Fatal(err)
		}
		out, _ := replayPlanted(t, nil, "-test.run=^TestAssertions$", "-sim.replay="+name)
		wantAll(t, out, want)
	}
}
