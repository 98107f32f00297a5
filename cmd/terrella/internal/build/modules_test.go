package build

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestPlanRuns(t *testing.T) {
	home := writeFiles(t, map[string]string{
		"go.mod":         "module example.com/top\n",
		"a/a.go":         "package a\n",
		"sub/go.mod":     "module example.com/sub\n",
		"sub/b/b.go":     "package b\n",
		"sub/in/go.mod":  "module example.com/in\n",
		"other/go.mod":   "module example.com/other\n",
		"go.mod.d/x.txt": "",
	})
	for _, tt := range []struct {
		packages string
		members  string
		want     string // runs: folder, colon, packages; separated by semicolons
	}{
		{"", "", ".:"},
		{"./...", "", ".:./..."},
		{"./a std example.com/sub/b", "", ".:./a std example.com/sub/b"},
		{"./sub", "", "sub:."},
		{"./sub/", "", "sub:."},
		{"./sub/...", "", "sub:./..."},
		{"./sub/b", "", "sub:./b"},
		{"./sub/b...", "", "sub:./b..."},
		{"./sub/b/b.go", "", "sub:./b/b.go"},
		{"sub/b/b.go", "", "sub:./b/b.go"},
		{"sub/b", "", ".:sub/b"}, // an import path
		{"HOME/sub/b", "", "sub:./b"},
		{"./sub/in ./a ./other ./sub/in/x ./a/...", "", "sub/in:. ./x;.:./a ./a/...;other:."},
		{"./nosuch/deeper", "", ".:./nosuch/deeper"},
		{"./sub/b ./other", "sub", ".:./sub/b;other:."}, // sub is in the workspace
	} {
		asked := 0
		members := func() ([]string, error) {
			asked++
			if tt.members == "" {
				return nil, nil
			}
			return []string{filepath.Join(home, tt.members)}, nil
		}
		runs, err := planRuns(home, strings.Fields(strings.ReplaceAll(tt.packages, "HOME", home)), members)
		if err != nil {
			t.Errorf("%s: %v", tt.packages, err)
			continue
		}
		var got []string
		for _, r := range runs {
			rel, err := filepath.Rel(home, r.dir)
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, filepath.ToSlash(rel)+":"+strings.Join(r.packages, " "))
		}
		if !slices.Equal(got, strings.Split(tt.want, ";")) {
			t.Errorf("%s: got %q, want %q", tt.packages, got, tt.want)
		}
		if foreign := tt.want[0] != '.' || strings.Contains(tt.want, ";"); asked > 1 || (asked == 1) != foreign {
			t.Errorf("%s: asked for the workspace's modules %d times", tt.packages, asked)
		}
	}
}

// A folder that is in no module can name packages that are in one.
func TestPlanRunsOutside(t *testing.T) {
	home := writeFiles(t, map[string]string{"m/go.mod": "module example.com/m\n"})
	runs, err := planRuns(home, []string{"./m/..."}, func() ([]string, error) { return nil, nil })
	if err != nil || len(runs) != 1 || runs[0].dir != filepath.Join(home, "m") || runs[0].packages[0] != "./..." {
		t.Errorf("got %v, %v", runs, err)
	}
}

// writeFiles writes files, by their slash-separated names, into a new directory.
func writeFiles(t *testing.T, files map[string]string) string {
	t.Helper()
	dir, all := t.TempDir(), make(fstest.MapFS)
	for name, text := range files {
		all[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(dir, all); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestWithModulesBelow(t *testing.T) {
	home := t.TempDir()
	for _, name := range []string{"go.mod", "a/go.mod", "a/b/go.mod", "c/c.go", "testdata/go.mod", "vendor/x/go.mod", ".hidden/go.mod", "_off/go.mod"} {
		name = filepath.Join(home, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, nil, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	a, b := filepath.Join(home, "a", "..."), filepath.Join(home, "a", "b", "...")
	for _, test := range []struct{ patterns, want []string }{
		{[]string{"./..."}, []string{"./...", a, b}},
		{[]string{"./a/..."}, []string{"./a/...", b}},
		{[]string{"./a", "./c/..."}, []string{"./a", "./c/..."}},
		{[]string{"example.com/x/...", "./nowhere/..."}, []string{"example.com/x/...", "./nowhere/..."}},
	} {
		got, err := withModulesBelow(home, test.patterns)
		if err != nil || !slices.Equal(got, test.want) {
			t.Errorf("%q: %q, %v; want %q", test.patterns, got, err, test.want)
		}
	}
}
