//go:build unix

package report

import "testing"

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
