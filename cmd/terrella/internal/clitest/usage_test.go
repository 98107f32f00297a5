package clitest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestUsage(t *testing.T) {
	for _, tt := range []struct {
		args []string
		code int
		want []string
	}{
		{nil, 2, []string{"Common Commands:", "doctor", "env", "test", "version"}},
		{[]string{"help"}, 0, []string{"Exit codes:", "Common Commands:"}},
		{[]string{"--help"}, 0, []string{"Common Commands:"}},
		{[]string{"frobnicate"}, 2, []string{`terrella: unknown command "frobnicate"`, "Run terrella help"}},
		{[]string{"tets"}, 2, []string{`terrella: unknown command "tets"`, "Did you mean this?\n\ttest\n"}},
		{[]string{"--frobnicate"}, 2, []string{"terrella: unknown flag: --frobnicate"}},
		{[]string{"env", "--frobnicate"}, 2, []string{"terrella: unknown flag: --frobnicate"}},
		{[]string{"env", "--josn"}, 2, []string{"terrella: unknown flag: --josn\n\nDid you mean this?\n\t--json\n"}},
		{[]string{"replay", "--trac", "x"}, 2, []string{"Did you mean this?\n\t--trace\n", "!--race"}},
		{[]string{"doctor", "--frobnicate"}, 2, []string{"terrella: unknown flag: --frobnicate"}},
		{[]string{"doctor", "more"}, 2, []string{"terrella: unknown command"}},
		{[]string{"version", "more"}, 2, []string{"terrella: unknown command"}},
	} {
		call{args: tt.args}.run(t).want(t, tt.code, tt.want...)
	}
}

// verbs returns the verbs that help lists, without those that package cobra adds.
func verbs(t *testing.T) (names []string) {
	t.Helper()
	for line := range strings.Lines(call{args: []string{"__complete", ""}}.run(t).stdout) {
		if name, _, ok := strings.Cut(line, "\t"); ok && name != "help" && name != "completion" {
			names = append(names, name)
		}
	}
	if len(names) < 15 {
		t.Fatalf("the command has only the verbs %q", names)
	}
	return names
}

func TestHelp(t *testing.T) {
	for _, name := range verbs(t) {
		call{args: []string{"help", name}}.run(t).want(t, 0, "Examples:\n  ", "terrella "+name, "Usage:")
		call{args: []string{name, "--help"}}.run(t).want(t, 0, "Examples:\n  ")
	}
}

func TestVersion(t *testing.T) {
	call{args: []string{"version"}}.run(t).want(t, 0, "terrella  ", "go        go1.", "pcg-xsl-rr-128")
	call{env: []string{"PATH="}, args: []string{"version"}}.run(t).want(t, 0, "go        none on the path")
}

// A machine that lacks something is told so, by every verb that needs it, with exit code 3.
func TestEnvironment(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o666); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		name string
		env  []string
		want string
	}{
		{"no go command", []string{"PATH=" + t.TempDir()}, "no go command on the path"},
		// A folder below a file can't be made, not even by those who may write everywhere.
		{"cache not writable", []string{"XDG_CACHE_HOME=" + filepath.Join(file, "cache"), "HOME=" + file, "LocalAppData=" + filepath.Join(file, "cache")},
			"no place for Terrella's Go toolchain"},
		{"no cache", []string{"XDG_CACHE_HOME=", "HOME=", "LocalAppData="}, "no place for Terrella's Go toolchain"},
		{"GOFLAGS of nonsense", []string{"GOFLAGS='-v"}, "GOFLAGS"},
	} {
		for _, verb := range []string{"test", "doctor", "env"} {
			t.Run(tt.name+"/"+verb, func(t *testing.T) {
				call{env: tt.env, args: []string{verb}}.run(t).want(t, 3, tt.want, "!export", "!goroutine")
			})
		}
	}
	call{env: []string{"TMPDIR=" + file, "TMP=" + file, "TEMP=" + file}, args: []string{"test"}}.run(t).want(t, 3, "set TMPDIR")
}
