package build

import (
	"bytes"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/search/worker"
)

func TestWatcher(t *testing.T) {
	for _, tt := range []struct {
		name                     string
		json                     bool
		text                     string
		failed, unbuilt, misused bool
	}{
		{name: "nothing"},
		{name: "pass", text: "ok  \texample.com/a\t0.1s\n"},
		{name: "failure", text: "--- FAIL: TestX (0.00s)\nFAIL\nFAIL\texample.com/a\t0.1s\nFAIL\n", failed: true},
		{name: "build", text: "FAIL\texample.com/a [build failed]\n", failed: true, unbuilt: true},
		{name: "setup", text: "FAIL\t./x [setup failed]\n", failed: true, unbuilt: true},
		{name: "a test that prints such a line", text: "    x.go:1: FAIL\ta [build failed]\nok  \ta [build failed]\n"},
		{name: "no end of line", text: "FAIL\ta [build failed]"},
		{name: "unknown flag", text: "flag provided but not defined: -x\n", misused: true},
		{name: "bad value", text: "invalid value \"x\" for flag -test.count: parse error\n", misused: true},
		{name: "bad boolean", text: "invalid boolean value \"x\" for -sim.verify: parse error\n", misused: true},
		{name: "a report", text: "sim: TestX: 3 seeds\n"},
		{name: "json pass", json: true, text: `{"Action":"output","Package":"a","Output":"ok  \ta\n"}` + "\n" + `{"Action":"pass","Package":"a"}` + "\n"},
		{name: "json failure", json: true, text: `{"Action":"fail","Package":"a"}` + "\n", failed: true},
		{name: "json build", json: true, text: `{"Action":"output","Package":"a","Output":"FAIL\ta [build failed]\n"}` + "\n", failed: true, unbuilt: true},
		{name: "text among json", json: true, text: "FAIL\ta [setup failed]\n", failed: true, unbuilt: true},
		{name: "json without -json", text: `{"Action":"fail","Package":"a"}` + "\n"},
		{name: "long line", text: strings.Repeat("x", 3*longestLine) + "\nFAIL\n", failed: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			for _, size := range []int{1, 7, 1 << 20} {
				var out bytes.Buffer
				w := watcher{to: &out, json: tt.json}
				for rest := []byte(tt.text); len(rest) > 0; {
					n := min(size, len(rest))
					if got, err := w.Write(rest[:n]); got != n || err != nil {
						t.Fatalf("Write: %d, %v", got, err)
					}
					rest = rest[n:]
				}
				if out.String() != tt.text {
					t.Errorf("in pieces of %d: passed on %q", size, out.String())
				}
				if w.failed != tt.failed || w.unbuilt != tt.unbuilt || w.misused != tt.misused {
					t.Errorf("in pieces of %d: got %t, %t, %t; want %t, %t, %t", size, w.failed, w.unbuilt, w.misused, tt.failed, tt.unbuilt, tt.misused)
				}
			}
		})
	}
}

func TestCode(t *testing.T) {
	differs := []worker.Note{{Test: "TestX", Seed: 7}}
	refused := []worker.Note{{Refused: "-sim.seed=x is no seed"}}
	for _, tt := range []struct {
		name string
		r    testResult
		want int
	}{
		{"passed", testResult{}, console.ExitClean},
		{"failed", testResult{exit: 1, output: watcher{failed: true}}, console.ExitFailed},
		{"nondeterminism", testResult{exit: 1, output: watcher{failed: true}, notes: differs}, console.ExitNondeterministic},
		{"nondeterminism hidden by TestMain", testResult{notes: differs}, console.ExitNondeterministic},
		{"not built", testResult{exit: 1, output: watcher{failed: true, unbuilt: true}, notes: differs}, console.ExitEnvironment},
		{"no test ran", testResult{exit: 1}, console.ExitEnvironment},
		{"go command's usage", testResult{exit: 2}, console.ExitUsage},
		{"test's usage", testResult{exit: 1, output: watcher{failed: true, misused: true}}, console.ExitUsage},
		{"a flag of package sim", testResult{exit: 1, output: watcher{failed: true}, notes: refused}, console.ExitUsage},
		{"words of a test that passed", testResult{output: watcher{misused: true}}, console.ExitClean},
		{"interrupt", testResult{exit: 1, signal: os.Interrupt, output: watcher{failed: true}}, 130},
		{"termination", testResult{exit: -1, signal: syscall.SIGTERM}, 143},
		{"signal that changed nothing", testResult{signal: os.Interrupt}, console.ExitClean},
		{"go command killed", testResult{exit: -1}, console.ExitEnvironment},
	} {
		if got := tt.r.code(); got != tt.want {
			t.Errorf("%s: got %d, want %d", tt.name, got, tt.want)
		}
	}
}
