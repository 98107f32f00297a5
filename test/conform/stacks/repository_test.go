package stacks

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// A repository is a user's module, in which the tests run the go command.
type repository struct {
	testing.TB
	dir string
}

func newRepository(t testing.TB, files map[string]string) repository {
	r := repository{t, t.TempDir()}
	root, _ := filepath.Abs("../../..")
	mod, _ := os.ReadFile("go.mod")
	sum, _ := os.ReadFile("go.sum")
	r.write("go.mod", strings.NewReplacer("example.com/stacks", "example.com/shop", "../../..", root).Replace(string(mod)))
	r.write("go.sum", string(sum))
	for name, text := range files {
		r.write(name, text)
	}
	r.must("git", "init", "-q")
	return r
}

func (r repository) write(name, text string) {
	name = filepath.Join(r.dir, name)
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		r.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		r.Fatal(err)
	}
}

func (r repository) run(command string, args ...string) (string, error) {
	cmd := exec.Command(command, args...)
	cmd.Dir = r.dir
	cmd.Env = append(cmd.Environ(), "TERRELLA_DIR=none", "TERRELLA_RUNS=4")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (r repository) must(command string, args ...string) string {
	r.Helper()
	out, err := r.run(command, args...)
	if err != nil {
		r.Fatalf("%s %v: %v\n%s", command, args, err, out)
	}
	return out
}

func (r repository) commit(tag string) {
	r.must("git", "add", "-A")
	r.must("git", "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false", "commit", "-qm", tag)
	r.must("git", "-c", "tag.gpgsign=false", "tag", tag)
}

const shopMain = `package main

import (
	_ "embed"
	"fmt"
	"net/http"

	"example.com/shop/internal/price"
)

//go:embed name.txt
var name string

func main() {
	http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, name, " ", price.Of(r.URL.RawQuery))
	}))
}
`

func price(value string) string {
	return "package price\n\nimport \"os\"\n\nfunc Of(thing string) int {\n\tif thing == \"nothing\" {\n\t\tos.Exit(3)\n\t}\n\treturn " + value + "\n}\n"
}

// shopTest returns a test file with one world.
func shopTest(config, world string) string {
	return `package e2e

import (
	"fmt"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

func answers(w *sim.World, url, want string) {
	w.Eventually(time.Minute, url, func() error {
		r, err := (&http.Client{Timeout: time.Second}).Get(url)
		if err != nil {
			return err
		}
		defer r.Body.Close()
		if got, _ := io.ReadAll(r.Body); string(got) != want {
			return fmt.Errorf("got %q", got)
		}
		return nil
	})
}

func TestShop(t *testing.T) {
	sim.Config{AllowLeaks: true, ` + config + `}.Test(t, func(w *sim.World) {
` + world + `
	})
}
`
}

func newShop(t *testing.T, test string) repository {
	return newRepository(t, map[string]string{
		"cmd/shop/main.go": shopMain, "cmd/shop/main_test.go": "package main\n", "cmd/shop/name.txt": "old",
		"internal/price/price.go": price("1"), "e2e/shop_test.go": test,
	})
}

func TestVersionsOfOneProgram(t *testing.T) {
	if testing.Short() {
		t.Skip("long: links several versions of a program")
	}
	r := newShop(t, shopTest("", `
		a, b := w.Main("a", "./cmd/shop@v1.0.0"), w.Main("b", "../cmd/shop")
		w.Main("c", "example.com/shop/cmd/shop@HEAD")
		w.Main("tool", "../tools/count")
		w.Inject(sim.Plan{"upgrade b tool ./cmd/shop@v1.0.0 at 10s"})
		answers(w, "http://a", "old 1")
		answers(w, "http://b", "new 3")
		answers(w, "http://c", "new 2")
		a.UpgradeTo("../cmd/shop")
		answers(w, "http://a", "new 3")
		answers(w, "http://b", "old 1")
		answers(w, "http://tool", "[2 2]")
		w.Inject(sim.Storm{Nodes: []*sim.Node{a, b}, Versions: []string{"../cmd/shop", "./cmd/shop@v1.0.0"}})
		w.Run(10 * time.Second)
		w.Heal()
		a.Crash()
		a.UpgradeTo("./cmd/shop@v1.0.0")
		w.Heal()
		answers(w, "http://a", "old 1")
		http.Get("http://a?nothing")`))
	// A module of its own keeps its version of the language: here a loop has one variable for all rounds.
	r.write("tools/go.mod", "module example.com/tools\n\ngo 1.20\n")
	r.write("tools/count/main.go", `package main

import (
	"fmt"
	"net/http"
)

func main() {
	var all []*int
	for i := 0; i < 2; i++ {
		all = append(all, &i)
	}
	http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, []int{*all[0], *all[1]}) }))
}
`)
	r.commit("v1.0.0")
	r.write("cmd/shop/name.txt", "new")
	r.write("internal/price/price.go", price("2"))
	r.commit("v2")
	r.write("internal/price/price.go", price("3"))
	out, _ := r.run("go", "test", "-vet=off", "./e2e", "-sim.shrinktime=0")
	contains(t, out, "node a: its process ended with exit code 3", " example.com/shop/internal/price.Of", "price/price.go:7")
	if status := r.must("git", "status", "--porcelain"); status != " M internal/price/price.go\n" {
		t.Errorf("the test has changed files:\n%s", status)
	}
}

// The go command does not know that the test is built from the program.
func TestNotesComeBeforeTheBuild(t *testing.T) {
	if testing.Short() {
		t.Skip("long: links the test")
	}
	r := newRepository(t, map[string]string{
		"cmd/api/main.go": "package main\n\nimport _ \"embed\"\n\n//go:embed page\nvar page string\n\nfunc main() {}\n",
		"Dockerfile":      "FROM golang\nCOPY . .\nRUN go generate ./... && go install ./cmd/api\nCMD [\"api\"]\n",
		"compose.yaml":    "services: {api: {build: .}}\n",
		"e2e/a_test.go": `package e2e

import (
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
)

func TestUp(t *testing.T) { sim.Config{Runs: 1}.Test(t, func(w *sim.World) { compose.Up(w, "..") }) }
`,
	})
	const note = "are missing: `go generate ./...`"
	out, _ := r.run("go", "test", "./e2e")
	contains(t, out, note, "no matching files")
	r.write("cmd/api/page", "")
	if out := r.must("go", "test", "-v", "./e2e"); strings.Count(out, note) != 1 {
		t.Errorf("want the note once in\n%s", out)
	}
}

func TestEditOfAProgramIsSeen(t *testing.T) {
	if testing.Short() {
		t.Skip("long: links a repository again after each edit")
	}
	r := newShop(t, shopTest("Parallel: 2", `w.Main("a", "./cmd/shop"); answers(w, "http://a", "old 1")`))
	r.must("go", "test", "-vet=off", "./e2e")
	if out := r.must("go", "test", "-vet=off", "./e2e"); strings.Contains(out, "linking") || strings.Contains(out, "cached") {
		t.Errorf("the second run says:\n%s", out)
	}
	for value, want := range map[string]string{"2": `got "old 2"`, "two": "price.go:9:9: undefined: two"} {
		r.write("internal/price/price.go", price(value))
		out, _ := r.run("go", "test", "-vet=off", "./e2e", "-sim.shrinktime=0")
		contains(t, out, want)
	}
}

func TestCoverageAndRaces(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds the standard library with the race detector")
	}
	r := newShop(t, shopTest("", `w.Main("a", "./cmd/shop"); answers(w, "http://a", "old 1")`))
	r.must("go", "test", "-vet=off", "-coverpkg=./...", "-coverprofile=cover.out", "./e2e")
	contains(t, strings.Join(strings.Fields(r.must("go", "tool", "cover", "-func=cover.out")), " "), "main 100.0%", "Of 66.7%")
	r.write("internal/price/price.go", "package price\n\nvar n int\n\nfunc Of(string) int {\n\tgo func() { n++ }()\n\tn++\n\treturn 1\n}\n")
	out, _ := r.run("go", "test", "-vet=off", "-race", "./e2e", "-sim.shrinktime=0")
	contains(t, out, "race", "price.go:7")
}

func TestVendoredModuleAndTestBesideItsProgram(t *testing.T) {
	if testing.Short() {
		t.Skip("long: compiles Terrella again, from a vendor directory")
	}
	test := shopTest("", `w.Main("a", "."); w.Main("b", ".@v1"); answers(w, "http://a", "old 2"); answers(w, "http://b", "old 1")`)
	r := newShop(t, "package e2e\n")
	r.write("cmd/shop/shop_test.go", strings.Replace(test, "package e2e", "package main", 1))
	r.must("go", "mod", "tidy")
	r.must("go", "mod", "vendor")
	r.commit("v1")
	r.write("internal/price/price.go", price("2"))
	r.must("go", "test", "-vet=off", "./cmd/shop")
}
