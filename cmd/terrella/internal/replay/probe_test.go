package replay

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
)

func TestProbesFindTheirFiles(t *testing.T) {
	root, files := t.TempDir(), make(map[string]string)
	for _, f := range []struct {
		name, pkg string
		lines     int
	}{
		{"shop/store.go", "example.com/shop", 50},
		{"shop/db/store.go", "example.com/shop/db", 50},
		{"redigo@v1.8.2/redis/pool.go", "example.com/redigo/redis", 400},
		{"puddle@v1.0.0/pool.go", "example.com/puddle", 100},
		{"terrella/pool/pool.go", self.Module + "/internal/pool", 400},
	} {
		name := filepath.Join(root, f.name)
		files[name] = f.pkg
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(strings.Repeat("x\n", f.lines)), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	for value, want := range map[string]string{
		"store.go:7 s":          "shop/store.go",
		"db/store.go:7 s":       "shop/db/store.go",
		"pool.go:393 len(p.ch)": "redigo@v1.8.2/redis/pool.go",
		"puddle/pool.go:9":      "puddle@v1.0.0/pool.go",
		"pool.go:9 p":           "any of these; give more of the path:\n  example.com/puddle/pool.go\n  example.com/redigo/redis/pool.go",
		"ool.go:9 p":            "no such file outside of the standard library",
	} {
		p, err := parseProbe(value)
		if err != nil {
			t.Fatal(err)
		}
		err = p.find(files, filepath.Join(root, "shop"))
		got := filepath.ToSlash(p.source)
		if err != nil {
			got = err.Error()
		}
		if !strings.HasSuffix(got, want) {
			t.Errorf("%s: got %s; want %s", value, got, want)
		}
	}
}

func FuzzProbe(f *testing.F) {
	for _, value := range []string{"pool.go:393 len(p.ch)", "a b/c.go:1", "a.go:0 x", "a.go:1 x(", ".go:1", `a.go:2 m["b.go:3"]`} {
		f.Add(value)
	}
	f.Fuzz(func(t *testing.T, value string) {
		p, err := parseProbe(value)
		if err != nil {
			return
		}
		if again, err := parseProbe(p.place() + " " + p.expression); err != nil || *again != *p || p.line < 1 {
			t.Errorf("%q is read as %+v, and that as %+v, %v", value, p, again, err)
		}
	})
}
