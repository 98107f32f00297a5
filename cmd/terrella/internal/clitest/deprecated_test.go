package clitest

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/cmd/terrella/internal/deprecated"
	"github.com/terrella-go/terrella/internal/plan"
)

func contentOf(t *testing.T, name ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(name...))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// withTraces returns a directory with the sample trace and some variants, and a function that runs
// the command there.
func withTraces(t *testing.T) (dir string, run func(args ...string) answer) {
	text := contentOf(t, sampleTrace)
	dir = tree(t, map[string]string{
		"run.jsonl":   text,
		"run.log":     text,
		"lines.html":  text,
		"later.jsonl": strings.Replace(text, `"step":4,`, `"step":3,`, 1),
		"order.jsonl": strings.ReplaceAll(text, `"bytes":33,"packet":"datagram"`, `"packet":"datagram","bytes":33`),
		"bell.jsonl":  strings.ReplaceAll(text, "greeting", `gree\u0007ting`),
		"short.jsonl": strings.Join(strings.SplitAfter(text, "\n")[:4], ""),
	})
	return dir, func(args ...string) answer { return call{dir: dir, args: args}.run(t) }
}

// namesSuccessor fails the test unless there is one notice, on standard error, with a successor.
func (a answer) namesSuccessor(t *testing.T, successor string) {
	t.Helper()
	if strings.Count(a.stderr, " deprecated; ") != 1 || !strings.Contains(a.stderr, successor) ||
		strings.Contains(a.stdout, " deprecated; ") {
		t.Errorf("want one notice with %q on standard error:\n%s\nstandard output:\n%s", successor, a.stderr, a.stdout)
	}
}

func TestDeprecatedNamesAreHidden(t *testing.T) {
	manual := contentOf(t, "../../../../docs/reference.md")
	help := call{args: []string{"help"}}.run(t).stdout
	for verb := range strings.FieldsSeq("view trace diff shrink man") {
		if strings.Contains(help, "  "+verb+" ") || strings.Contains(manual, "terrella "+verb+" ") {
			t.Errorf("help or manual name the verb %s", verb)
		}
		call{args: []string{"help", verb}}.run(t).want(t, 0, "Deprecated: use terrella ")
	}
	help = call{args: []string{"help", "fuzz"}}.run(t).stdout + call{args: []string{"help", "replay"}}.run(t).stdout
	for _, name := range []string{"--guide", "--output", "-sim.again", "TERRELLA_AGAIN", "buildFlags"} {
		if strings.Contains(help+manual, name) {
			t.Errorf("help or manual name %s", name)
		}
	}
}

func TestTraceSelects(t *testing.T) {
	_, run := withTraces(t)
	for _, tt := range []struct {
		args []string
		want string
	}{
		{nil, "#0 #1 #2 #3 #4 #5 #6 #7 #8 #9 #10 #11"},
		{[]string{"--node", "b", "--kind", "drop,crash"}, "#4 #10"},
		{[]string{"--node", "world"}, "#2 #5 #11"},
		{[]string{"--from", "1ms", "--to", "2s"}, "#3 #4"},
		{[]string{"--conn", "b:9/2"}, "#7 #8"},
		{[]string{"--op", "operation 0"}, "#6 #7 #8 #9"},
		{[]string{"--text", "CUT OFF"}, "#4"},
		{[]string{"--text", "off cut"}, ""},
		{[]string{"--path"}, "#10 #11"},
		{[]string{"--path", "--event", "8"}, "#6 #7 #8"},
	} {
		a := run(append([]string{"trace", "run.log"}, tt.args...)...)
		a.want(t, 0)
		a.namesSuccessor(t, "terrella replay FILE --events")
		var got []string
		for line := range strings.Lines(a.stdout) {
			got = append(got, strings.Fields(line)[0])
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%q selects %q; want %s", tt.args, got, tt.want)
		}
	}
	run("trace", "run.jsonl", "--kind=dance").want(t, 2, `no events of kind "dance"`)
	run("trace", "run.jsonl", "--path", "--event=99").want(t, 2, "there is no event 99")
	run("trace", "short.jsonl", "--path").want(t, 2, "no property failed")
	run("trace", "run.jsonl", "--grid", "--events").want(t, 2, "both --grid and --events")
	run("trace", "nowhere.trace").want(t, 2, "nowhere.trace")
}

func TestTraceFormats(t *testing.T) {
	dir, run := withTraces(t)
	as := func(format string, more ...string) answer {
		return run(append([]string{"trace", "run.jsonl", "--as", format}, more...)...)
	}
	grid := run("trace", "run.jsonl", "--grid", "--width=82", "--kind=send,drop,crash", "--to=2s").stdout
	if want := "event   time          a                             b\n" +
		"#3      1ms           → b datagram                  │\n" +
		"#4      1.5ms         │                             ✕ a cut off\n"; grid != want {
		t.Errorf("the grid is\n%s\nwant\n%s", grid, want)
	}
	as("mermaid").want(t, 0, "sequenceDiagram\n", "participant n1 as b\n", "n0->>n1: ← a datagram\n", "block a-#62;b")
	as("jsonl", "--kind=drop").want(t, 0, `{"number":4,`, `!"number":3`)
	as("porcupine").want(t, 0, "<html", `operation 0 -\u003e`)
	as("porcupine", "--node=b").want(t, 2, "there is no operation")
	as("columns", "--node=b").want(t, 2, "whole runs")
	for _, format := range []string{"text", "grid", "mermaid"} {
		run("trace", "bell.jsonl", "--as", format).want(t, 0, "gree·ting", "!\a")
	}
	as("poem").want(t, 2, `there is no form "poem"`)

	type event struct {
		Name, Ph string
		Ts, Dur  float64
	}
	var chrome struct{ TraceEvents []event }
	err := json.Unmarshal([]byte(as("chrome").stdout), &chrome)
	if want := (event{"call operation 0", "X", 2e6, 1500}); err != nil || !slices.Contains(chrome.TraceEvents, want) {
		t.Errorf("%v; want %v among %v", err, want, chrome.TraceEvents)
	}

	if err := os.WriteFile(filepath.Join(dir, "run.trace"), []byte(as("columns").stdout), 0o666); err != nil {
		t.Fatal(err)
	}
	run("diff", "run.trace", "run.jsonl").want(t, 0, "the runs are the same: 12 events")
}

func TestTraceReadsAPipe(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("there is no /dev/stdin")
	}
	cmd := call{args: []string{"trace", "/dev/stdin"}}.cmd()
	cmd.Stdin = strings.NewReader(contentOf(t, sampleTrace))
	if out, err := cmd.Output(); err != nil || strings.Count(string(out), "\n") != 12 {
		t.Errorf("%v; want 12 events:\n%s", err, out)
	}
}

func TestViewWritesPages(t *testing.T) {
	dir, run := withTraces(t)
	runs := func(page string) (names []string) {
		embedded := regexp.MustCompile(`octet-stream" data-run="(.*?)"`)
		for _, m := range embedded.FindAllStringSubmatch(contentOf(t, dir, page), -1) {
			names = append(names, m[1])
		}
		return names
	}
	a := run("view", "run.jsonl", "--event=4", "--query=node=b")
	a.namesSuccessor(t, "--page")
	if !strings.HasPrefix(a.stdout, "file://") || !strings.HasSuffix(a.stdout, "/run.html#e=4&q=node%3Db\n") {
		t.Errorf("it prints %q; want the address alone", a.stdout)
	}
	run("view", "run.log", "later.jsonl", "-o", "both.html").want(t, 0)
	run("view", "run.jsonl", "--against=short.jsonl", "--output=replay.html").want(t, 0, "the runs are the same for 4")
	run("replay", "run.jsonl", "--trace=trace.html").namesSuccessor(t, "--page")
	for page, want := range map[string]string{
		"run.html": "run.jsonl", "both.html": "run.log later.jsonl", "replay.html": "run.jsonl short.jsonl",
		"trace.html": "run.jsonl",
	} {
		if got := strings.Join(runs(page), " "); got != want {
			t.Errorf("%s shows %q; want %q", page, got, want)
		}
	}
	run("view", "run.jsonl", "--event=99").want(t, 2, "has no event 99")
	run("view", "run.jsonl", "nowhere.trace").want(t, 2, "nowhere.trace")
	run("view", "lines.html").want(t, 2, "would replace the trace")
	run("view", "run.jsonl", "-o", "run.log/x.html").want(t, 3, "cannot write the page")
}

// The browser is a script that says which address it was given.
func TestViewServesAndOpens(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the browser is called by another name")
	}
	bin := t.TempDir()
	opened := filepath.Join(bin, "opened")
	const browser = "#!/bin/sh\necho \"$1\" >\"$OPENED\"\n"
	if err := os.WriteFile(filepath.Join(bin, "xdg-open"), []byte(browser), 0o777); err != nil {
		t.Fatal(err)
	}
	args := []string{"view", sampleTrace, "--open", "-o", filepath.Join(bin, "run.html")}
	a := call{env: []string{"PATH=" + bin, "OPENED=" + opened}, args: args}.run(t)
	if got := contentOf(t, opened); got != a.stdout {
		t.Errorf("the browser got %q; want %q", got, a.stdout)
	}
	call{env: []string{"PATH=" + t.TempDir()}, args: args}.run(t).want(t, 3, "no browser could be opened")

	cmd := call{args: []string{"view", sampleTrace, "--serve", "--event=4"}}.cmd()
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	defer cmd.Process.Kill()
	address, _ := bufio.NewReader(out).ReadString('\n')
	if !strings.HasPrefix(address, "http://127.0.0.1:") || !strings.HasSuffix(address, "/#e=4\n") {
		t.Fatalf("the address is %q", address)
	}
	response, err := http.Get(strings.TrimSpace(address))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if page, err := io.ReadAll(response.Body); err != nil || !strings.Contains(string(page), `data-run="run.jsonl"`) {
		t.Errorf("%v; the page lacks the run", err)
	}
	if err := cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Errorf("after an interrupt: %v", err)
	}
}

// With a flag of replay, view and trace are replay.
func TestViewAndTraceAsReplay(t *testing.T) {
	_, run := withTraces(t)
	for _, flags := range [][]string{{"--json"}, {"--only=node=b"}, {"--against=short.jsonl"}, {"."}} {
		want := run(append([]string{"replay", "run.jsonl"}, flags...)...)
		for _, verb := range []string{"view", "trace"} {
			got := run(append([]string{verb, "run.jsonl"}, flags...)...)
			if got.namesSuccessor(t, "terrella replay"); got.code != 0 || got.stdout != want.stdout {
				t.Errorf("%s %q ends with %d, and prints\n%s\nwant\n%s", verb, flags, got.code, got.stdout, want.stdout)
			}
		}
	}
}

func TestDiffOfTraces(t *testing.T) {
	_, run := withTraces(t)
	a := run("diff", "run.log", "later.jsonl", "--window=2")
	a.want(t, 1, "the runs part after 4 events", "\n  #3 ", "!#2 step", "\n-- run.log\n- #4 step 4 ", "\n- #5 ", "!#6 ",
		"\n++ later.jsonl\n+ #4 step 3 ", "the first that differ, in: step\n")
	a.namesSuccessor(t, "--against")
	run("diff", "run.jsonl", "later.jsonl", "--loose").want(t, 0, "the runs are the same")
	run("diff", "run.jsonl", "order.jsonl").want(t, 0, "the runs are the same")
	run("diff", "run.jsonl", "short.jsonl", "--loose").want(t, 1, "+ (it ends here)")
	run("diff", "run.jsonl", "run.jsonl", "--window=0").want(t, 2, "--window is 0")
	run("diff", "run.jsonl", "nowhere.trace").want(t, 2, "nowhere.trace")
	run("diff", "7", "8").want(t, 2, "--test")
}

func TestMan(t *testing.T) {
	dir, run := withTraces(t)
	run("man").want(t, 0, `.TH "TERRELLA" 1 `, `.BR terrella\-replay (1)`, `!terrella\-view`)
	a := run("man", "replay")
	a.want(t, 0, ".SH OPTIONS\n", `\-\-step`)
	a.namesSuccessor(t, "terrella help")
	run("man", "--dir=man1").want(t, 0)
	if contentOf(t, dir, "man1", "terrella-replay.1") != a.stdout {
		t.Error("the page of replay in the directory is not the one that is printed")
	}
	if !strings.Contains(contentOf(t, dir, "man1", "terrella-view.1"), "Deprecated: use terrella replay") {
		t.Error("the page of view does not name its successor")
	}
	run("man", "tets").want(t, 2, "there is no verb tets")
	run("man", "replay", "--dir=man1").want(t, 2, "leave replay out")
	run("man", "--dir=run.log/man1").want(t, 3)
}

// What takes a failure file: each way of minimizing leaves the crash alone, and the file as it was.
func TestDeprecatedVerbsWithAFailure(t *testing.T) {
	file := crashFile(t)
	before, dir := contentOf(t, file), t.TempDir()
	run := func(env string, args ...string) answer { return call{env: strings.Fields(env), args: args}.run(t) }
	isSmall := func(name string) {
		t.Helper()
		f, err := plan.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if faults := *f.Plan.Faults; len(faults) != 1 || strings.HasPrefix(faults[0], "pause") {
			t.Errorf("%s has the faults %q; want the crash alone", name, faults)
		}
	}
	small := filepath.Join(dir, "small.json")
	a := run("", "shrink", file, "--for=100ms", "-o", small)
	a.want(t, 0, "the smaller failure is in "+small)
	a.namesSuccessor(t, "--smaller")
	isSmall(small)
	run("", "shrink", file, "-o", small).want(t, 2, "already")
	run("", "shrink", file, "-o", file).want(t, 2, "itself")
	run("", "shrink", file, "--for=0").want(t, 2, "--for is 0s")
	run("", "shrink", "7").want(t, 2, "7 is a seed")

	if contentOf(t, file) != before {
		t.Error("shrink has changed the given file")
	}
	if testing.Short() {
		t.Skip("long: shrink has passed; the other verbs build the tests seven times more")
	}

	again := []string{"test", selected, "-run=Crash", "-sim.replay=" + file, "-sim.shrinktime=100ms", "-sim.dir=" + dir}
	run("", append(again, "-sim.again", "-v")...).want(t, 0, "TestCrash is shrunk", "replay FILE --smaller")
	isSmall(onlyFailure(t, dir))
	run("TERRELLA_AGAIN=1", append(again, "-sim.shrinktime=0")...).want(t, 0)
	run("", again...).want(t, 1, "failed again")
	if contentOf(t, file) != before {
		t.Error("the given file has changed")
	}

	run("", "diff", file, "1", selected, "--test=TestCrash", "--loose").want(t, 0, "the runs are the same")
	run("", "diff", file, small).want(t, 1, "the runs part")
	run("", "view", file).want(t, 1, "failed again")
	run("", "trace", file, "--grid").want(t, 2, "--trace run.trace")
}

// GOFLAGS and the build flags each give go test the build tag, beside the user's own.
func TestEnvHasBuildFlags(t *testing.T) {
	a := call{env: []string{"GOFLAGS=-v -tags=mine"}, args: []string{"env", "--json"}}.run(t)
	var reply struct {
		Env        map[string]string
		BuildFlags []string
	}
	if err := json.Unmarshal([]byte(a.stdout), &reply); err != nil {
		t.Fatal(err)
	}
	dir := tree(t, map[string]string{
		"go.mod": goMod("example.com/tagged"),
		"a_test.go": "//go:build mine && terrella\n\n" +
			"package a\n\nimport \"testing\"\n\nfunc TestTagged(*testing.T) {}\n",
	})
	for _, flags := range [][]string{nil, reply.BuildFlags} {
		cmd := exec.Command("go", slices.Concat([]string{"test", "-vet=off"}, flags, []string{"."})...)
		cmd.Dir = dir
		if cmd.Env = append(cmd.Environ(), asEnv(reply.Env)...); flags != nil {
			cmd.Env = append(cmd.Env, "GOFLAGS=-v")
		}
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS: TestTagged") {
			t.Errorf("go test %q: %v\n%s", flags, err, out)
		}
	}
	all, _ := deprecated.GoFlags([]string{"-overlay=/c/terrella/runtime/go1/overlay.json", "--tags=a terrella", "-x"})
	if want := []string{"-x", "-tags=a,terrella"}; !slices.Equal(all, want) {
		t.Errorf("GOFLAGS of an earlier release become %q; want %q", all, want)
	}
}
