package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/modelcontextprotocol/go-sdk/mcp"
)

const account = `package bank

import "sync"

type Account struct {
	mu      sync.Mutex
	balance int
}

func (a *Account) Deposit(n int) {
	a.mu.Lock()
	read := a.balance
	a.mu.Unlock()
	a.mu.Lock()
	a.balance = read + n
	a.mu.Unlock()
}
`

const accountTest = `package bank

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
)

func TestVault(t *testing.T) {
	sim.Config{Runs: 32}.Test(t, func(w *sim.World) {
		n := w.Node("vault", func(ctx context.Context, _ *sim.Node) error { <-ctx.Done(); return nil })
		disk.WriteFile(n.Disk(), "gold", []byte("7 bars"), 0o644)
		w.Run(3 * time.Second)
	})
}

func TestDeposits(t *testing.T) {
	sim.Config{Runs: 32}.Test(t, func(w *sim.World) {
		var a Account
		var done sync.WaitGroup
		for range 2 {
			done.Go(func() { a.Deposit(1) })
		}
		done.Wait()
		w.Log("the deposits are made")
		if a.balance != 2 {
			w.Errorf("two deposits, and the balance is %d", a.balance)
		}
	})
}
`

// bank writes a module with a bug that uses this checkout.
func bank(t *testing.T, checkout string) string {
	t.Helper()
	dir := t.TempDir()
	mod, err := os.ReadFile(filepath.Join(checkout, "go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	sum, err := os.ReadFile(filepath.Join(checkout, "go.sum"))
	if err != nil {
		t.Fatal(err)
	}
	_, requirements, _ := strings.Cut(string(mod), "\n")
	const path = "github.com/terrella-go/terrella"
	text := fmt.Sprintf("module example.com/bank\n%s\nrequire %s v0.0.0\n\nreplace %[2]s => %q\n", requirements, path, checkout)
	for name, text := range map[string]string{
		"go.mod": text, "go.sum": string(sum), "account.go": account, "account_test.go": accountTest,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// connect starts `terrella mcp` in a folder, and speaks to it as a client does.
func connect(t *testing.T, checkout, dir string, told func(string)) *mcp.ClientSession {
	t.Helper()
	command := filepath.Join(t.TempDir(), "terrella.exe")
	build := exec.Command("go", "build", "-ldflags=-w", "-o", command, "./cmd/terrella")
	build.Dir = checkout
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, out)
	}
	server := exec.Command(command, "mcp")
	server.Dir, server.Stderr = dir, os.Stderr
	client := mcp.NewClient(&mcp.Implementation{Name: "test", Version: "1"}, &mcp.ClientOptions{
		ProgressNotificationHandler: func(_ context.Context, q *mcp.ProgressNotificationClientRequest) { told(q.Params.Message) },
	})
	session, err := client.Connect(t.Context(), &mcp.CommandTransport{Command: server}, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := session.Close(); err != nil {
			t.Errorf("the server ends with %v", err)
		}
	})
	return session
}

// use calls a tool and decodes what it returns. Wrong says that an error is wanted, which is returned.
func use(t *testing.T, s *mcp.ClientSession, wrong bool, tool string, in map[string]any, out any) string {
	t.Helper()
	params := &mcp.CallToolParams{Name: tool, Arguments: in}
	params.SetProgressToken(tool)
	r, err := s.CallTool(t.Context(), params)
	if err != nil {
		t.Fatalf("%s: %v", tool, err)
	}
	text := r.Content[0].(*mcp.TextContent).Text
	t.Logf("%s: %d bytes: %s", tool, len(text), clip(text, longest))
	if r.IsError != wrong {
		t.Fatalf("%s: error %t, want %t: %s", tool, r.IsError, wrong, text)
	}
	if !wrong {
		if err := json.Unmarshal([]byte(text), out); err != nil {
			t.Fatal(err)
		}
	}
	return text
}

// An agent finds a bug, has it explained, and makes sure that the fix holds.
func TestFromBugToFix(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it finds, explains and fixes a bug in a module of its own")
	}
	checkout, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	dir := bank(t, checkout)
	var progress []string
	s := connect(t, checkout, dir, func(line string) { progress = append(progress, line) })

	var ran tested
	use(t, s, false, "test", map[string]any{"packages": []string{"."}}, &ran)
	if len(ran.Failed) != 1 || ran.Failed[0].Test != "TestDeposits" || ran.Failed[0].File == "" || ran.Worlds == 0 {
		t.Fatalf("tested: %+v", ran)
	}
	file := map[string]any{"file": ran.Failed[0].File}

	var why explained
	use(t, s, false, "explain", file, &why)
	if why.Verdict != "same" || why.Headline != "two deposits, and the balance is 1" {
		t.Errorf("explained: %+v", why)
	}
	var list listed
	use(t, s, false, "events", file, &list)
	if len(list.Events) < 2 || list.Events[0].Kind != "log" || list.Events[0].At == "" {
		t.Errorf("events: %+v", list)
	}
	use(t, s, false, "events", map[string]any{"file": ran.Failed[0].File, "most": 1}, &list)
	if len(list.Events) != 1 || list.Before == 0 {
		t.Errorf("the last event: %+v", list)
	}
	var world stated
	use(t, s, false, "state", map[string]any{"file": ran.Failed[0].File, "step": list.Events[0].Step}, &world)
	if !strings.Contains(world.State, "account_test.go:") {
		t.Errorf("state: %s", world.State)
	}

	var path followed
	use(t, s, false, "follow", map[string]any{"file": ran.Failed[0].File, "value": "deposits"}, &path)
	if len(path.Steps) == 0 || !strings.Contains(fmt.Sprint(path.Steps), "the deposits are made") {
		t.Errorf("followed: %+v", path)
	}
	if runtime.GOOS == "linux" {
		var did executed
		use(t, s, false, "exec", map[string]any{
			"seed": "1", "package": ".", "test": "TestVault", "at": "2s", "node": "vault", "command": "cat /gold; exit 3",
		}, &did)
		if did.At != "2s" || did.Stdout != "7 bars" || did.ExitCode != 3 {
			t.Errorf("executed: %+v", did)
		}
	}

	var fix verified
	use(t, s, false, "verify", map[string]any{"file": ran.Failed[0].File, "runs": 50}, &fix)
	if fix.Holds || fix.Still == "" {
		t.Errorf("without a fix: %+v", fix)
	}
	fixed := strings.Replace(account, "	a.mu.Unlock()\n	a.mu.Lock()\n", "", 1)
	if err := os.WriteFile(filepath.Join(dir, "account.go"), []byte(fixed), 0o666); err != nil {
		t.Fatal(err)
	}
	use(t, s, false, "verify", file, &fix)
	if !fix.Holds || !strings.Contains(fix.Report, "no longer fails") {
		t.Errorf("with the fix: %+v", fix)
	}
	var found fuzzed
	use(t, s, false, "fuzz", map[string]any{"seconds": 3}, &found)
	if found.Worlds == 0 || len(found.Findings) != 0 {
		t.Errorf("fuzzed: %+v", found)
	}
	if len(progress) == 0 {
		t.Error("nothing was said of what took long")
	}

	if text := use(t, s, true, "explain", map[string]any{"file": "nowhere.json"}, nil); !strings.Contains(text, "there is no file nowhere.json") {
		t.Error(text)
	}
	if err := os.WriteFile(filepath.Join(dir, "account.go"), []byte("package bank\n\nvar x = y\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	ran = tested{}
	use(t, s, false, "test", nil, &ran)
	if !strings.Contains(ran.Errors, "undefined: y") {
		t.Errorf("a test that can't be built: %+v", ran)
	}
}

func TestPlanTakesAnswers(t *testing.T) {
	checkout, _ := filepath.Abs("../..")
	dir := t.TempDir()
	for name, text := range map[string]string{
		"go.mod": "module example.com/api\n", "main.go": "package main\n\nfunc main() {}\n",
		"compose.yaml": `services: {api: {build: {dockerfile_inline: "FROM golang\nCMD task run"}}}`,
		"api_test.go":  "package main\n\nimport _ \"net/http/httptest\"\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	s := connect(t, checkout, dir, func(string) {})
	var open, settled planned
	use(t, s, false, "plan", nil, &open)
	if len(open.Questions) != 1 || open.Questions[0]["blocks"] != true || open.Command != "" {
		t.Fatalf("the first plan: %+v", open)
	}
	answer := open.Questions[0]["answers"].([]any)[0].(map[string]any)["option"]
	use(t, s, false, "plan", map[string]any{"with": []any{answer}}, &settled)
	const command = `init e2e --with 'compose.Package("api", "..")'`
	if settled.Questions != nil || !strings.HasSuffix(settled.Command, command) {
		t.Errorf("the plan with %s: %+v", answer, settled)
	}
	if !strings.HasSuffix(open.Races, " races .") {
		t.Errorf("the command for the API tests is %q", open.Races)
	}
}

const notesMain = `package main

import "net/http"

func main() {
	var last string
	http.HandleFunc("POST /notes", func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("room") != "attic" {
			http.Error(w, "no such room", http.StatusBadRequest)
			return
		}
		last = r.FormValue("text")
	})
	http.HandleFunc("GET /notes", func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte(last)) })
	http.ListenAndServe(":8080", nil)
}
`

func TestRefusedRouteGetsAnAnswer(t *testing.T) {
	if testing.Short() {
		t.Skip("long: links a test several times")
	}
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":            {Data: []byte("module example.com/notes\n\ngo 1.27.0\n")},
		"cmd/notes/main.go": {Data: []byte(notesMain)},
	})
	if err != nil {
		t.Fatal(err)
	}
	checkout, _ := filepath.Abs("../..")
	s := connect(t, checkout, dir, func(string) {})
	var before, after requested
	use(t, s, false, "requests", nil, &before)
	if before.ChecksData || len(before.Routes) != 1 || before.Routes[0]["message"] != "400 no such room" {
		t.Errorf("before the answer: %+v", before)
	}
	use(t, s, false, "requests", map[string]any{"try": []any{"curl localhost/notes -d room=attic -d text=a"}}, &after)
	if !after.ChecksData || len(after.Answers) != 1 || after.Answers[0]["works"] != true {
		t.Errorf("after the answer: %+v", after)
	}
}

// TestFlagsAreNoNames checks that the command never gets a flag where a tool has the name of something.
func TestFlagsAreNoNames(t *testing.T) {
	const flag = "--page=.bashrc"
	none := &terrella{command: "none"}
	_, test := runTests(t.Context(), none, testInput{Packages: []string{"./...", flag}})
	_, search := fuzz(t.Context(), none, fuzzInput{Packages: []string{flag}})
	_, file := explain(t.Context(), none, failure{File: flag})
	_, seed := events(t.Context(), none, eventsInput{failure: failure{Seed: "7", Package: flag, Test: "TestA"}})
	_, fix := verify(t.Context(), none, verifyInput{File: flag})
	_, path := follow(t.Context(), none, followInput{failure: failure{File: flag}, Value: "a"})
	_, did := execute(t.Context(), none, execInput{failure: failure{File: flag}, Node: "a", Command: "ls"})
	_, first := plan(t.Context(), none, planInput{Files: []string{flag}})
	for i, err := range []error{test, search, file, seed, fix, path, did, first} {
		if err == nil || !strings.Contains(err.Error(), "is a flag") {
			t.Errorf("%d: %v", i, err)
		}
	}
}
