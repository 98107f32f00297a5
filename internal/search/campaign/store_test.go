package campaign

import (
	"path/filepath"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

func TestOnlyAMinimizedFailureIsSalvaged(t *testing.T) {
	for _, shrunk := range []*plan.Shrunk{nil, {}} {
		k, dir := &store{out: t.TempDir()}, t.TempDir()
		file := &plan.File{Test: "TestA", Property: "p", Plan: plan.Plan{Seed: 1}, Shrunk: shrunk}
		if err := file.WriteFile(filepath.Join(dir, "TestA", file.FileName())); err != nil {
			t.Fatal(err)
		}
		f := k.salvage(dir)
		if (f != nil) != (shrunk != nil) || f != nil && filepath.Dir(filepath.Dir(f.File)) != k.out {
			t.Errorf("minimized: %t; the finding is %+v", shrunk != nil, f)
		}
	}
}
