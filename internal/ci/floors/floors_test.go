// Package floors holds the test of which package may import which.
package floors

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/terrella-go/terrella"

func TestImports(t *testing.T) { eachFile(t, checkFile) }

// Processes talk to workers by package internal/search/worker alone: nobody else knows how one is started.
func TestWorkersHaveOneProtocol(t *testing.T) {
	const variable = "TERRELLA_" + "WORKER"
	found := 0
	eachFile(t, func(t *testing.T, path, folder string) {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Error(err)
		}
		if !strings.Contains(string(text), variable) {
			return
		}
		if found++; folder != "internal/search/worker" {
			t.Errorf("%s knows %s; use internal/search/worker", path, variable)
		}
	})
	if found == 0 {
		t.Errorf("nobody knows %s", variable)
	}
}

// eachFile calls check with each Go file that is no test, and its folder.
func eachFile(t *testing.T, check func(t *testing.T, path, folder string)) {
	t.Helper()
	if files := eachFileOf(t, ".", check); files < 30 {
		t.Errorf("only %d files were read", files)
	}
}

// eachFileOf is eachFile for another module of the repository. It returns the number of files.
func eachFileOf(t *testing.T, module string, check func(t *testing.T, path, folder string)) (files int) {
	t.Helper()
	repository, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	root := filepath.Join(repository, module)
	err = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := d.Name()
		if d.IsDir() {
			if path == root {
				return nil
			}
			if strings.HasPrefix(name, ".") || name == "testdata" || name == "inserts" || name == "examples" {
				return filepath.SkipDir
			}
			if _, err := os.Stat(filepath.Join(path, "go.mod")); err == nil {
				return filepath.SkipDir
			}
			return nil
		}
		if filepath.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		files++
		folder, err := filepath.Rel(repository, filepath.Dir(path))
		if err != nil {
			return err
		}
		check(t, path, filepath.ToSlash(folder))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func checkFile(t *testing.T, path, folder string) {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ImportsOnly)
	if err != nil {
		t.Error(err)
		return
	}
	r := ruleFor(folder)
	if r == nil {
		t.Errorf("%s: no rule says what %s may import; add one", path, folder)
		return
	}
	for _, imp := range parsed.Imports {
		name, err := strconv.Unquote(imp.Path.Value)
		if err != nil {
			t.Error(err)
			continue
		}
		if why := forbidden(r, name); why != "" {
			t.Errorf("%s imports %s: %s", path, name, why)
		}
	}
}

// ruleFor returns the rule of the longest folder that holds this one.
func ruleFor(folder string) *rule {
	var best *rule
	for i := range rules {
		if within(folder, rules[i].folder) && (best == nil || len(rules[i].folder) > len(best.folder)) {
			best = &rules[i]
		}
	}
	return best
}

func within(name, folder string) bool { return name == folder || strings.HasPrefix(name, folder+"/") }

// forbidden returns why a package of a rule may not import name, or nothing.
func forbidden(r *rule, name string) string {
	if own, ok := strings.CutPrefix(name, module+"/"); ok {
		target := ruleFor(own)
		if target == r {
			return ""
		}
		for may := range strings.FieldsSeq(r.may) {
			folder, below := strings.CutSuffix(may, "/...")
			folders := []string{folder}
			for _, stage := range stages {
				folders = append(folders, path.Join("internal", stage, folder))
			}
			for _, f := range folders {
				if below && within(own, f) || target != nil && target.folder == f {
					return ""
				}
			}
		}
		return r.folder + " may not: " + r.why
	}
	if name == "testing" || strings.HasPrefix(name, "testing/") {
		switch r.folder {
		case "sim", "sim/compose", "internal/search/runner", "internal/build/reexec", "internal/build/existing",
			"internal/build/images/imagetest", "sim/workload", "internal/setup/probe",
			"internal/world/api", "internal/world/engine", "internal/world/control":
			return ""
		}
		return "only what is used from tests imports testing"
	}
	if first, _, _ := strings.Cut(name, "/"); !strings.Contains(first, ".") {
		return "" // the standard library
	}
	for _, f := range outside[name] {
		if within(r.folder, f) {
			return ""
		}
	}
	return "no rule lets it in"
}

// The test must be able to fail.
func TestForbiddenImportsAreFound(t *testing.T) {
	for _, test := range []struct {
		folder, name string
		ok           bool
	}{
		{"net", module + "/disk", false},
		{"disk", module + "/net", false},
		{"clock", module + "/sim", false},
		{"checker", module + "/internal/world/kernel", false},
		{"internal/world/kernel", module + "/net", false},
		{"net", "testing", false},
		{"net", "github.com/spf13/cobra", false},
		{"sim", "golang.org/x/exp/rand", false},
		{"internal/search/runner", module + "/sim", false},
		{"internal/search/runner", module + "/net", false},
		{"net", module + "/internal/world/kernel/selfcheck", false},
		{"internal/world/trace", module + "/internal/report/explain/story", false},
		{"internal/world/machine/vfs", module + "/internal/world/machine/process", false},
		{"sim", module + "/internal/ci", false},
		{"sim/workload", module + "/internal/world/hooks", false},
		{"net", "net/netip", true},
		{"sim", module + "/net", true},
		{"sim", "testing", true},
		{"internal/base/prng", "golang.org/x/exp/rand", true},
		{"cmd/terrella", "github.com/spf13/cobra", true},
	} {
		if why := forbidden(ruleFor(test.folder), test.name); (why == "") != test.ok {
			t.Errorf("%s importing %s: %q", test.folder, test.name, why)
		}
	}
}
