package setup

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/world/kernel/selfcheck"
)

// Reports that disagree, or that missed what was planted, end the command with exit code 4.
func TestDoctorJudges(t *testing.T) {
	report := func(process uint64) *selfcheck.Report {
		return &selfcheck.Report{Worlds: []selfcheck.World{{Seed: 1, Schedule: 2}}, CaughtWithin: true, ProcessHash: process}
	}
	for _, tt := range []struct {
		name string
		harm func(*selfcheck.Report)
		want string // empty: agreement
	}{
		{"agreement", func(*selfcheck.Report) {}, ""},
		{"hashes", func(r *selfcheck.Report) { r.Worlds[0].Schedule++ }, "seed 1 differs"},
		{"two runs", func(r *selfcheck.Report) { r.Divergence = "two runs of seed 1 differ\nfirst run" }, "two runs of seed 1 differ\n                          first run"},
		{"blind", func(r *selfcheck.Report) { r.CaughtWithin = false }, "blind"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			reports := []*selfcheck.Report{report(1), report(2)}
			tt.harm(reports[1])
			var out bytes.Buffer
			err := (&doctor{w: &out}).judge(reports)
			var e *console.ExitError
			switch {
			case tt.want == "":
				if err != nil || strings.Contains(out.String(), "FAIL") {
					t.Errorf("got %v and %q", err, out.String())
				}
			case !errors.As(err, &e) || e.Code != console.ExitNondeterministic || !strings.Contains(out.String(), "FAIL  self-check") || !strings.Contains(out.String(), tt.want):
				t.Errorf("got %v and %q, want exit code 4 and %q", err, out.String(), tt.want)
			}
		})
	}
}
