//go:build unix

package report

import (
	"os"
	"path/filepath"
	"testing"
)

func TestPackageIsNamedFromTheUsersDirectory(t *testing.T) {
	for _, c := range []struct{ userDir, want string }{
		{"", ""},
		{"/shop/tests/e2e", ""},
		{"/shop", "./tests/e2e"},
		{"/shop/cmd", "/shop/tests/e2e"},
	} {
		if got := seenFrom(c.userDir, "/shop/tests/e2e"); got != c.want {
			t.Errorf("from %q, the package is %q; want %q", c.userDir, got, c.want)
		}
	}
}

func TestCommandsOfAnotherModule(t *testing.T) {
	defer func(old string) { packageDir = old }(packageDir)
	packageDir = "./e2e"
	for got, want := range map[string]string{
		FuzzCommand("TestA"):             "terrella fuzz ./e2e --run '^TestA$'",
		ReplayCommand("testdata/a.json"): "terrella replay e2e/testdata/a.json",
		ReplayCommand("/saved/a.json"):   "terrella replay /saved/a.json",
	} {
		if got != want {
			t.Errorf("the command is %q; want %q", got, want)
		}
	}
}

func TestPathsOfOneCheckoutAreRelative(t *testing.T) {
	top := t.TempDir()
	at := func(name string) string { return filepath.Join(top, name) }
	for _, dir := range []string{"shop/.git", "shop/e2e/testdata", "shop/cmd", "downloads"} {
		if err := os.MkdirAll(at(dir), 0o777); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink(at("shop/cmd"), at("link")); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ from, path, want string }{
		{"shop/e2e", at("shop/e2e/testdata"), "testdata"},
		{"shop/cmd", at("shop/e2e"), "../e2e"},
		{"link", at("shop/e2e"), "../e2e"},
		{"shop/e2e", at("downloads"), at("downloads")},
		{"shop/e2e", "testdata", "testdata"},
		{"shop/e2e", "", ""},
	} {
		if got := withinCheckout(at(c.from), c.path); got != c.want {
			t.Errorf("from %s, %q is %q; want %q", c.from, c.path, got, c.want)
		}
	}
}
