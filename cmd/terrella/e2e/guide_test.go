package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// copyStack has the reader work in a repository with the files of examples/stack.
func (r *reader) copyStack(t *testing.T) {
	r.dir = filepath.Join(r.temp, "stack")
	if err := os.CopyFS(r.dir, os.DirFS(filepath.Join(host.checkout, "examples", "stack"))); err != nil {
		t.Fatal(err)
	}
	r.env = append(r.env, "CHECKOUT="+host.checkout)
	r.run(t, `git init -q
go mod edit -replace="github.com/terrella-go/terrella=$CHECKOUT"
git add -A
git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm "The shop"`, 0, 0)
}

// quote returns the part of the tutorial's output that a block names.
func (r *reader) quote(t *testing.T, b block) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(host.checkout, tutorial))
	if err != nil {
		t.Fatal(err)
	}
	unindent := strings.NewReplacer("\n        ", "\n", "\n\t\t", "\n") // reports have spaces, and code has tabs
	shown := reader{temp: r.temp, output: unindent.Replace(string(data))}
	now, ok := shown.compare(b.text, b.arg)
	if !ok || now != b.text && !*update {
		t.Errorf("line %d: %s shows another report; -update quotes it anew:\n%s", b.line, tutorial, now)
		return b.text
	}
	return now
}
