package main

import (
	"io"
	"path/filepath"
	"runtime"
	"testing"
)

func TestOnlyUnchangedFilesThatTakeLongAreSkipped(t *testing.T) {
	r := newTestRepository(t)
	here, elsewhere := lintTarget{goos: runtime.GOOS, goarch: runtime.GOARCH}, lintTarget{goos: "plan9", goarch: "arm"}
	large, small, foreign := filepath.FromSlash("examples/real/a.go"), "b.go", "c_plan9.go"
	for _, name := range []string{large, small, foreign, lintedFile} {
		r.write(name, "")
	}
	left := func() int {
		batches := map[lintBatch][]string{
			{filepath.Dir(large), here}: {large}, {".", here}: {small}, {".", elsewhere}: {foreign},
		}
		list, err := skipLinted(io.Discard, r.dir, batches)
		if err == nil {
			err = noteLinted(io.Discard, r.dir, list)
		}
		if err != nil {
			t.Fatal(err)
		}
		return len(batches)
	}
	first, unchanged := left(), left()
	r.write(large, "package a\n")
	r.write(foreign, "package c\n")
	if changed := left(); first != 3 || unchanged != 1 || changed != 3 {
		t.Errorf("%d batches are analysed at first, %d then, and %d after a change", first, unchanged, changed)
	}
}
