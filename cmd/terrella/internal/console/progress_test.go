package console

import (
	"io"
	"os"
	"strings"
	"testing"
	"time"
)

func TestProgress(t *testing.T) {
	var b strings.Builder
	terminal := progress{to: &b, terminal: true}
	terminal.show("one")
	terminal.show("two")
	terminal.Note("a finding\n")
	terminal.show("three")
	want := noWrap + "one" + wrap + "\r\x1b[K" + noWrap + "two" + wrap + "\r\x1b[Kterrella: a finding\n" + noWrap + "three" + wrap
	if b.String() != want {
		t.Errorf("on a terminal %q; want %q", b.String(), want)
	}
	b.Reset()
	file := progress{to: &b}
	file.show("one")
	file.Note("a finding")
	if want := "terrella: one\nterrella: a finding\n"; b.String() != want {
		t.Errorf("elsewhere %q; want %q", b.String(), want)
	}
}

func TestStatusTakesOneLineOfATerminal(t *testing.T) {
	var b strings.Builder
	terminal := progress{to: &b, terminal: true}
	terminal.Status("compiling a")
	terminal.Status("compiling b")
	io.WriteString(terminal.Above(&b), "ok\n")
	terminal.Status("linking")
	terminal.Status("")
	shown := func(line string) string { return noWrap + line + wrap + "\r\x1b[K" }
	if want := shown("compiling a") + shown("compiling b") + "ok\n" + shown("linking"); b.String() != want {
		t.Errorf("on a terminal %q; want %q", b.String(), want)
	}
	b.Reset()
	if file := (progress{to: &b}); file.Status("linking") || b.Len() > 0 {
		t.Errorf("a file is taken for a terminal, and gets %q", b.String())
	}
}

// While something is watched, its parts are not.
func TestWatch(t *testing.T) {
	p := progress{to: io.Discard}
	status := func() (string, float64) { return "", 0 }
	all := p.Watch(status)
	p.Watch(status)()
	if !p.Watching() {
		t.Error("the end of a part ended the whole")
	}
	if all(); p.Watching() {
		t.Error("the end is not noticed")
	}
}

func TestProgressLine(t *testing.T) {
	var work pace
	for _, test := range []struct {
		took time.Duration
		done float64
		want string
	}{
		{5 * time.Second, 0, "5s: 5 runs"},
		{10 * time.Second, 0.25, "10s: 5 runs; about 30s left"},
		{40 * time.Second, 1, "40s: 5 runs"},
		{41 * time.Second, 0.1, "41s: 5 runs"}, // another stage
		{42 * time.Second, 0.2, "42s: 5 runs; about 8s left"},
	} {
		if got := progressLine("5 runs", test.took, work.left(test.done, time.Time{}.Add(test.took))); got != test.want {
			t.Errorf("%g: %s; want %s", test.done, got, test.want)
		}
	}
}

func TestFilesAreNoTerminals(t *testing.T) {
	for _, name := range []string{os.DevNull, "progress_test.go"} {
		f, err := os.Open(name)
		if err != nil {
			t.Fatal(err)
		}
		if IsTerminal(f) {
			t.Errorf("%s passes for a terminal", name)
		}
		f.Close()
	}
}

func TestALogGetsEachChangeOnce(t *testing.T) {
	var h history
	for _, tt := range []struct {
		second int64
		text   string
		want   bool
	}{
		{0, "running the world", true},
		{60, "running the world", false},
		{61, "minimizing: 27 faults", true},
		{62, "minimizing: 9 faults", false},
		{71, "minimizing: 9 faults", true},
		{72, "recording the events", true},
		{99, "minimizing: 9 faults", false},
	} {
		if got := h.admit(tt.text, time.Unix(tt.second, 0)); got != tt.want {
			t.Errorf("%q at %ds gets a line: %t; want %t", tt.text, tt.second, got, tt.want)
		}
	}
}
