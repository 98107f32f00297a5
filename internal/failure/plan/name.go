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
// and other failures get a number after the seed. The protected files are never replaced.
func (f *File) NameIn(dir string, protected ...string) string {
	return numbered(filepath.Join(dir, strings.TrimSuffix(f.FileName(), ".json")), func(name string) bool {
		data, _ := outside.ReadFile(name, MaxFile) // after an error, Decode fails too
		old, err := Decode(data)
		return err == nil && !old.Edited() && old.origin() == f.origin() && !isOneOf(name, protected)
	})
}

// isOneOf compares files and not names, since a path may be relative or have a symbolic link.
func isOneOf(name string, others []string) bool {
	info, _ := os.Stat(name) // a missing file is not the same as any other
	return slices.ContainsFunc(others, func(other string) bool {
		otherInfo, _ := os.Stat(other)
		return os.SameFile(info, otherInfo)
	})
}

// FreeName returns a name that no file has, for another form of a saved failure: "lost-1f-smaller.json" for "lost-1f.json" and
// the form "smaller".
func FreeName(name, form string) string {
	return numbered(strings.TrimSuffix(name, filepath.Ext(name))+"-"+form, func(string) bool { return false })
}

// numbered returns the first of base.json, base-2.json and so on that is free, or whose file may be replaced.
func numbered(base string, replaceable func(name string) bool) string {
	for i, name := 2, base+".json"; ; i++ {
		if _, err := os.Stat(name); err != nil || replaceable(name) { // after another error, writing will say what is wrong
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
