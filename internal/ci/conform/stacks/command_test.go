package stacks

import (
	"path/filepath"
	"strings"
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

	t.Run("a green campaign names the programs", func(t *testing.T) {
		if testing.Short() {
			t.Skip("long: links the test several times")
		}
		r := repository{t, r.dir}
		r.write("e2e/green_test.go", greenTest)
		r.write("Dockerfile", "FROM golang\nCOPY . .\nRUN go install ./cmd/shop\n")
		r.write("compose.yaml", `services:
  shop: { build: ., command: shop, ports: [80, 443] }
  mail: { image: example/mail }
`)
		args := []string{"fuzz", "./e2e", "--run=TestGreen", "--runs=3", "--workers=1", "--out=green"}
		contains(t, r.must(terrella, args...), "The stack of example.com/shop/e2e TestGreen:\n",
			"ran: shop (../cmd/shop, never opened port 443)\n", "left out: mail (compose.Skip)\n", `"port 443"`)
		contains(t, strings.Join(strings.Fields(r.must(terrella, append(args, "--json")...)), ""),
			`"test":"TestGreen","call":1,"services":[{"name":"mail","left_out":"compose.Skip","worlds":0},`+
				`{"name":"shop","runs":["../cmd/shop"],"worlds":3,"closed":[443]}],"warnings":["shop`)
	})
}

const greenTest = `package e2e

import (
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
)

func TestGreen(t *testing.T) {
	sim.Test(t, func(w *sim.World) { compose.Up(w, "../compose.yaml", compose.Skip("mail")) })
}
`
