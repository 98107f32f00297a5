package corpus

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

var testdata = filepath.Join("test", "finding", "corpus", "testdata")

// smallWorlds is how many worlds the bugs of this repository get. They are all cheap.
const smallWorlds = 1000

// HeldOut returns bugs of released libraries that show whether a change to the search helps with
// bugs that it was not tuned on. Whoever works on the search should read neither their tests nor
// their failures, and run them only before and after that work.
func HeldOut() ([]*Bug, error) { return In(filepath.Join(testdata, "heldout")) }

// Released returns the bugs of other people's libraries. Each library is a dependency of a module that has only a test.
func Released() (bugs []*Bug, err error) {
	list, err := os.ReadFile(filepath.Join(testdata, "released.txt"))
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(list)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		f := strings.Split(strings.TrimSpace(line), "\t")
		if len(f) != 6 {
			return nil, fmt.Errorf("released.txt: %q has %d columns; want 6", line, len(f))
		}
		m := &module{name: f[0]}
		m.Requires = []string{f[1] + " " + f[2]}
		err := m.Add(filepath.Join(testdata, "common_test.go"), filepath.Join(testdata, m.name+"_test.go"))
		if err != nil {
			return nil, err
		}
		b := &Bug{Name: m.name, Test: "^TestWorld$", Worlds: smallWorlds, module: m}
		b.fixed = b.withVersion(f[3])
		if err := b.describe(f[4], f[5]); err != nil {
			return nil, fmt.Errorf("released.txt: %w", err)
		}
		bugs = append(bugs, b)
	}
	return bugs, nil
}
