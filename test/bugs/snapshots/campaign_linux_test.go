package snapshots

import (
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/sweep"
)

// runCampaign runs a few storms of a subject in two workers, and some worlds of sweeps after each. It returns the
// campaign's sums and its notes.
func runCampaign(t *testing.T, flags ...string) (campaign.Status, string) {
	const storms, stepsPerStorm = 4, 4
	adoptOrphans(t)
	var mu sync.Mutex
	var notes strings.Builder
	c, err := campaign.New(campaign.Config{
		Packages: []*campaign.Package{{Path: "snapshots", Dir: ".", Binary: executable(t), Tests: []string{"TestSubject"}}},
		Args:     flags, Workers: 2, Orderly: true, Seed: 1,
		Queue: &campaign.Local{Limit: storms}, Sweep: sweep.Fixed(stepsPerStorm),
		Note: func(line string) {
			mu.Lock()
			defer mu.Unlock()
			notes.WriteString(line + "\n")
		},
	})
	must(t, err)
	must(t, c.Run(t.Context()))
	wantNoProcesses(t)
	return c.Status(), notes.String()
}

func TestCampaignsAreTheSame(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs a campaign with a real program twice")
	}
	if err := lacksC(); err != nil {
		t.Skip(err)
	}
	program := compiled(t)
	without, _ := runCampaign(t, "-subject=none", program, off)
	with, _ := runCampaign(t, "-subject=none", program)
	with.Elapsed, without.Elapsed = 0, 0
	if with != without || with.Swept == 0 {
		t.Errorf("the campaign has the sums %+v with snapshots, and %+v without", with, without)
	}
	if _, err := os.Stat(mishapFile(strings.TrimPrefix(program, "-program="), "none")); err != nil {
		t.Errorf("no world has run in a branch: %v", err)
	}
}

func TestCampaignGivesUpWrongSnapshots(t *testing.T) {
	for subject, fails := range map[string]bool{"imagined": false, "hidden": true} {
		if status, notes := runCampaign(t, "-subject="+subject); (status.Failures > 0) != fails {
			t.Errorf("the %s bug gives %d failures, and these notes:\n%s", subject, status.Failures, notes)
		}
	}
}
