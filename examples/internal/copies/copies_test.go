// Package copies tests the examples that examples/README.md offers for copying. They can't import package planted, as
// the other examples do, so the tests that need that package are here.
package copies

import (
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/terrella-go/terrella/examples/internal/planted"
	"github.com/terrella-go/terrella/internal/build/toolchain"

	// The copies are built from this package. The import makes go test forget a cached result when it changes.
	_ "github.com/terrella-go/terrella/sim/workload"
)

const (
	terrella = "github.com/terrella-go/terrella"
	checkout = "../../.."
)

func example(name string) fs.FS { return os.DirFS(filepath.Join(checkout, "examples", name)) }

func TestOnlyThePublicAPIIsUsed(t *testing.T) {
	for _, name := range []string{"retries", "gossip", "stack"} {
		for _, obstacle := range obstacles(t, example(name)) {
			t.Errorf("examples/%s is meant for copying, but %s", name, obstacle)
		}
	}
}

func TestObstaclesAreFound(t *testing.T) {
	file := func(pkg, rest string) *fstest.MapFile {
		return &fstest.MapFile{Data: fmt.Appendf(nil, "package p\nimport %q\n%s", pkg, rest)}
	}
	got := obstacles(t, fstest.MapFS{
		"a.go":          file(terrella+"/sim", ""),
		"b/b_test.go":   file(terrella+"/examples/internal/web", ""),
		"c_test.go":     file(terrella+"/sim", "var d = n.Disk()"),
		"d_test.go":     file(terrella+"/examples/register", ""),
		"own.go":        file("example.com/shop/internal/orders", ""),
		"plain_test.go": file(terrella+"/sim/workload", ""),
	})
	want := []string{
		"a.go imports Terrella, and is no test",
		"b/b_test.go imports " + terrella + "/examples/internal/web",
		"c_test.go calls .Disk()",
		"d_test.go imports " + terrella + "/examples/register",
	}
	if !slices.Equal(got, want) {
		t.Errorf("found %q; want %q", got, want)
	}
}

var adapter = regexp.MustCompile(`\.(Net|Disk)\(\)`)

// obstacles returns what keeps a user from copying an example, or shows that its programs were adapted to Terrella.
func obstacles(t *testing.T, example fs.FS) (found []string) {
	t.Helper()
	err := fs.WalkDir(example, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".go" {
			return err
		}
		text, err := fs.ReadFile(example, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ImportsOnly)
		if err != nil {
			return err
		}
		for _, i := range file.Imports {
			pkg := strings.Trim(i.Path.Value, "\"`")
			dir, ours := strings.CutPrefix(pkg, terrella+"/")
			switch parts := strings.Split(dir, "/"); {
			case !ours:
			case parts[0] == "examples" || slices.Contains(parts, "internal"):
				found = append(found, name+" imports "+pkg)
			case !strings.HasSuffix(name, "_test.go"):
				found = append(found, name+" imports Terrella, and is no test")
			}
		}
		if call := adapter.Find(text); call != nil {
			found = append(found, name+" calls "+string(call))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// A copy's test tells the program from its form with the bug, and the report follows the deposit that is booked twice.
func TestCopyOfRetries(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it builds a copy of an example")
	}
	binary := buildCopy(t, "retries")
	planted.CompareIn(t, binary, "TestRetries", "RETRIES_BUG=1")
	planted.Tells(t, planted.Story{
		Binary: binary, Test: "TestRetries", Env: "RETRIES_BUG=1",
		Value: `deposit-\d+`, Finding: "doubled", Hop: "edge → leader",
	})
}

func TestCopyOfGossip(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds and runs a second copy")
	}
	binary := buildCopy(t, "gossip")
	planted.CompareIn(t, binary, "TestJoins", "GOSSIP_BUG=1")
	planted.CompareIn(t, binary, "TestMembers", "GOSSIP_BUG=1")
}

// buildCopy copies an example into a module of its own, and returns its test binary. The module has the requirements
// of Terrella's, so that nothing has to be looked up. The example stack is copied by its own test, in bugs.
func buildCopy(t *testing.T, name string) string {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	root, err := filepath.Abs(checkout)
	check(err)
	dir := t.TempDir()
	check(os.CopyFS(dir, example(name)))
	for _, file := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(filepath.Join(root, file))
		check(err)
		check(os.WriteFile(filepath.Join(dir, file), text, 0o666))
	}
	tc, err := toolchain.In(root)
	check(err)
	binary := filepath.Join(dir, name+".test")
	for _, args := range [][]string{
		{"mod", "edit", "-module=example.com/" + name, "-require=" + terrella + "@v0.0.0",
			"-replace=" + terrella + "=" + root},
		{"test", "-c", "-vet=off", "-o", binary},
	} {
		if out, err := tc.Go(dir, args...).CombinedOutput(); err != nil {
			t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, out)
		}
	}
	return binary
}
