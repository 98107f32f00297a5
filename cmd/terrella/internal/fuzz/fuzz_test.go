package fuzz

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/campaign"
)

func TestSummaryOfAStatus(t *testing.T) {
	s := campaign.Status{Elapsed: 10 * time.Second, Seeds: 40, Virtual: time.Hour, Failures: 3, Buckets: 1, Checks: 2, Deaths: 1, Looking: 1}
	const want = "40 seeds, 4 worlds/s, virtual 1h0m0s, 3 failures in 1 bucket (1 being looked into), 2 checks reached, 1 worker replaced"
	if got := summaryOf(s); got != want {
		t.Errorf("%s; want %s", got, want)
	}
}
