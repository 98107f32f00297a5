package e2e

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// guideTest is the test that the guide runs. The README quotes its report.
const guideTest = "examples/stack/e2e/shop_test.go"

// The code that a page takes from a file is what that file has today.
func TestReadmeExcerpts(t *testing.T) {
	for _, name := range pages {
		for _, b := range blocks(fromCheckout(t, name)) {
			file, ok := strings.CutPrefix(b.arg, "from=")
			if ok && !strings.Contains(strings.ReplaceAll(fromCheckout(t, file), "\n\t", "\n"), "\n"+b.text) {
				t.Errorf("%s:%d: %s does not have this code; copy it from there again", name, b.line, file)
			}
		}
	}
}

// The README's first report stands right after the test that prints it.
func TestReadmeShowsTheTestOfItsReport(t *testing.T) {
	all := blocks(fromCheckout(t, "README.md"))
	i := slices.IndexFunc(all, func(b block) bool { return b.kind == "quote" })
	if i < 1 || all[i-1].arg != "from="+guideTest {
		t.Errorf("README.md has no report from %s that follows the code of %s", guide, guideTest)
	}
}

func fromCheckout(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(host.checkout, filepath.FromSlash(name)))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
