package clitest

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
)

// withoutJSON are the verbs without a reply, and why.
var withoutJSON = map[string]string{
	"test": "the flag is that of go test, which prints a line of JSON for each event",
	"mcp":  "all that it prints is JSON, by the protocol",
}

// Each verb prints one JSON object if it is asked to, and nothing else.
func TestReplies(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs each verb of the command")
	}
	h := newHistory(t)
	good := h.commit("begin", goodStore, "")
	h.commit("a faster sum", strings.Replace(goodStore, "1 + 2", "1 + 1", 1), "")
	failure := h.failure()
	runs := map[string]struct {
		args  string
		code  int
		field string // that the reply has to have
	}{
		"bisect":    {failure + " " + good + " HEAD", 0, "first"},
		"clean":     {"", 0, "cache"},
		"container": {"", 2, "error"},               // the rest needs an engine
		"demo":      {"--out " + h.dir, 2, "error"}, // all of it takes minutes
		"doctor":    {"", 0, "checks"},
		"env":       {"", 0, "env"},
		"flaky":     {"--runs 3 --out " + t.TempDir() + " ./plain", 0, "tests"},
		"fuzz":      {"--runs 3 --out " + t.TempDir() + " ./store", 1, "findings"},
		"init":      {"plain --file first_test.go", 0, "file"},
		"mutate":    {"--runs 3 ./store", 1, "packages"},
		"pull":      {"", 2, "error"},        // its script pulls from an archive
		"races":     {"./store", 3, "error"}, // its scripts have tests that send requests
		"replay":    {failure, 1, "headline"},
		"triage":    {"--rerun " + failure, 1, "findings"},
		"verify":    {"--runs 3 " + failure, 1, "tallies"},
		"version":   {"", 0, "random"},
	}
	if err := os.Mkdir(filepath.Join(h.dir, "svc", "plain"), 0o777); err != nil {
		t.Fatal(err)
	}
	h.write("svc/plain/plain.go", "package plain\n")
	h.write("svc/plain/plain_test.go", "package plain\n\nimport \"testing\"\n\nfunc TestPlain(t *testing.T) {}\n")
	for _, name := range verbs(t) {
		if withoutJSON[name] != "" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			run, ok := runs[name]
			if !ok {
				t.Fatal("there is no run of this verb to look at")
			}
			if slices.Contains(strings.Fields("bisect doctor flaky init mutate triage verify"), name) && testing.Short() {
				t.Skip("long: builds the tests for each verb")
			}
			c := call{dir: filepath.Join(h.dir, "svc"), args: slices.Concat([]string{name, "--json"}, strings.Fields(run.args))}
			if name == "clean" { // the user's cache stays
				home := t.TempDir()
				c.env = []string{"XDG_CACHE_HOME=" + home, "HOME=" + home, "LocalAppData=" + home}
			}
			checkReply(t, c.run(t), name, run.code, run.field)
			c.args = []string{name, "--frobnicate", "--json"}
			checkReply(t, c.run(t), name, console.ExitUsage, "error")
		})
	}
}

func checkReply(t *testing.T, a answer, verb string, code int, field string) {
	t.Helper()
	var r map[string]any
	if err := json.Unmarshal([]byte(a.stdout), &r); err != nil {
		t.Errorf("%v, of\n%s\n%s", err, a.stdout, a.stderr)
		return
	}
	if a.code != code || r["verb"] != verb || r["exit"] != float64(code) || r[field] == nil {
		t.Errorf("exit code %d, want %d and %q in\n%s\n%s", a.code, code, field, a.stdout, a.stderr)
	}
}
