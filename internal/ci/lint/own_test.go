package lint

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestOwnWorkflow(t *testing.T) {
	data, err := os.ReadFile(filepath.Join(checkout, ".github", "workflows", "ci.yml"))
	if err != nil {
		t.Fatal(err)
	}
	problems, scripts := GitHub("ci.yml", data)
	if problems != nil || !slices.Contains(scripts, ".ci/run") {
		t.Errorf("it runs %q, and has these problems: %q", scripts, problems)
	}
	if problems, _ := GitHub("ci.yml", bytes.Replace(data, []byte("github.ref_type"), []byte("github.reftype"), 1)); problems == nil {
		t.Error("a wrong name in a condition was not found")
	}
}
