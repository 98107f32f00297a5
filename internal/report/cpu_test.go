package report

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/results"
)

func TestOnlyCostlyWorldsTellTheirCPU(t *testing.T) {
	const percent = 100 * time.Millisecond
	cpu := results.CPU{
		Nodes: map[string]time.Duration{
			"db": 50 * percent, "a": 5 * percent, "b": 5 * percent, "c": 4 * percent, "d": 3 * percent,
			"e": 2 * percent, "f": percent, "g": percent,
		},
		Checks:    map[string]time.Duration{"invariant sound": 29 * percent, "the checker": percent / 10},
		Functions: map[string]time.Duration{"scrypt.Key (login.go:7)": 45 * percent, "api.sum": 5 * percent},
	}
	want := "sim: T: CPU of nodes: db 50%, a 5%, b 5%, c 4%, d 3%, e 2%, others 2%\n" +
		"sim: T: CPU of checks: invariant sound 29%\n" +
		"sim: T: CPU of functions: scrypt.Key (login.go:7) 45%\n"
	if got := cpuText("T", cpu, 10); got != want {
		t.Errorf("costly worlds say\n%swant\n%s", got, want)
	}
	if got := cpuText("T", cpu, 1000); got != "" {
		t.Errorf("cheap worlds say %s", got)
	}
}
