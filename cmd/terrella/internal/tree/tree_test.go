package tree

import (
	"os"
	"path/filepath"
	"testing"
)

func TestDeclaredPath(t *testing.T) {
	file := filepath.Join(t.TempDir(), "go.mod")
	for text, want := range map[string]string{
		"module example.com/m":                          "example.com/m",
		"// module old\r\nmodule \"example.com/m\"\r\n": "example.com/m",
		"\tmodule example.com/m// a comment\n":          "example.com/m",
		"module (\n\texample.com/m\n)\n":                "example.com/m",
		"require (\n\tmodule.example/m v1.0.0\n)\n":     "",
	} {
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		if got := DeclaredPath(file); got != want {
			t.Errorf("%q declares %q; want %q", text, got, want)
		}
	}
}
