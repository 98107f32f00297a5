package main

import (
	"io"
	"path/filepath"
	"testing"
)

func TestOnlyUnchangedFilesOfLargeExamplesAreSkipped(t *testing.T) {
	r := newTestRepository(t)
	large, small := filepath.FromSlash("examples/real/a.go"), "b.go"
	for _, name := range []string{large, small, lintedFile} {
		r.write(name, "")
	}
	left := func() int {
		batches := map[lintBatch][]string{{module: filepath.Dir(large)}: {large}, {module: "."}: {small}}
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
	if changed := left(); first != 2 || unchanged != 1 || changed != 2 {
		t.Errorf("%d modules are analysed at first, %d then, and %d after a change", first, unchanged, changed)
	}
}
