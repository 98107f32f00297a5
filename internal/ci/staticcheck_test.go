package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A testRepository is a git repository that no setting of the user's reaches.
type testRepository struct {
	t   *testing.T
	dir string
}

func newTestRepository(t *testing.T) testRepository {
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Setenv("GIT_CONFIG_NOSYSTEM", "1")
	r := testRepository{t, t.TempDir()}
	r.git("init")
	r.write("go.mod", "module planted.example\n\ngo 1.25\n")
	return r
}

func (r testRepository) git(args ...string) string {
	r.t.Helper()
	out, err := output(r.dir, append([]string{"git", "-c", "user.name=t", "-c", "user.email=t@example.com"}, args...))
	if err != nil {
		r.t.Fatal(err)
	}
	return strings.TrimSpace(string(out))
}

func (r testRepository) commit() (hash string) {
	r.git("add", ".")
	r.git("commit", "-m", "Change files")
	return r.git("rev-parse", "HEAD")
}

func (r testRepository) write(name, text string) {
	r.t.Helper()
	name = filepath.Join(r.dir, name)
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		r.t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		r.t.Fatal(err)
	}
}

// flawed returns a file with a finding, SA4000. It imports nothing, so it is quick to analyse.
func flawed(function string) string {
	return fmt.Sprintf("package p\n\nfunc %s(n int) bool { return n == n }\n", function)
}

func TestStaticcheckReportsNewFilesOnly(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it builds staticcheck, and the standard library of Windows")
	}
	r := newTestRepository(t)
	r.write("old.go", flawed("Old"))
	r.write("before.go", flawed("Moved"))
	r.write("broken/old.go", "package p\n\nvar V int = \"\"\n")
	baseline := r.commit()

	r.git("mv", "before.go", "moved.go")
	r.write("clean.go", "package p\n\nconst Clean = true\n")
	r.write("insert.go", "//go:build ignore\n\n"+flawed("Insert"))
	r.commit()
	var out strings.Builder
	if err := staticcheck(&out, r.dir, baseline); err != nil {
		t.Fatalf("only old, moved and ignored files have findings, but: %v\n%s", err, &out)
	}
	if !strings.Contains(out.String(), "can't analyse insert.go") {
		t.Errorf("the ignored file is not named:\n%s", &out)
	}

	planted := []string{"new.go", "new_test.go", "other/new_windows.go", "module/new.go"}
	r.write("module/go.mod", "module other.example\n\ngo 1.25\n")
	for i, name := range planted {
		r.write(name, flawed(fmt.Sprint("New", i)))
	}
	r.commit()
	r.write("untracked.go", flawed("Untracked"))
	r.write("broken/new.go", "package p\n")
	out.Reset()
	if err := staticcheck(&out, r.dir, baseline); err == nil {
		t.Error("the step passes with findings in new files")
	}
	for _, name := range append(planted, "untracked.go") {
		if !strings.Contains("\n"+out.String(), "\n"+filepath.FromSlash(name)+":3: identical expressions") {
			t.Errorf("the finding in %s is missing:\n%s", name, &out)
		}
	}
	if !strings.Contains(out.String(), "(compile)") {
		t.Errorf("a package that does not compile passes:\n%s", &out)
	}
	if got, want := strings.Count(out.String(), "(SA4000)"), len(planted)+1; got != want {
		t.Errorf("%d findings; want %d:\n%s", got, want, &out)
	}
}

func TestStaticcheckFailsWithoutHistory(t *testing.T) {
	r := newTestRepository(t)
	r.commit()
	err := staticcheck(new(strings.Builder), r.dir, lintBaseline)
	if err == nil || !strings.Contains(err.Error(), "git fetch --unshallow") {
		t.Errorf("got %v; want an error that says how to get the history", err)
	}
}
