package stacks

import (
	"path/filepath"
	"testing"
)

// command builds the command terrella, and returns its binary.
func (r repository) command() string {
	binary := filepath.Join(r.TempDir(), "terrella")
	root, _ := filepath.Abs("../../../..")
	r.must("go", "build", "-C", root, "-o", binary, "./cmd/terrella")
	return binary
}

const needsArguments = "package main\n\nimport \"log\"\n\nfunc main() { log.Fatal(\"usage: tool FILE\") }\n"

func TestInitLeavesOutWhatDoesNotStart(t *testing.T) {
	if testing.Short() {
		t.Skip("long: links the test several times")
	}
	r := newShop(t, "package e2e\n")
	r.write("cmd/tool/main.go", needsArguments)
	terrella := r.command()
	contains(t, r.must(terrella, "init", "programs"), "node tool has failed", "usage: tool FILE")

	r.write("Dockerfile", "FROM golang\nCOPY . .\nRUN go install ./cmd/...\n")
	r.write("compose.yaml", `services:
  shop: { build: ., command: shop, read_only: true, depends_on: [ledger] }
  tool: { build: ., command: tool, deploy: { replicas: 2 } }
  ledger: { image: example/ledger }
  job: { image: busybox, command: "true" }
`)
	contains(t, r.must(terrella, "init", "stack"), "example/ledger is not known", "read_only", "usage: tool FILE")
	contains(t, r.must("go", "test", "-v", "./programs", "./stack"), "ok  \texample.com/shop/programs", "TestStack: 4 seeds")
	if out := r.must("gofmt", "-l", "programs", "stack"); out != "" {
		t.Errorf("gofmt would change %s", out)
	}

	r.write("internal/price/price.go", "package price\n\nfunc Of(string) int { return 1 }\n\nfunc init() { panic(\"broken\") }\n")
	for _, dir := range []string{"./programs", "./stack"} {
		out, _ := r.run("go", "test", dir, "-sim.shrinktime=0")
		contains(t, out, "panic in node shop: broken")
	}
}

// The workers of these verbs have to link the programs by themselves.
func TestCampaignAndReplayRunPrograms(t *testing.T) {
	r := newShop(t, shopTest("", `w.Main("a", "./cmd/shop"); answers(w, "http://a", "old 2")`))
	terrella := r.command()
	out, _ := r.run(terrella, "fuzz", "./e2e", "--runs=4", "--workers=2", "--shrinktime=0", "--out=found")
	contains(t, out, `got "old 1"`)
	files, _ := filepath.Glob(filepath.Join(r.dir, "found", "*", "*.json"))
	if len(files) == 0 {
		t.Fatalf("there is no failure file:\n%s", out)
	}
	out, _ = r.run(terrella, "replay", files[0])
	contains(t, out, `got "old 1"`, "the same")
}
