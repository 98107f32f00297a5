package runner

import (
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/report"
)

// A sweep may be interrupted or killed at any time. So it writes its overview and its routes as it goes.

// interim says when that was last done.
type interim struct {
	at       time.Time
	findings int
}

// saveInterim is called after each world. It writes them now and then, and after a new finding.
func (s *testSearch) saveInterim() {
	const pause = 2 * time.Second
	s.t.Helper()
	findings := s.announced.Len() + len(s.found)
	if time.Since(s.interim.at) >= pause || findings != s.interim.findings {
		s.writeInterim()
		s.interim = interim{time.Now(), findings}
	}
}

func (s *testSearch) writeInterim() {
	s.t.Helper()
	if s.comparison() == nil {
		return
	}
	s.writeInterimOverview()
	if !s.isOfSuite() {
		return
	}
	s.writeResult(nil)
	text := "so far, " + strings.Join(s.sum.Serial.CheckedSoFar(), "\n") + "\n"
	switch {
	case s.found != nil:
		text += s.findingsSoFar().Interrupted()
	case s.UpdatesBaseline():
		text += s.howToContinueUpdate()
	default:
		text += "To continue the search:\n    " + report.FuzzCommand(s.t.Name())
	}
	s.progress.afterwards.Store(text)
}

func (s *testSearch) howToContinueUpdate() string {
	return "the baseline has the findings so far, and may lack others. To continue it:\n" +
		report.UpdateCommand(s.t.Name())
}
