package fuzz

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/search/campaign"
)

func TestSummaryOfAStatus(t *testing.T) {
	s := campaign.Status{Elapsed: 10 * time.Second, Seeds: 40, Virtual: time.Hour, Failures: 3, Buckets: 1, Checks: 2, Deaths: 1, Looking: 1}
	const want = "40 seeds, 4 worlds/s, virtual 1h0m0s, 3 failures in 1 bucket (1 being looked into), 2 checks reached, 1 worker replaced"
	if got := summaryOf(s); got != want {
		t.Errorf("%s; want %s", got, want)
	}
}

func TestRatesOfSlowWorlds(t *testing.T) {
	for took, want := range map[time.Duration]string{
		time.Second: "10 worlds/s", 20 * time.Second: "30 worlds/min", 20 * time.Minute: "30 worlds/h",
	} {
		if got := rate(10, took); got != want {
			t.Errorf("10 worlds in %v: %s; want %s", took, got, want)
		}
	}
}

func TestStatusChangesOnlyWithTheCampaign(t *testing.T) {
	s := campaign.Status{Elapsed: 5 * time.Second}
	status := (&fuzz{duration: time.Minute}).status(func() campaign.Status { return s })
	check := func(want string) {
		t.Helper()
		if got, _ := status(); got != want {
			t.Errorf("at %v: %s; want %s", s.Elapsed, got, want)
		}
	}
	check("running the first worlds")
	const one = "1 seed, 6 worlds/min, virtual 0s, 0 failures in 0 buckets"
	s.Elapsed, s.Seeds = 10*time.Second, 1
	check(one)
	s.Elapsed = 30 * time.Second
	check(one)
	s.Doing = "TestShop: minimizing"
	check(one + "; TestShop: minimizing")
}

func TestOnlyATimedCampaignBeginsWithStorms(t *testing.T) {
	for f, want := range map[*fuzz]uint64{
		{sweep: sweepWithRuns}:                   8,
		{sweep: sweepWithRuns, runs: 100}:        64,
		{sweep: sweepWithRuns, sweepGiven: true}: 64,
		{sweepGiven: true}:                       0,
	} {
		if got := f.mix()(32); got != want {
			t.Errorf("--runs %d, --sweep %d (given: %t): 32 storms have %d steps of sweeps; want %d",
				f.runs, f.sweep, f.sweepGiven, got, want)
		}
	}
}
