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

func TestLatestReleaseKeepsWorking(t *testing.T) {
	r := here(t)
	for _, line := range must(r.breaks(must(readTree(string(r)))(t)))(t) {
		t.Error(line)
	}
	if t.Failed() {
		t.Log("Programs and scripts that follow the manual would break. If users gain from that, give the upgrade " +
			"step in the changelog, and list the break in " + waivedFile + ".")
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
	plant("internal/search/runner/options/options.go", `"sim.hashes"`, `"sim.sums"`)
	plant("nats/internal/fleet/access.go", `"NATS_NKEY"`, `"NATS_SEED"`)
	plant("nats/terrella-nats/main.go", `"lease"`, `"term"`)
	plant("mcp/terrella-mcp/server.go", `"explain"`, `"why"`)
	plant("mcp/terrella-mcp/main.go", `"command"`, `"program"`)
	plant("internal/base/cache/limit.go", `"TERRELLA_CACHE_SIZE"`, `"TERRELLA_CACHE_LIMIT"`)
	plant("internal/search/worker/process.go", `"TERRELLA_CACHE_SIZE"`, `"TERRELLA_CACHE_LIMIT"`)
	plant("sim/compose/options.go", "func EnvFile(", "func VariablesFile(")
	plant("sim/compose/plan.go", ": EnvFile,", ": VariablesFile,")
	plant("internal/build/existing/existing.go", "compose.EnvFile(", "compose.VariablesFile(")
	plant("sim/services/options.go", "func ReplicaOf(", "func FollowerOf(")
	plant("cmd/terrella/internal/setup/pull.go", `"archive"`, `"tar"`)
	plant("internal/search/runner/options/options.go", `"sim.keepgoing"`, `"sim.all"`)
	plant("sim/properties.go", ") AcceptFile(", ") AcceptSaved(")
	plant("sim/services/options.go", "func Platform(", "func Provider(")
	plant("cmd/terrella/internal/setup/pull.go", `"modules"`, `"libraries"`)
	plant("sim/workload/bank.go", "Accounts", "Ledgers") // a field of a generic type
	found := must(r.breaks(must(readTreeWith(string(r), overlay))(t)))(t)
	for _, want := range []string{
		"antithesis/lifecycle: SendEvent", "sim: (*World).AcceptFile", "sim/compose: EnvFile",
		"sim/services: ReplicaOf", "sim/services: Platform", "sim/workload: Bank.Accounts",
		"terrella demo", "terrella init --file", "terrella pull --archive", "terrella pull --modules",
		"go test -sim.hashes", "go test -sim.keepgoing", "$TERRELLA_HASHES", "$TERRELLA_CACHE_SIZE", "$NATS_NKEY",
		"terrella-nats --lease", "terrella mcp: tool explain", "terrella-mcp -command",
	} {
		if !slices.Contains(found, want+": removed") {
			t.Errorf("nobody missed %s; these were found:\n%s", want, strings.Join(found, "\n"))
		}
	}
}
