package replay

import (
	"os"
	"path/filepath"
	"testing"
)

func TestFilesAreFoundFromAboveTheirPackage(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{
		"e2e/a_test.go", "e2e/b_test.go", "e2e/testdata/one.json", "e2e/testdata/two.json",
		"api/a_test.go", "api/testdata/two.json", "backup/testdata/one.json",
	} {
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, nil, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	for name, want := range map[string]string{
		"testdata/one.json": "e2e/testdata/one.json", "testdata/two.json": "testdata/two.json",
		"testdata/no.json": "testdata/no.json", "7": "7",
	} {
		if got := filepath.ToSlash(inAnyPackage(name)); got != want {
			t.Errorf("%s is taken for %s; want %s", name, got, want)
		}
	}
}
