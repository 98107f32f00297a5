package changed

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const api = `package api

import "fmt"

const insertOrder = "INSERT INTO orders"

func routes() {
	handle("POST /orders", func() {
		exec(insertOrder, total())
	})
	handle("POST /likes", func() {
		exec("UPDATE posts")
		fmt.Println("liked")
	})
}

func exec(args ...any) { send(args) }

// total runs no statement.
func total() int { return 3 }

func unused() int { return 4 }
`

func TestWhichRequestsAChangeConcerns(t *testing.T) {
	functions := map[string][]string{"order": {"api.go:8", "api.go:17"}, "like": {"api.go:11", "api.go:17"}}
	dir := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	run := func(commands ...string) {
		for _, command := range commands {
			args := strings.Fields("-c user.name=a -c user.email=a@example.com " + command)
			if _, err := git(dir, args...); err != nil {
				t.Fatal(err)
			}
		}
	}
	write("api.go", api)
	run("init", "add .", "commit -m first")
	for _, c := range []struct{ file, old, new, want string }{
		{"api.go", "UPDATE posts", "UPDATE likes", "like"},
		{"api.go", "\t\tfmt.Println(\"liked\")\n", "\n", "like"},
		{"api.go", "INTO orders", "INTO sales", "order"},
		{"api.go", "return 3", "return 5", "order"},
		{"api.go", "send(args)", "send(nil)", "like order"},
		{"api.go", "runs no statement", "is pure", ""},
		{"README.md", "", "", ""},
		{"api.go", "return 4", "return 5", "all, by api.go"},
		{"api.go", "func total", "fun total", "all, by api.go"},
		{"002 änderung.sql", "", "", "all, by 002 änderung.sql"},
	} {
		write(c.file, strings.Replace(api, c.old, c.new, 1))
		files, err := Since(dir, "HEAD")
		if err != nil {
			t.Fatal(err)
		}
		requests, unattributed := files.Concerned(functions)
		got := strings.Join(requests, " ")
		if unattributed != "" {
			got = "all, by " + unattributed
		}
		if got != c.want {
			t.Errorf("%q for %q in %s concerns %q; want %q", c.new, c.old, c.file, got, c.want)
		}
		run("checkout .", "clean -f")
	}
	for _, revision := range []string{"nowhere", "--output=x"} {
		if _, err := Since(dir, revision); err == nil {
			t.Errorf("%s is taken for a revision", revision)
		}
	}
}

func FuzzSpans(f *testing.F) {
	f.Add("@@ -1,2 +3,0 @@ func a() {\n-x\n@@ -7 +9 @@\n")
	f.Fuzz(func(t *testing.T, diff string) {
		for _, s := range spansOf(diff) {
			if s.first < 0 || s.last < s.first {
				t.Fatalf("%q has the lines %v", diff, s)
			}
		}
	})
}
