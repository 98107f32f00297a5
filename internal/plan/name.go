package plan

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// NameIn returns the name under which a failure is to be saved in a directory. One seed may fail by one bug after another,
// and the file of the first is a regression test by then. So a file is replaced only by a later form of the same failure,
// and other failures get a number after the seed.
func (f *File) NameIn(dir string) string {
	base := filepath.Join(dir, strings.TrimSuffix(f.FileName(), ".json"))
	for i, name := 2, base+".json"; ; i++ {
		if _, err := os.Stat(name); err != nil { // if it is there after all, writing will say what is wrong
			return name
		}
		if old, err := ReadFile(name); err == nil && !old.Edited() && old.origin() == f.origin() {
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
