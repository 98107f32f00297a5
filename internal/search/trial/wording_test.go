package trial

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/runner/options"
)

var update = flag.Bool("update", false, "write the golden files anew")

// TestWording compares what the user is told in each row of the tables with the files in testdata.
func TestWording(t *testing.T) {
	if options.Versions().Race {
		t.Skip("some reports say whether this binary has the race detector")
	}
	var replays, verifications strings.Builder
	add := func(b *strings.Builder, name, text string) {
		fmt.Fprintf(b, "== %s\n%s\n\n", name, strings.TrimSpace(text))
	}
	for _, row := range replayRows {
		switch _, trial := row.search(t); {
		case trial.Shown().Failure != nil:
			add(&replays, row.name, trial.FailedAgain(nil, report.Screen))
		case trial.Shown().Divergence == "":
			add(&replays, row.name, trial.Passing())
		}
	}
	for _, row := range verifyRows {
		if _, trial, v := row.verify(t); v != nil {
			add(&verifications, row.name, trial.DescribeFix("TestStore", v))
		}
	}
	_, trial, v := verifyOtherCall(t, in(ownWorld, failsOtherwise))
	add(&verifications, "another call of the test fails", trial.DescribeFix("TestStore", v))

	now := options.Versions()
	portable := strings.NewReplacer(now.Platform, "GOOS/GOARCH", now.Go, "GOVERSION")
	checkGolden(t, "replay.golden", portable.Replace(replays.String()))
	checkGolden(t, "verify.golden", portable.Replace(verifications.String()))
}

func checkGolden(t *testing.T, name, got string) {
	t.Helper()
	name = filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(name, []byte(got), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	wanted := strings.Split(string(want), "\n== ")
	for i, section := range strings.Split(got, "\n== ") {
		if i < len(wanted) && section != wanted[i] {
			t.Errorf("%s has\n%s\nbut the report is now\n%s", name, wanted[i], section)
			break
		}
	}
	if got != string(want) {
		t.Errorf("%s is out of date; if the new wording is right, run this test with -update", name)
	}
}
