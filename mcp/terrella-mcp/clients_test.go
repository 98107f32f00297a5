package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"
)

// standIn is the variable that makes the test binary stand in for terrella. Its verb test is go test.
// Other verbs print reply.json; without that file they wait for it, or for an interrupt.
const standIn = "TERRELLA_MCP_STAND_IN"

func TestMain(m *testing.M) {
	if os.Getenv(standIn) == "" {
		os.Exit(m.Run())
	}
	if os.Args[1] == "test" {
		cmd := exec.Command("go", append([]string{"test", "-vet=off"}, os.Args[2:]...)...)
		cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
		_ = cmd.Run() // the exit code says it
		os.Exit(cmd.ProcessState.ExitCode())
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	_ = os.WriteFile("arguments", []byte(strings.Join(os.Args[1:], " ")), 0o666) // the test misses it
	for ; ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
		if reply, err := os.ReadFile("reply.json"); err == nil && len(reply) > 0 {
			os.Stdout.Write(reply)
			return
		}
	}
}

func write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		t.Error(err)
	}
}

// serve connects a client to a server that runs the stand-in, in a new current directory.
func serve(t *testing.T, told func(string)) *mcp.ClientSession {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	t.Setenv(standIn, "1")
	t.Setenv("GOWORK", "off")
	write(t, "go.mod", "module example.com/a\n\ngo 1.27.0\n")
	near, far := mcp.NewInMemoryTransports()
	if _, err := newServer(self).Connect(t.Context(), far, nil); err != nil {
		t.Fatal(err)
	}
	client := mcp.NewClient(&mcp.Implementation{Name: "test", Version: "1"}, &mcp.ClientOptions{
		ProgressNotificationHandler: func(_ context.Context, q *mcp.ProgressNotificationClientRequest) {
			told(q.Params.Message)
		},
	})
	session, err := client.Connect(t.Context(), near, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { session.Close() })
	return session
}

// The test waits until the client has heard of it. Then a goroutine panics, between much output and
// a long stack.
const panics = `package a

import (
	"os"
	"strings"
	"testing"
	"time"
)

func TestWaits(t *testing.T) {
	for range 6000 {
		if _, err := os.Stat("heard"); err == nil {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	t.Error("the client has heard nothing")
}

func TestFails(t *testing.T) { t.Error("in the usual way") }

func TestPaused(t *testing.T) { t.Parallel() }

func deep(n int) {
	if n == 0 {
		panic("the planted panic")
	}
	deep(n - 1)
}

func TestPanics(t *testing.T) {
	t.Log(strings.Repeat("chatter\n", 1000))
	go deep(90)
	time.Sleep(time.Hour)
}
`

func TestProgressAndPanicOfGoroutine(t *testing.T) {
	s := serve(t, func(line string) {
		if strings.Contains(line, "TestWaits") {
			write(t, "heard", "")
		}
	})
	write(t, "a_test.go", panics)
	var ran tested
	use(t, s, false, "test", nil, &ran)
	if ran.Passed != 1 || len(ran.Failed) != 2 ||
		ran.Failed[0].Test != "TestFails" || ran.Failed[1].Test != "TestPanics" {
		t.Fatalf("%+v", ran)
	}
	out := ran.Failed[1].Output
	if !strings.Contains(out, "panic: the planted panic") || !strings.Contains(out, "a.deep(") {
		t.Errorf("the message or the stack is missing:\n%s", out)
	}
}

// A command that says nothing is still reported to be at work.
func TestHeartbeat(t *testing.T) {
	defer func(was time.Duration) { heartbeat = was }(heartbeat)
	heartbeat = 20 * time.Millisecond
	heard := make(chan string, 1)
	s := serve(t, func(line string) {
		select {
		case heard <- line:
			write(t, "reply.json", `{"holds":true}`)
		default:
		}
	})
	use(t, s, false, "verify", map[string]any{"file": "f.json"}, new(verified))
	if line := <-heard; !strings.HasPrefix(line, "terrella verify has run for") {
		t.Error(line)
	}
}

// Without a time, fuzz answers before clients give up, even if its build does not end.
func TestFuzzAnswersWithinAMinute(t *testing.T) {
	if usualSeconds*time.Second >= usualLimit || usualLimit+patience >= time.Minute {
		t.Errorf("a search of %d s, a limit of %v, and %v to end", usualSeconds, usualLimit, patience)
	}
	s := serve(t, func(string) {})
	write(t, "reply.json", `{"worlds":5}`)
	use(t, s, false, "fuzz", nil, new(fuzzed))
	if args, err := os.ReadFile("arguments"); err != nil || !strings.Contains(string(args), "--for 30s") {
		t.Errorf("%s, %v", args, err)
	}
	defer func(was time.Duration) { usualLimit = was }(usualLimit)
	usualLimit = 100 * time.Millisecond
	write(t, "reply.json", "")
	if text := use(t, s, true, "fuzz", nil, nil); !strings.Contains(text, "Call it again") {
		t.Error(text)
	}
}

func reply(t *testing.T, v any) {
	t.Helper()
	data, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	write(t, "reply.json", string(data))
}

// Long texts and long lists give results that clients accept, and that say what is left out.
func TestResultsAreShort(t *testing.T) {
	type object = map[string]any
	s := serve(t, func(string) {})
	call := func(tool string, wrong bool, out any) {
		t.Helper()
		if text := use(t, s, wrong, tool, object{"file": "f.json"}, out); len(text) > largestResult {
			t.Errorf("%s returns %d bytes", tool, len(text))
		}
	}
	long := strings.Repeat("\x00", 20_000)
	for _, test := range []struct{ findings, bytes int }{{3, 20_000}, {400, 500}} {
		row := object{"count": 1, "smallest": object{"file": "f.json", "message": long[:test.bytes]}}
		reply(t, object{"worlds": 9, "findings": slices.Repeat([]object{row}, test.findings)})
		var r fuzzed
		text := use(t, s, false, "fuzz", nil, &r)
		if len(text) > largestResult || len(r.Findings) < 3 || len(r.Findings)+r.Omitted != test.findings {
			t.Errorf("%+v: %d bytes, %d findings, %d omitted", test, len(text), len(r.Findings), r.Omitted)
		}
	}

	event := object{"kind": "log", "subject": long[:900], "detail": object{"a": long[:900], "b": []string{long[:900]}}}
	reply(t, object{"recorded": append(slices.Repeat([]object{event}, 150), object{"kind": "fail"})})
	var list listed
	call("events", false, &list)
	if n := len(list.Events); n+list.Before != 151 || list.Events[n-1].Kind != "fail" {
		t.Errorf("%d events, and %d before them", n, list.Before)
	}

	value := object{"at": 2e9, "node": "api", "goroutine": 5, "place": "pool.go:15", "expression": "n", "value": "1"}
	unknown := object{"at": 3e9, "goroutine": 1, "place": "pool.go:15", "expression": "m", "error": "no such symbol"}
	reply(t, object{"difference": "another run", "printed": append(slices.Repeat([]object{value}, 5000), unknown)})
	var values prints
	text := use(t, s, false, "print", object{"file": "f.json", "lines": []string{"pool.go:15 n"}}, &values)
	want := []string{"2s api, goroutine 5, pool.go:15: n = 1", "3s test, goroutine 1, pool.go:15: m = (no such symbol)"}
	if len(text) > largestResult || len(values.Printed)+values.Before != 5001 || values.Warning != "another run" ||
		!slices.Equal(last(values.Printed, 2), want) {
		t.Errorf("%d bytes, %d values before %q", len(text), values.Before, last(values.Printed, 2))
	}

	reply(t, object{"verdict": "same", "message": long, "report": long, "events": []object{{"text": long}}})
	call("explain", false, new(explained))
	call("verify", false, new(verified))
	reply(t, object{"error": strings.Repeat("x", 100_000)})
	call("explain", true, nil)

	ran := fit(tested{Failed: slices.Repeat([]failedTest{{Test: "TestA", Output: long[:longest]}}, 500)})
	if size(ran) > largestResult || len(ran.Failed) == 0 || len(ran.Failed)+ran.Omitted != 500 {
		t.Errorf("%d bytes, %d tests, %d omitted", size(ran), len(ran.Failed), ran.Omitted)
	}
}

// The pages of a large state are the whole state, and a filter finds one goroutine in it.
func TestStateInPages(t *testing.T) {
	s := serve(t, func(string) {})
	whole := "TestA stands before step 9\n\ngoroutines:\n"
	for i := range 600 {
		whole += fmt.Sprintf("    goroutine %d [select] (n%d)\n%s", i, i,
			strings.Repeat("        a.go:7  a.serve\n", 7))
	}
	reply(t, stated{State: whole})
	var got string
	for skip, pages := 0, 0; pages == 0 || skip > 0; pages++ {
		var r stated
		text := use(t, s, false, "state", map[string]any{"file": "f.json", "step": 9, "skip": skip}, &r)
		if len(text) > largestResult || pages > 9 {
			t.Fatalf("page %d has %d bytes", pages, len(text))
		}
		got, skip = got+r.State, r.Next
	}
	if got != whole {
		t.Errorf("the pages have %d bytes; want %d", len(got), len(whole))
	}
	var r stated
	use(t, s, false, "state", map[string]any{"file": "f.json", "step": 9, "only": "(n599)"}, &r)
	if strings.Count(r.State, "goroutine ") != 1 || strings.Count(r.State, "a.serve") != 7 || r.Next != 0 {
		t.Errorf("%+v", r)
	}
	use(t, s, true, "state", map[string]any{"file": "f.json", "step": 9, "skip": 9999}, nil)
}
