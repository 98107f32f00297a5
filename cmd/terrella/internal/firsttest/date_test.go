package firsttest

import (
	"io"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/setup/explore"
	"github.com/terrella-go/terrella/internal/stack/stackplan"
)

func findingsWithStatus(status int) explore.Findings {
	row := explore.Row{Route: "POST /users", Outcome: explore.Refused}
	row.Request.Status = status
	return explore.Findings{Table: explore.Table{Routes: []explore.Row{row}}}
}

func TestLaterStartStaysOnlyIfItHelps(t *testing.T) {
	for _, c := range []struct {
		usual, today int
		want         bool
	}{{0, 400, true}, {0, 0, false}, {500, 400, false}} {
		s := &stackTest{Package: "e2e", found: findingsWithStatus(c.usual)}
		s.Plan = new(stackplan.Plan)
		s.tryToday(io.Discard, func(io.Writer) error {
			if !s.Start.Date.IsZero() {
				s.found = findingsWithStatus(c.today)
			}
			return nil
		})
		text := string(execute(stackTemplates, s))
		if got := strings.Contains(text, "Start: time.Date("); got != c.want || got == s.Start.Date.IsZero() {
			t.Errorf("for %+v, the start is %v, and the test is\n%s", c, s.Start, text)
		}
	}
}
