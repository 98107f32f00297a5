package tree

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestComposeFileIsFoundHoweverItIsSaved(t *testing.T) {
	const text = "name: shop\nservices: {}\n"
	for form, saved := range map[string]string{
		"byte order mark": "\ufeffservices: {}\r\n",
		"CR":              strings.ReplaceAll(text, "\n", "\r"),
		"UTF-16":          "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00",
	} {
		file := filepath.Join(t.TempDir(), "compose.dev.yaml")
		if err := os.WriteFile(file, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := ComposeFilesIn(filepath.Dir(file)); !slices.Equal(got, []string{file}) {
			t.Errorf("%s: got %q; want %s", form, got, file)
		}
	}
}
