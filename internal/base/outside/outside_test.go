package outside

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestFolders(t *testing.T) {
	dir, victim := t.TempDir(), t.TempDir()
	at := func(parts ...string) string { return filepath.Join(append([]string{dir}, parts...)...) }
	write := func(name, text string) {
		t.Helper()
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	write(at("given", "sub", "a"), "text")
	write(at("beside", "b"), "text")
	write(filepath.Join(victim, "key"), "SECRET")
	for name, to := range map[string]string{"inner": "sub/a", "outer": filepath.Join(victim, "key"), "folder": victim} {
		if err := os.Symlink(to, at("given", name)); err != nil {
			t.Skip("no symbolic links here:", err)
		}
	}
	if err := os.Symlink(filepath.Join(victim, "key"), at("mine")); err != nil {
		t.Fatal(err)
	}
	var f Folders
	for _, name := range []string{at("given"), at("mine")} {
		if err := f.Add(name); err != nil {
			t.Fatal(err)
		}
	}
	for name, want := range map[string]string{
		at("given", "sub", "a"):              "text",
		at("given", "inner"):                 "",
		at("mine"):                           "SECRET", // a link that the user has named
		at("given", "outer"):                 "",
		at("given", "folder", "key"):         "",
		at("given", "sub"):                   "",
		filepath.Join(victim, "key"):         "",
		at("given") + "/../../../etc/passwd": "",
		"/dev/null":                          "",
		"/proc/self/environ":                 "",
	} {
		text, err := f.ReadFile(name, 10)
		if string(text) != want || (err == nil) != (want != "") {
			t.Errorf("%s: %q, %v; want %q", name, text, err, want)
		}
	}
	if _, err := f.ReadFile(at("given", "sub", "a"), 3); err == nil || !strings.Contains(err.Error(), "limit") {
		t.Errorf("four bytes where three may be: %v", err)
	}
	if _, err := ReadFile("/dev/zero", 1<<20); err == nil || !strings.Contains(err.Error(), "limit") {
		t.Errorf("a file without an end: %v", err)
	}
}

func TestNames(t *testing.T) {
	for name, ok := range map[string]bool{
		"TestX": true, "TestÄ/a+b": true, "TestX/../..": true, "FuzzX/0": true,
		"": false, "-exec=x": false, "Test X": false, "TestX\n::error::": false, "T\x1b[2J": false, "T\xff": false, "T\u202e": false,
	} {
		if err := CheckTest(name); (err == nil) != ok {
			t.Errorf("test %q: %v", name, err)
		}
	}
	for path, ok := range map[string]bool{
		"example.com/a-b/c_d.e/v2": true, "p": true, "command-line-arguments": true, "gopkg.in/x.v2": true, "a/...b": true,
		"": false, "-toolexec=x": false, "../x": false, "a/../b": false, "/etc": false, "a b": false, "a//b": false, "./...": false, "a\nb": false,
	} {
		if err := CheckPackage(path); (err == nil) != ok {
			t.Errorf("package %q: %v", path, err)
		}
	}
	for test, want := range map[string]string{
		"TestX/sub": "TestX/sub", "TestÄ/ß#01": "TestÄ/ß#01", "TestX/a=1,b=[2]": "TestX/a=1,b=[2]",
		"TestX/../../..": "TestX/%2E%2E/%2E%2E/%2E%2E", "TestX/.": "TestX/%2E", "TestX/a//b": "TestX/a/%/b", "TestX/v1.": "TestX/v1%2E",
		`TestX/a\..\b`: "TestX/a%5C..%5Cb", "TestX/a:b": "TestX/a%3Ab", "TestX/a*b?": "TestX/a%2Ab%3F", "TestX/100%": "TestX/100%25",
		`TestX/<"'|>`: "TestX/%3C%22%27%7C%3E", "TestX/→": "TestX/%E2%86%92", "TestX/\xff": "TestX/%FF",
		"TestX/con": "TestX/%63on", "TestX/Aux.txt": "TestX/%41ux.txt", "TestX/config": "TestX/config", "TestX/file~1": "TestX/file%7E1",
	} {
		if got := TestFolder(test); got != want || !filepath.IsLocal(got) {
			t.Errorf("folder of %q is %q; want %q", test, got, want)
		}
	}
}

// File systems take no names of more than 255 bytes.
func TestLongNamesOfTests(t *testing.T) {
	seen := make(map[string]bool)
	for _, sub := range []string{strings.Repeat("a", 300), strings.Repeat("a", 301), strings.Repeat("é", 300), strings.Repeat("→", 300), strings.Repeat(".", 300)} {
		got := TestFolder("TestX/" + sub)
		if name := filepath.Base(got); len(name) > 255 || !utf8.ValidString(name) || seen[name] || strings.HasSuffix(name, ".") {
			t.Errorf("%.10s…, %d bytes: %q", sub, len(sub), name)
		}
		seen[filepath.Base(got)] = true
	}
}

func TestTexts(t *testing.T) {
	for _, test := range []struct{ text, line, lines string }{
		{"plain „text“ 日本 é", "plain „text“ 日本 é", "plain „text“ 日本 é"},
		{"a\tb\r\nc\n", `a\tb\r\nc\n`, "a\tb\nc\n"},
		{"\x1b]0;x\x07 \u202e \x9b \xff", `\x1b]0;x\a \u202e \x9b \xff`, `\x1b]0;x\a \u202e \x9b \xff`},
		{"x\n  ::set-env name=A::b\n::1:80 is no command", `x\n  ::set-env name=A::b\n::1:80 is no command`, "x\n  \\::set-env name=A::b\n::1:80 is no command"},
		{"\x1b[1;31mred\x1b[0m\x1b[2J", `red\x1b[2J`, `red\x1b[2J`},
		{"::warning::x", `\::warning::x`, `\::warning::x`},
		{"a ##vso[task.x]b ##[error] ## [c]", `a #\#vso[task.x]b #\#[error] ## [c]`, `a #\#vso[task.x]b #\#[error] ## [c]`},
	} {
		if got := Line(test.text); got != test.line {
			t.Errorf("line of %q: %q; want %q", test.text, got, test.line)
		}
		if got := Lines(test.text); got != test.lines {
			t.Errorf("lines of %q: %q; want %q", test.text, got, test.lines)
		}
	}
}
