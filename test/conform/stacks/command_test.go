package stacks

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// command builds the command terrella, and returns its binary.
func (r repository) command() string {
	binary := filepath.Join(r.TempDir(), "terrella")
	root, _ := filepath.Abs("../../..")
	r.must("go", "build", "-C", root, "-ldflags=-w", "-o", binary, "./cmd/terrella")
	return binary
}

const needsArguments = "package main\n\nimport \"log\"\n\nfunc main() { log.Fatal(\"usage: tool FILE\") }\n"

func TestInitNeverLeavesOutAProgram(t *testing.T) {
	if testing.Short() {
		t.Skip("long: links the test several times")
	}
	r := newShop(t, "package e2e\n")
	r.write("cmd/tool/main.go", needsArguments)
	terrella := r.command()
	refuses := func(args []string, words ...string) {
		t.Helper()
		dir := args[0]
		out, err := r.run(terrella, append([]string{"init"}, args...)...)
		if exit := new(exec.ExitError); !errors.As(err, &exit) || exit.ExitCode() != 1 {
			t.Errorf("init %s ends with %v; want the exit code 1", dir, err)
		}
		contains(t, out, words...)
		out, _ = r.run("go", "test", "./"+dir, "-sim.shrinktime=0")
		contains(t, out, "FAIL", "usage: tool FILE")
	}
	refuses([]string{"programs"}, "usage: tool FILE", "delete the line of a program")

	r.write("Dockerfile", "FROM golang\nCOPY . .\nRUN go install ./cmd/...\n")
	const services = `services:
  shop: { image: acme/shop, command: shop, read_only: true, depends_on: [ledger] }
  ledger: { image: example/ledger }
  job: { image: busybox, command: "true" }
`
	r.write("deploy/compose.dev.yaml", services+"  tool: { build: .., command: tool, deploy: { replicas: 2 } }\n")
	const skip = `--with=compose.Skip("ledger")`
	out, _ := r.run(terrella, "init", "broken")
	contains(t, out, "example/ledger is not known", "terrella pull example/ledger", "nothing was compiled")
	refuses([]string{"broken", skip}, "read_only", "usage: tool FILE", "compose.Variable")

	r.write("deploy/compose.dev.yaml", services)
	contains(t, r.must(terrella, "init", "stack", skip), "Your programs that run: shop (../cmd/shop)",
		"Left out: ledger (compose.Skip)",
		"Main packages that don't run: cmd/tool")
	contains(t, r.must("go", "test", "-v", "./stack"), "TestStack: 4 seeds")
	if out := r.must("gofmt", "-l", "programs", "broken", "stack"); out != "" {
		t.Errorf("gofmt would change %s", out)
	}
	r.write("internal/price/price.go", "package price\n\nfunc Of(string) int { return 1 }\n\nfunc init() { panic(\"broken\") }\n")
	out, _ = r.run("go", "test", "./stack", "-sim.shrinktime=0")
	contains(t, out, "panic in node shop: broken")
}

// The program runs beside the compose file, and the test gets a module of its own.
func TestInitKeepsTheGoLine(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds the command")
	}
	r := repository{t, t.TempDir()}
	const mod = "module example.com/old\n\ngo 1.21\n"
	r.write("go.mod", mod)
	r.write(".env", "GREETING=hello\n")
	r.write("servers.yml", "services: { mail: { image: mailhog/mailhog, ports: ['2525:1025'] } }\n")
	r.write("main.go", `package main

import (
	"log"
	"net/http"
	"net/smtp"
	"os"
)

func main() {
	if _, err := smtp.Dial("localhost:2525"); err != nil || os.Getenv("GREETING") != "hello" {
		log.Fatal("no mail, or no variable: ", err)
	}
	log.Fatal(http.ListenAndServe(":8080", nil))
}
`)
	r.write("db/migrate/main.go", "package main\n\nfunc main() {}\n")
	out, _ := r.run(r.command(), "init", "compose.ylm")
	contains(t, out, "there is no compose file compose.ylm")
	contains(t, r.must(r.command(), "init", "servers.yml"), `keeps its line "go 1.21"`, "simtest/go.mod requires Terrella",
		"cd simtest && ", "Your programs that run: migrate (../db/migrate", "old (..)")
	os.Remove(filepath.Join(r.dir, "simtest", "world_test.go"))
	r.write("compose.yml", "include: [servers.yml]\n")
	contains(t, r.must(r.command(), "init", "simtest"), "the plan for compose.yml", "old (..)")
	if now, _ := os.ReadFile(filepath.Join(r.dir, "go.mod")); string(now) != mod {
		t.Errorf("go.mod has become:\n%s", now)
	}
}

// The workers of these verbs have to link the programs by themselves.
func TestCampaignAndReplayRunPrograms(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds the command, and links a repository for a campaign and a replay")
	}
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
		r := repository{t, r.dir}
		r.write("e2e/green_test.go", greenTest)
		r.write("Dockerfile", "FROM golang\nCOPY . .\nRUN go install ./cmd/shop\n")
		r.write("compose.yaml", `services:
  shop: { build: ., command: shop, ports: [80, 443] }
  mail: { image: example/mail }
`)
		args := []string{"fuzz", "./e2e", "--run=TestGreen", "--runs=3", "--workers=1", "--out=green"}
		contains(t, r.must(terrella, args...), "The stack of example.com/shop/e2e TestGreen:\n",
			"ran: shop (../cmd/shop, never opened port 443)\n", "left out: mail (compose.Skip)\n")
		contains(t, strings.Join(strings.Fields(r.must(terrella, append(args, "--json")...)), ""),
			`"test":"TestGreen","call":1,"services":[{"name":"mail","left_out":"compose.Skip","worlds":0},`+
				`{"name":"shop","runs":["../cmd/shop"],"worlds":3,"closed":[443],"addrs":["shop:80"]}]`)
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

// Sweeps and reports go by the user's own calls, so a package of that module must not pass for a library.
func TestProgramOfAnotherModuleIsTheUsers(t *testing.T) {
	if testing.Short() {
		t.Skip("long: links the test")
	}
	r := newShop(t, shopTest("", `w.Main("a", "../books"); w.Inject(sim.Storm{}); w.Run(time.Minute)`))
	r.write("books/go.mod", "module books\n\ngo 1.22\n")
	r.write("books/main.go", "package main\n\nimport \"books/store\"\n\nfunc main() { store.Save() }\n")
	r.write("books/store/store.go", `package store

import (
	"os"
	"time"
)

func Save() {
	for range time.Tick(time.Second) {
		os.WriteFile("book", []byte("a"), 0o666)
	}
}
`)
	contains(t, r.must("go", "test", "-v", "./e2e", "-sim.cover=-"), "store.Save (store/store.go:10, called from")
}
