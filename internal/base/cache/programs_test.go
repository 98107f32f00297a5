package cache

import (
	"os"
	"path/filepath"
	"testing"
)

// A program of the cache is used again as long as it is what was kept.
func TestPrograms(t *testing.T) {
	emptyCache(t, "")
	dir := t.TempDir()
	kept, built := filepath.Join(dir, "cache", "x", "program"), filepath.Join(dir, "built")
	reused := func() string {
		os.Remove(built)
		Reuse(kept, built)
		data, _ := os.ReadFile(built)
		return string(data)
	}
	if got := reused(); got != "" {
		t.Errorf("%q is reused before anything was kept", got)
	}
	for _, text := range []string{"first", "first", "second"} {
		if err := os.WriteFile(built, []byte(text), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := Keep(built, kept); err != nil {
			t.Fatal(err)
		}
		if got := reused(); got != text {
			t.Errorf("%q is reused; want %q", got, text)
		}
		if err := os.WriteFile(kept, []byte("damaged"), 0o777); err != nil {
			t.Fatal(err)
		}
		if got := reused(); got != "" {
			t.Errorf("%q is reused after it was damaged", got)
		}
	}
	if there, err := os.ReadDir(filepath.Dir(kept)); err != nil || len(there) != 1 {
		t.Errorf("%v, %v; want the program alone, for it was damaged last", there, err)
	}
}
