package clitest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var sampleTrace = filepath.Join("testdata", "run.jsonl")

// A trace is shown as the flags ask for, without a run.
func TestReplayTrace(t *testing.T) {
	for _, tt := range []struct {
		args  []string
		lines int
		want  []string
	}{
		{nil, 7, []string{"greeting: b was greeted twice", "hello → lost: cut off", "loses power", "the test fails", "!#8"}},
		{[]string{"--json"}, 0, []string{`"headline": "greeting: b was greeted twice"`, `"kind": "fault"`}},
		{[]string{"--events"}, 13, []string{"#4 step 4 1.5ms b drop udp a:9->b:9/1", `reason="cut off"`, "because of #2"}},
		{[]string{"--only", "node=b"}, 5, []string{"#10 ", "!a send"}},
		{[]string{"--against", sampleTrace}, 9, []string{"the runs are the same: 12 events"}},
	} {
		got := call{args: append([]string{"replay", sampleTrace}, tt.args...)}.run(t)
		got.want(t, 0, tt.want...)
		if n := strings.Count(got.stdout, "\n"); tt.lines > 0 && n != tt.lines {
			t.Errorf("%v: %d lines, want %d:\n%s", tt.args, n, tt.lines, got.stdout)
		}
	}
}

// A trace is written in the form that its name says, and read again.
func TestReplayWritesFiles(t *testing.T) {
	dir := t.TempDir()
	compact, lines, page := filepath.Join(dir, "run.trace"), filepath.Join(dir, "run.jsonl"), filepath.Join(dir, "run.html")
	call{args: []string{"replay", sampleTrace, "--trace", compact}}.run(t).want(t, 0, "the events are in ")
	call{args: []string{"replay", compact, "--trace", lines, "--page", page}}.run(t).want(t, 0, "file://", "run.html")
	want, err := os.ReadFile(sampleTrace)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(lines); err != nil || string(got) != strings.ReplaceAll(string(want), "->", `-\u003e`) {
		t.Errorf("through the compact form and back, %v:\n%s", err, got)
	}
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"<!doctype html>", "Content-Security-Policy", `data-run="run.trace"`} {
		if !strings.Contains(string(text), want) {
			t.Errorf("the page lacks %s", want)
		}
	}
}

func TestReplayRefuses(t *testing.T) {
	text := filepath.Join(t.TempDir(), "notes.trace")
	if err := os.WriteFile(text, []byte("not a trace\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	call{args: []string{"replay"}}.run(t).want(t, 2, "terrella: ")
	call{args: []string{"replay", "nowhere.trace"}}.run(t).want(t, 2, "nowhere.trace", "--trace FILE makes one")
	call{args: []string{"replay", text}}.run(t).want(t, 2, "notes.trace is no trace: line 1")
	call{args: []string{"replay", sampleTrace, "--only", "kind=dance"}}.run(t).want(t, 2, `no events of kind "dance"`, `"deliver"`)
	call{args: []string{"replay", sampleTrace, "--debug"}}.run(t).want(t, 2, "is a trace, which can't be run again")
	call{args: []string{"replay", sampleTrace, "--debug", "--events"}}.run(t).want(t, 2, "[debug events]")
	call{args: []string{"replay", sampleTrace, "--page", filepath.Join(text, "x.html")}}.run(t).want(t, 3, "cannot write the page")
}

// Folders may have names that are patterns elsewhere.
func TestReplayInAnyFolder(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds the tests in a new directory")
	}
	dir := filepath.Join(t.TempDir(), "copy [1]")
	if err := os.CopyFS(dir, os.DirFS(tree(t, modules))); err != nil {
		t.Fatal(err)
	}
	call{dir, nil, []string{"replay", "7", ".", "--test", "TestTags"}}.run(t).want(t, 3, "there is no test TestTags that runs worlds")
}

// A failing test leaves its run, and a page that opens at the failure.
func TestArtifacts(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds the tests again to explain a failure")
	}
	out := t.TempDir()
	got := call{dir: filepath.Join("testdata", "worlds"), args: []string{"test", "-count=1", "-run", "TestProperty", "-sim.dir=", "-artifacts", "-outputdir=" + out, "."}}.run(t)
	got.want(t, 1, "run.html")
	const pkg = "cmd/terrella/internal/clitest/testdata/worlds"
	pages, err := filepath.Glob(filepath.Join(out, "_artifacts", pkg, "TestProperty", "*", "run.html"))
	if err != nil || len(pages) != 1 {
		t.Fatalf("pages %v, %v", pages, err)
	}
	call{args: []string{"replay", filepath.Join(filepath.Dir(pages[0]), "run.trace")}}.run(t).want(t, 0, "this property does not hold")
	call{env: withoutCI, args: []string{"triage", out}}.run(t).want(t, 1, "1 failure in 1 bucket", "/failure.json")
}
