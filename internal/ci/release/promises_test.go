package main

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func here(t *testing.T) repository { return repository(must(filepath.Abs("../../.."))(t)) }

func TestReleasesKeepWorking(t *testing.T) {
	r := here(t)
	for _, line := range must(must(readTree(string(r)))(t).breaks(r.path(releasedDir)))(t) {
		t.Error(line)
	}
	if t.Failed() {
		t.Log("Programs and scripts of these releases would break. Keep the old name, and mark it as deprecated.")
	}
}

// The guard must be able to fail: one name of each kind is taken away.
func TestRemovalsAreFound(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it compiles the simulator and the command once more")
	}
	r := here(t)
	overlay := make(map[string][]byte)
	plant := func(file, old, new string) {
		t.Helper()
		name := r.path(file)
		if overlay[name] == nil {
			overlay[name] = must(os.ReadFile(name))(t)
		}
		if !bytes.Contains(overlay[name], []byte(old)) {
			t.Fatalf("%s has no %s", file, old)
		}
		overlay[name] = bytes.ReplaceAll(overlay[name], []byte(old), []byte(new))
	}
	plant("antithesis/lifecycle/lifecycle.go", "func SendEvent(", "func sendEvent(")
	plant("cmd/terrella/main.go", "demo.Command(),", "")
	plant("cmd/terrella/main.go", `"`+mainModule+`/cmd/terrella/internal/demo"`, "")
	plant("cmd/terrella/internal/firsttest/init.go", `"file", `, `"name", `)
	plant("internal/runner/options/options.go", `"sim.hashes"`, `"sim.sums"`)
	plant("nats/internal/fleet/access.go", `"NATS_NKEY"`, `"NATS_SEED"`)
	plant("nats/terrella-nats/main.go", `"lease"`, `"term"`)
	plant("mcp/terrella-mcp/server.go", `"explain"`, `"why"`)
	plant("mcp/terrella-mcp/main.go", `"command"`, `"program"`)
	plant("internal/base/cache/limit.go", `"TERRELLA_CACHE_SIZE"`, `"TERRELLA_CACHE_LIMIT"`)
	plant("internal/worker/process.go", `"TERRELLA_CACHE_SIZE"`, `"TERRELLA_CACHE_LIMIT"`)
	plant("sim/compose/options.go", "func EnvFile(", "func VariablesFile(")
	plant("sim/compose/plan.go", ": EnvFile,", ": VariablesFile,")
	plant("internal/existing/existing.go", "compose.EnvFile(", "compose.VariablesFile(")
	plant("sim/services/options.go", "func ReplicaOf(", "func FollowerOf(")
	plant("cmd/terrella/internal/setup/pull.go", `"archive"`, `"tar"`)
	plant("internal/runner/options/options.go", `"sim.keepgoing"`, `"sim.all"`)
	plant("sim/acceptfile.go", ") AcceptFile(", ") AcceptSaved(")
	plant("sim/services/options.go", "func Platform(", "func Provider(")
	plant("cmd/terrella/internal/setup/pull.go", `"modules"`, `"libraries"`)
	plant("sim/workload/bank.go", "Accounts", "Ledgers") // a field of a generic type
	found := must(must(readTreeWith(string(r), overlay))(t).breaks(r.path(releasedDir)))(t)
	for release, names := range map[string][]string{
		"903b581": {
			"antithesis/lifecycle: SendEvent", "terrella demo", "terrella init --file", "go test -sim.hashes",
			"$TERRELLA_HASHES", "$NATS_NKEY", "terrella-nats --lease", "terrella mcp: tool explain",
		},
		"69b53bd": {
			"sim/compose: EnvFile", "sim/services: ReplicaOf", "sim/workload: Bank.Accounts",
			"terrella demo", "go test -sim.hashes", "$TERRELLA_CACHE_SIZE", "terrella-mcp -command",
		},
		"74a451b2": {"terrella pull --archive", "sim/compose: EnvFile"},
		"29d296cd": {"go test -sim.keepgoing", "sim: (*World).AcceptFile"},
		"da6ecf89": {"terrella pull --modules", "sim/services: Platform"},
	} {
		for _, want := range names {
			if !slices.Contains(found, release+": "+want+": removed") {
				t.Errorf("nobody missed %s of %s; these were found:\n%s", want, release, strings.Join(found, "\n"))
			}
		}
	}
}
