package firsttest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestReferencesStayInTheRepository(t *testing.T) {
	parent := t.TempDir()
	root := filepath.Join(parent, "shop")
	if err := os.Mkdir(root, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"outside.json", "shop/inside.json", "shop/.env"} {
		if err := os.WriteFile(filepath.Join(parent, name), []byte(`{"post": {}}`), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink(filepath.Join(parent, "outside.json"), filepath.Join(root, "link.json")); err != nil {
		t.Skip("this system makes no links: ", err)
	}
	for reference, want := range map[string]string{
		"inside.json": "", "../outside.json": "out of the repository", "link.json": "not a regular file",
		".env": "no file of JSON or YAML", "gone.json": "does not exist",
	} {
		text := `{"openapi": "3.1.0", "paths": {"/a": {"$ref": "` + reference + `"}}}`
		all, warnings, err := readOpenAPI(filepath.Join(root, "api.json"), []byte(text), root)
		isFollowed := len(all) > 0
		if err != nil || isFollowed != (want == "") || !strings.Contains(strings.Join(warnings, ""), want) {
			t.Errorf("%s gives %+v, %q, %v; want a warning with %q", reference, all, warnings, err, want)
		}
	}
}

func TestOpenAPIIsKnownByItsText(t *testing.T) {
	for _, c := range []struct {
		name, text string
		want       bool
	}{
		{"docs/server.yml", "openapi: \"3.0.0\"\npaths:\n", true},
		{"v1.json", `{"swagger": "2.0", "paths": {}}`, true},
		{"openapi.yaml", "openapi: 3.1.0\n", true},
		{"package.json", `{"dependencies": {"swagger": "2.0"}}`, false},
		{"api.yaml", "paths:\n", false},
	} {
		if got := isOpenAPI(c.name, []byte(c.text)); got != c.want {
			t.Errorf("%s with %q: got %t", c.name, c.text, got)
		}
	}
}
