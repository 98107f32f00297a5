package clitest

import (
	"regexp"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
)

func TestDoctor(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it builds and runs the self-check, and starts two servers")
	}
	a := call{args: []string{"doctor"}}.run(t)
	a.want(t, 0, "48 seeds agree, each run twice in 3 processes", "!FAIL")
	line := regexp.MustCompile(`^(ok    |note  |      )[A-Za-z -]{20}[^ ]`)
	names := []string{"go command", "supported release", "toolchain", "self-check", "self-check built", "self-check", "planted flaws", "time taken"}
	names = append(names, aboutServers()...)
	unfolded := strings.ReplaceAll(a.stdout, "\n"+strings.Repeat(" ", 26), " ")
	lines := strings.Split(strings.TrimSuffix(unfolded, "\n"), "\n")
	if len(lines) != len(names) {
		t.Fatalf("%d lines, want %d:\n%s", len(lines), len(names), a.stdout)
	}
	for i, l := range lines {
		if !line.MatchString(l) || !strings.HasPrefix(l[6:], names[i]+" ") {
			t.Errorf("line %q is not about %q, or not aligned", l, names[i])
		}
	}
}

// aboutServers returns the names of the doctor's last lines, which depend on what this machine has.
func aboutServers() []string {
	if stub.Probe() != nil {
		return []string{"real programs"}
	}
	if _, err := installed.Postgres(); err == nil {
		return []string{"real programs", "servers", "PostgreSQL", "Redis"}
	}
	if _, err := installed.Redis(); err == nil {
		return []string{"real programs", "PostgreSQL", "servers", "Redis"}
	}
	return []string{"real programs", "PostgreSQL", "Redis"}
}

// An environment that names the toolchain already does no harm.
func TestDoctorInItsOwnEnvironment(t *testing.T) {
	if testing.Short() {
		t.Skip("long: runs the self-check a second time")
	}
	call{env: asEnv(variables(t)), args: []string{"doctor"}}.run(t).want(t, 0, "planted flaws", "!FAIL")
}

func TestDoctorElsewhere(t *testing.T) {
	call{tree(t, map[string]string{"go.mod": goMod("example.com/m")}), nil, []string{"doctor"}}.run(t).
		want(t, 3, "ok    toolchain", "FAIL  self-check built", "no module here requires "+self.Module)
}
