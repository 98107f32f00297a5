package firsttest

import (
	"io"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/stack/stackplan"
)

func TestFailedStartRepeatsHowToMakeDotenv(t *testing.T) {
	old := stackplan.Make
	t.Cleanup(func() { stackplan.Make = old })
	stackplan.Make = func(stackplan.Request) (*stackplan.Plan, error) {
		return &stackplan.Plan{Services: []stackplan.Service{
			{Name: "api", Kind: stackplan.Program, Sample: ".env.example"},
			{Name: "worker", Kind: stackplan.Program, Sample: ".env.example"},
		}}, nil
	}
	dir := t.TempDir()
	t.Chdir(dir)
	check := func(what string, a *attempt, want int) {
		t.Helper()
		var s stackTest
		s.Dir, s.Top, s.Files = dir, dir, []string{"compose.yaml"}
		if err := s.Settle(); err != nil {
			t.Fatal(err)
		}
		advice := s.verdict(io.Discard, a, usualName).Error()
		if got := strings.Count(advice, "cp .env.example .env"); got != want {
			t.Errorf("%s, the advice has the command %d times; want %d:\n%s", what, got, want, advice)
		}
	}
	failed := &attempt{failure: new(plan.File)}
	check("after a failed start", failed, 1)
	check("after a failed build", new(attempt), 0)
	if err := wholefile.Write(".env", nil); err != nil {
		t.Fatal(err)
	}
	check("with a .env", failed, 0)
}
