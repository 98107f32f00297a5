package planner

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/stack/stackplan"
)

func TestSettingsAfterAByteOrderMark(t *testing.T) {
	s := &Stack{Top: t.TempDir(), Plan: new(stackplan.Plan)}
	if err := os.WriteFile(filepath.Join(s.Top, ".env"), []byte("\ufeffA=1\r\nB=\r\nC=3"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got, want := s.settings(), []string{"A", "C"}; !slices.Equal(got, want) {
		t.Errorf("got %q; want %q", got, want)
	}
}
