package plan

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// NameIn returns the name under which a failure is to be saved in a directory. One seed may fail by one bug after another,
// and the file of the first is a regression test by then. So a file is replaced only by a later form of the same failure,
// and other failures get a number after the seed. The protected files are never written, even if they are missing.
func (f *File) NameIn(dir string, protected ...string) string {
	return numbered(filepath.Join(dir, strings.TrimSuffix(f.FileName(), ".json")), func(name string) bool {
		if isOneOf(name, protected) {
			return false
		}
		if isFree(name) {
			return true
		}
		data, _ := outside.ReadFile(name, MaxFile) // after an error, Decode fails too
		old, err := Decode(data)
		return err == nil && !old.Edited() && old.origin() == f.origin()
	})
}

// isOneOf compares files and not names, since a path may be relative or have a symbolic link.
func isOneOf(name string, others []string) bool {
	info, _ := os.Stat(name) // a missing file has only its path
	path, _ := filepath.Abs(name)
	return slices.ContainsFunc(others, func(other string) bool {
		otherInfo, _ := os.Stat(other)
		return other == path || os.SameFile(info, otherInfo)
	})
}

// FreeName returns a name that no file has, for another form of a saved failure: "lost-1f-smaller.json" for "lost-1f.json" and
// the form "smaller".
func FreeName(name, form string) string {
	return numbered(strings.TrimSuffix(name, filepath.Ext(name))+"-"+form, isFree)
}

func isFree(name string) bool {
	_, err := os.Stat(name)
	return err != nil // after another error than a missing file, writing will say what is wrong
}

// numbered returns the first of base.json, base-2.json and so on that is usable.
func numbered(base string, usable func(name string) bool) string {
	for i, name := 2, base+".json"; ; i++ {
		if usable(name) {
			return name
		}
		name = fmt.Sprintf("%s-%d.json", base, i)
	}
}

// origin identifies the run in which the failure was found, before it was minimized.
func (f *File) origin() Found {
	found := f.Found
	if f.Original != nil {
		found = f.Original.Found
	}
	found.Events = 0 // a message may have an address in it
	return found
}
