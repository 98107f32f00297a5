package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/cache"
)

// lintedFile lists, with their hashes, the new files that have passed staticcheck and take long to analyse: those of
// the long tier and of modules with large libraries, and those for other systems. Such a file is analysed again only
// after a change.
const lintedFile = "internal/ci/linted.txt"

// heavy are the directories outside the long tier whose libraries take long.
var heavy = []string{
	"examples/checkout", "internal/report/decode/wire", "sim/compose/reader", "sim/services/servers",
	"internal/build/images/pull", "internal/ci/lint", "internal/ci/release", browserModule, "mcp", "nats",
}

func isLarge(file string) bool {
	dir := tierDirOf(filepath.ToSlash(file))
	return dirTiers[dir] == long || slices.Contains(heavy, dir)
}

func lintedLine(root, file string) string {
	return fmt.Sprintf("%s %.16s %s\n", filepath.Base(staticcheckPackage), cache.Sum(filepath.Join(root, file)), filepath.ToSlash(file))
}

// skipLinted takes the files out of the batches that are on the list. It returns the list as it will be
// if the others pass.
func skipLinted(w io.Writer, root string, batches map[lintBatch][]string) (list []string, err error) {
	text, err := os.ReadFile(filepath.Join(root, lintedFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	passed := slices.Collect(strings.Lines(string(text)))
	for b, files := range batches {
		batches[b] = slices.DeleteFunc(files, func(file string) bool {
			if b.target.native() && !isLarge(file) {
				return false
			}
			list = append(list, lintedLine(root, file))
			return slices.Contains(passed, list[len(list)-1])
		})
		if len(batches[b]) == 0 {
			fmt.Fprintf(w, "ci: the new files of %s for %s have not changed since they passed staticcheck\n", b.module, b.target)
			delete(batches, b)
		}
	}
	slices.Sort(list)
	return list, nil
}

// noteLinted writes the list, if it has changed.
func noteLinted(w io.Writer, root string, list []string) error {
	name, text := filepath.Join(root, lintedFile), strings.Join(list, "")
	if was, _ := os.ReadFile(name); string(was) == text {
		return nil
	}
	fmt.Fprintf(w, "ci: %s has changed; commit it\n", lintedFile)
	return os.WriteFile(name, []byte(text), 0o666)
}
