package mutants_test

import (
	"encoding/json"
	"go/build"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/mutants"
)

// overlay changes the packages in some folders, and returns the name of a file that has the go
// command use them.
func overlay(t *testing.T, p *mutants.Program, dirs ...string) string {
	t.Helper()
	work := t.TempDir()
	replace := make(map[string]string)
	put := func(name string, text []byte) {
		to := filepath.Join(work, strings.ReplaceAll(filepath.ToSlash(name), "/", "_"))
		if err := os.WriteFile(to, text, 0o666); err != nil {
			t.Fatal(err)
		}
		replace[name] = to
	}
	for _, dir := range dirs {
		dir, err := filepath.Abs(dir)
		if err != nil {
			t.Fatal(err)
		}
		pkg, err := build.ImportDir(dir, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range pkg.GoFiles {
			name := filepath.Join(dir, file)
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			changed, _, err := p.Add(name, text, true)
			if err != nil {
				t.Fatal(err)
			}
			put(name, changed)
		}
		put(filepath.Join(dir, mutants.SupportName+".go"), mutants.Support(pkg.Name))
	}
	data, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(work, "overlay.json")
	if err := os.WriteFile(file, data, 0o666); err != nil {
		t.Fatal(err)
	}
	return file
}

// Programs compile with all their mutants in them.
func TestCompiles(t *testing.T) {
	var p mutants.Program
	dirs := []string{"../bugs/services", "../bugs/concurrency", "../runner/shrink"}
	if more := os.Getenv("MUTANTS_DIRS"); more != "" {
		dirs = strings.Split(more, ",")
	}
	args := []string{"build", "-overlay=" + overlay(t, &p, dirs...)}
	if out, err := exec.Command("go", append(args, dirs...)...).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%.3000s", err, out)
	}
	if len(p.Mutants) < 500 {
		t.Errorf("there are %d mutants in %d points", len(p.Mutants), len(p.Points))
	}
}
