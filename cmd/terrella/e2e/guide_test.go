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

func textOfTutorials(t *testing.T) (text string) {
	t.Helper()
	for _, name := range tutorials {
		text += fromCheckout(t, name)
	}
	return text
}

// quote returns the part of a tutorial's output that a block names.
func (r *reader) quote(t *testing.T, b block) string {
	t.Helper()
	unindent := strings.NewReplacer("\n        ", "\n", "\n\t\t", "\n") // reports have spaces, and code has tabs
	shown := reader{temp: r.temp, output: unindent.Replace(textOfTutorials(t))}
	now, ok := shown.compare(b.text, b.arg)
	if !ok || now != b.text && !*update {
		t.Errorf("line %d: the tutorials show another report; -update quotes it anew:\n%s", b.line, now)
		return b.text
	}
	return now
}
