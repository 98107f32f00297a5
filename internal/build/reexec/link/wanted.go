package link

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

// Only a test can say which programs it wants, by running. The cache keeps the answer, so that the next
// build has them at once.

const wantedKind, wantedFile = "programs", "wanted.json"

// Wanted returns the programs that the tests in a directory have asked for before.
func Wanted(dir string) (programs []Program) {
	root, err := cache.Root()
	if err != nil {
		return nil
	}
	data, _ := Overlay(nil).Read(filepath.Join(root, wantedKind, hashOf(dir), wantedFile))
	if json.Unmarshal(data, &programs) != nil {
		return nil // the tests will ask again
	}
	return programs
}

// Remember replaces what Wanted returns. Without a cache the tests have to ask again.
func Remember(dir string, programs []Program) {
	entry, err := cache.Use(wantedKind, hashOf(dir))
	if err != nil || os.MkdirAll(entry.Dir, 0o777) != nil {
		return
	}
	if data, err := json.Marshal(programs); err == nil {
		_ = wholefile.Write(filepath.Join(entry.Dir, wantedFile), data)
	}
}

// Held returns the programs of this binary.
func Held() (programs []Program) {
	for _, l := range linked() {
		programs = append(programs, programOf(l))
	}
	return programs
}

// Union returns the programs of some lists, each once and in order.
func Union(lists ...[]Program) []Program {
	return slices.Compact(slices.SortedFunc(slices.Values(slices.Concat(lists...)), compare))
}

func compare(a, b Program) int {
	return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Tags, b.Tags), cmp.Compare(a.Files, b.Files))
}
