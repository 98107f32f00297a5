package fuzz

import (
	"fmt"
	"sync"
	"time"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/search/campaign"
)

// status returns a function that says how far a campaign has come. Its text changes only when something has
// happened, so the rate is that at the end of the last world.
func (f *fuzz) status(now func() campaign.Status) func() (string, float64) {
	var last campaign.Status
	return func() (string, float64) {
		s := now()
		elapsed := s.Elapsed
		if s.Seeds == last.Seeds {
			s.Elapsed = last.Elapsed
		}
		last = s
		text := summaryOf(s)
		if s.Seeds == 0 {
			text = "running the first worlds"
		}
		if f.duration > 0 && elapsed > f.duration {
			text += fmt.Sprintf("; finishing, by %v at the latest", f.duration+campaign.Grace(f.duration))
		}
		if s.Doing != "" {
			text += "; " + s.Doing
		}
		if f.duration > 0 {
			return text, float64(elapsed) / float64(f.duration)
		}
		return text, float64(s.Seeds) / float64(max(f.runs*uint64(s.Targets), 1))
	}
}

// rate returns the speed of some worlds, in the shortest unit of time that has two of them.
func rate(worlds uint64, took time.Duration) string {
	perSecond := float64(worlds) / took.Seconds()
	switch {
	case perSecond >= 2:
		return fmt.Sprintf("%.0f worlds/s", perSecond)
	case 60*perSecond >= 2:
		return fmt.Sprintf("%.0f worlds/min", 60*perSecond)
	}
	return fmt.Sprintf("%.3g worlds/h", 3600*perSecond)
}

func summaryOf(s campaign.Status) string {
	text := source.Count(s.Seeds, "seed")
	if s.Swept > 0 {
		text += " and " + source.Count(s.Swept, "world") + " of sweeps"
	}
	if s.Seeds > 0 && s.Elapsed > 0 {
		text += ", " + rate(s.Seeds+s.Swept, s.Elapsed)
	}
	text += fmt.Sprintf(", virtual %v, %s in %s",
		s.Virtual.Round(time.Second), source.Count(s.Failures, "failure"), source.Count(s.Buckets, "bucket"))
	if s.Looking > 0 {
		text += fmt.Sprintf(" (%d being looked into)", s.Looking)
	}
	if s.Skipped > 0 {
		text += fmt.Sprintf(", %s skipped", source.Count(s.Skipped, "world"))
	}
	if s.Accepted > 0 {
		text += fmt.Sprintf(", %s with accepted failures", source.Count(s.Accepted, "world"))
	}
	if s.Checks > 0 {
		text += fmt.Sprintf(", %s reached", source.Count(s.Checks, "check"))
	}
	if s.Deaths > 0 {
		text += fmt.Sprintf(", %s replaced", source.Count(s.Deaths, "worker"))
	}
	return text
}

// A judging says how many tests have a verdict, and what is done for the one whose verdict is printed next.
type judging struct {
	console.Count
	doing sync.Map // texts, by the places of the tests in the order of their verdicts
}

func (j *judging) status() (string, float64) {
	text, done := j.Status()
	if doing, ok := j.doing.Load(int(j.Done.Load())); ok {
		text = fmt.Sprintf("%s; %s", text, doing)
	}
	return text, done
}
