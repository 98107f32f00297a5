package main

import (
	"go/types"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestEveryPublicPackageIsGuarded(t *testing.T) {
	r := here(t)
	for _, line := range must(r.unguarded(must(loadAPI(string(r), nil))(t)))(t) {
		t.Error(line)
	}
}

func TestUnguardedPackagesAreFound(t *testing.T) {
	const exports = "package p\n\nfunc F() {}\n"
	tree := make(fstest.MapFS)
	for name, text := range map[string]string{
		"old/p.go":        exports,
		"new/p.go":        exports,
		"old/missed/p.go": exports,
		"module/p.go":     exports,

		// Users can import nothing from these.
		"old/internal/p.go": exports,
		"old/testdata/p.go": exports,
		"examples/p.go":     exports,
		"tests/p_test.go":   exports,
		"tests/doc.go":      "package p\n",
		"command/main.go":   "package main\n\nfunc F() {}\n",

		releasedDir + "/v0.1.0/old" + apiFile: "",
		unreleasedFile:                        "# A comment.\nnew\nold\ngone\n",
	} {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	r := repository(t.TempDir())
	if err := os.CopyFS(string(r), tree); err != nil {
		t.Fatal(err)
	}
	p := types.NewPackage("p", "p")
	loaded := api{"old": p, "new": p, "old/missed": p}
	check := func(want ...string) {
		t.Helper()
		if found := must(r.unguarded(loaded))(t); !slices.EqualFunc(found, want, strings.HasPrefix) {
			t.Errorf("found:\n%s\nwant lines that begin with:\n%s", strings.Join(found, "\n"), strings.Join(want, "\n"))
		}
	}
	check("module: the guard does not load", "old/missed: no release describes",
		"old: this is no new public package", "gone: this is no new public package")

	// After a release, the list excuses no package any more.
	if err := r.clearUnreleased(); err != nil {
		t.Fatal(err)
	}
	check("module: the guard does not load", "new: no release describes", "old/missed: no release describes")
}
