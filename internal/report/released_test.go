package report

import (
	"os"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/results"
)

// Users compare files of -sim.hashes with those of earlier runs, so a line keeps its form.
func TestHashLinesKeepTheirForm(t *testing.T) {
	want, err := os.ReadFile("testdata/released/hashes.txt")
	if err != nil {
		t.Fatal(err)
	}
	o := results.Outcome{Seed: 0x2a, Steps: 318, Elapsed: 64 * time.Second, Schedule: 0xa1, Events: 0xfedcba9876543210}
	if got := HashLine("TestLedger/two_accounts", &o) + "\n"; got != string(want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
