package firsttest

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// enterStore makes a module with the main package cmd/kv and the library raft, and enters it.
func enterStore(t *testing.T) (root string) {
	t.Helper()
	root = t.TempDir()
	for name, text := range map[string]string{
		"go.mod":         "module example.com/kv\n\ngo 1.27\n",
		"cmd/kv/main.go": "package main\n\nconst address = \":7000\"\n",
		"raft/raft.go":   "package raft\n",
	} {
		file := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(root)
	return root
}

func TestCodeOfACluster(t *testing.T) {
	for _, c := range []struct {
		name  string
		dir   string
		flags clusterFlags
		want  []string
	}{
		{
			name:  "each node gets its name and its number",
			dir:   "e2e",
			flags: clusterFlags{nodes: []string{"a, b: cmd/kv -name=$name", "c: ./cmd/kv -id $number -join=a:7000"}},
			want: []string{
				`w.Main("a", "../cmd/kv", "-name=a")`, `w.Main("b", "../cmd/kv", "-name=b")`,
				`w.Main("c", "../cmd/kv", "-id", "3", "-join=a:7000")`, `Servers: []string{"a", "b", "c"}`,
			},
		},
		{
			name:  "variables need a deployment",
			dir:   "e2e",
			flags: clusterFlags{nodes: []string{"a: ID=$number ./cmd/kv MODE=fast"}},
			want:  []string{`Name: "a", Program: "../cmd/kv"`, `[]string{"MODE=fast"}`, `Env:  []string{"ID=1"}`},
		},
		{
			name:  "the port comes from the program",
			dir:   "e2e",
			flags: clusterFlags{nodes: []string{"a: ./cmd/kv"}},
			want:  []string{`server + ":7000/"`},
		},
		{
			name:  "the flag overrides that port",
			dir:   "e2e",
			flags: clusterFlags{nodes: []string{"a: ./cmd/kv"}, keys: ":80/v1/keys/"},
			want:  []string{`server + ":80/v1/keys/"`},
		},
		{
			name:  "a program below the test is no import path",
			dir:   ".",
			flags: clusterFlags{nodes: []string{"a: cmd/kv"}},
			want:  []string{`w.Main("a", "./cmd/kv")`},
		},
		{
			name:  "a revision and a release keep their versions",
			dir:   "e2e",
			flags: clusterFlags{nodes: []string{"a: ./cmd/kv@HEAD~1", "b: example.com/kv/cmd/kv@v1.2.0"}},
			want:  []string{`w.Main("a", "../cmd/kv@HEAD~1")`, `w.Main("b", "example.com/kv/cmd/kv@v1.2.0")`},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := filepath.Join(enterStore(t), c.dir)
			test, err := newClusterTest(c.flags, dir)
			if err != nil {
				t.Fatal(err)
			}
			code, _, err := test.source(filepath.Join(dir, usualName))
			if err != nil {
				t.Fatal(err)
			}
			for _, want := range c.want {
				if !strings.Contains(string(code), want) {
					t.Errorf("the test lacks %s:\n%s", want, code)
				}
			}
		})
	}
}

func TestWrongClusterWritesNothing(t *testing.T) {
	nodes := func(texts ...string) given { return given{cluster: clusterFlags{nodes: texts}} }
	one := clusterFlags{nodes: []string{"a: ./cmd/kv"}}
	for _, c := range []struct {
		name  string
		input given
		want  string
	}{
		{"no names", nodes("./cmd/kv"), "want names, a colon"},
		{"only an address has a colon", nodes("./cmd/kv -listen=:80"), "is no host name"},
		{"an empty name", nodes("a,: ./cmd/kv"), `"" is no host name`},
		{"one name twice", nodes("a,b: ./cmd/kv", "b: ./cmd/kv"), "names b twice"},
		{"only variables", nodes("a: ID=1"), "want the directory"},
		{"quotation marks", nodes(`a: ./cmd/kv -motto="a b"`), "quotation marks"},
		{"a binary", nodes("a: ./bin/kv"), "no directory with Go code"},
		{"a library", nodes("a: ./raft"), "which is package raft"},
		{"keys without nodes", given{cluster: clusterFlags{keys: ":80/"}}, "name its nodes"},
		{"keys without a port", given{cluster: clusterFlags{nodes: one.nodes, keys: "/kv/"}}, "want a port"},
		{"a compose file", given{cluster: one, files: []string{"compose.yaml"}}, "a compose file is for"},
		{"a recording", given{cluster: one, recordings: []string{"session.har"}}, "--requests is for"},
		{"an answer", given{cluster: one, tries: true}, "--try is for"},
		{"only the plan", given{cluster: one, onlyPlan: true}, "--plan is for"},
		{"a fake", given{cluster: one, fakes: []fake{{}}}, "--with is for"},
	} {
		t.Run(c.name, func(t *testing.T) {
			enterStore(t)
			c.input.dir = "e2e"
			c.input.name = usualName
			err := initialize(io.Discard, c.input, new(initialized))
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("the error is %v; want one with %q", err, c.want)
			}
			if exists("e2e") {
				t.Error("the directory of the test was made")
			}
		})
	}
}

func TestClusterKeepsAnExistingTest(t *testing.T) {
	enterStore(t)
	const mine = "package kv\n"
	if err := os.WriteFile(usualName, []byte(mine), 0o666); err != nil {
		t.Fatal(err)
	}
	input := given{dir: ".", name: usualName, cluster: clusterFlags{nodes: []string{"a: ./cmd/kv"}}}
	if err := initialize(io.Discard, input, new(initialized)); err == nil {
		t.Error("init has succeeded")
	}
	if text, _ := os.ReadFile(usualName); string(text) != mine {
		t.Errorf("the file now has %q", text)
	}
}
