package project

import (
	"io/fs"
	"path/filepath"
	"strconv"
	"strings"
)

// Locate finds a line that a report of the tests in some directory names, such as "store/orders.go:31". It returns the
// file relative to the repository's root, or "" unless exactly one file fits.
func Locate(dir, place string) (file string, line int) {
	name, number, _ := strings.Cut(place, ":")
	line, err := strconv.Atoi(number)
	root := RepositoryRoot(dir)
	if err != nil || root == "" {
		return "", 0
	}
	if !strings.Contains(name, "/") { // reports leave out the directory of the tests
		name = filepath.ToSlash(filepath.Join(dir, name))
	}
	var found []string
	_ = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error { // what can't be read is not found
		switch {
		case err != nil:
		case d.IsDir() && path != root && (d.Name()[0] == '.' || d.Name() == "vendor" || d.Name() == "node_modules"):
			return filepath.SkipDir
		case strings.HasSuffix("/"+filepath.ToSlash(path), "/"+name):
			found = append(found, path)
		}
		return nil
	})
	if len(found) != 1 {
		return "", 0
	}
	file, _ = filepath.Rel(root, found[0]) // it is below the root
	return filepath.ToSlash(file), line
}
