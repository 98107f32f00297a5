package main

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/campaign"
)

func TestParseSize(t *testing.T) {
	for text, want := range map[string]uint64{"2GiB": 2 << 30, "512MiB": 512 << 20, "3 KiB": 3 << 10, "7B": 7} {
		if got, err := parseSize(text); err != nil || got != want {
			t.Errorf("%s: %d, %v; want %d", text, got, err, want)
		}
	}
	for _, text := range []string{"", "2", "2GB", "GiB", "-1GiB", "0MiB", "1.5GiB", "99999999999GiB", "much"} {
		if got, err := parseSize(text); err == nil {
			t.Errorf("%q is read as %d", text, got)
		}
	}
}

func TestWithModulesBelow(t *testing.T) {
	home := t.TempDir()
	for _, name := range []string{"go.mod", "a/go.mod", "a/b/go.mod", "c/c.go", "testdata/go.mod", "vendor/x/go.mod", ".hidden/go.mod", "_off/go.mod"} {
		name = filepath.Join(home, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, nil, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	a, b := filepath.Join(home, "a", "..."), filepath.Join(home, "a", "b", "...")
	for _, test := range []struct{ patterns, want []string }{
		{[]string{"./..."}, []string{"./...", a, b}},
		{[]string{"./a/..."}, []string{"./a/...", b}},
		{[]string{"./a", "./c/..."}, []string{"./a", "./c/..."}},
		{[]string{"example.com/x/...", "./nowhere/..."}, []string{"example.com/x/...", "./nowhere/..."}},
	} {
		got, err := withModulesBelow(home, test.patterns)
		if err != nil || !slices.Equal(got, test.want) {
			t.Errorf("%q: %q, %v; want %q", test.patterns, got, err, test.want)
		}
	}
}

func TestProgress(t *testing.T) {
	var b strings.Builder
	terminal := progress{to: &b, terminal: true}
	terminal.show("one")
	terminal.show("two")
	terminal.note("a finding\n")
	terminal.show("three")
	want := noWrap + "one" + wrap + "\r\x1b[K" + noWrap + "two" + wrap + "\r\x1b[Kterrella: a finding\n" + noWrap + "three" + wrap
	if b.String() != want {
		t.Errorf("on a terminal %q; want %q", b.String(), want)
	}
	b.Reset()
	file := progress{to: &b}
	file.show("one")
	file.note("a finding")
	if want := "terrella: one\nterrella: a finding\n"; b.String() != want {
		t.Errorf("elsewhere %q; want %q", b.String(), want)
	}
}

// While something is watched, its parts are not.
func TestWatch(t *testing.T) {
	p := progress{to: io.Discard}
	status := func() (string, float64) { return "", 0 }
	all := p.watch(status)
	p.watch(status)()
	if !p.watching() {
		t.Error("the end of a part ended the whole")
	}
	if all(); p.watching() {
		t.Error("the end is not noticed")
	}
}

func TestProgressLine(t *testing.T) {
	for _, test := range []struct {
		done float64
		want string
	}{{0, "10s: 5 runs"}, {0.25, "10s: 5 runs; about 30s left"}, {1, "10s: 5 runs"}} {
		if got := progressLine("5 runs", 10*time.Second, test.done); got != test.want {
			t.Errorf("%g: %s; want %s", test.done, got, test.want)
		}
	}
}

func TestSummaryOfAStatus(t *testing.T) {
	s := campaign.Status{Elapsed: 10 * time.Second, Seeds: 40, Virtual: time.Hour, Failures: 3, Buckets: 1, Checks: 2, Deaths: 1, Looking: 1}
	const want = "40 seeds, 4 worlds/s, virtual 1h0m0s, 3 failures in 1 bucket (1 being looked into), 2 checks reached, 1 worker replaced"
	if got := summaryOf(s); got != want {
		t.Errorf("%s; want %s", got, want)
	}
}
