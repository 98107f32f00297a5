package link

import (
	"path/filepath"
	"slices"
)

// GoFiles returns the import path of the package of each Go file in the test binary with some programs, apart from the
// standard library. The keys are absolute paths.
func (b Build) GoFiles(programs []Program) (map[string]string, error) {
	test, err := b.list(b.Dir, nil, b.listFlags("-test"), ".")
	if err != nil {
		return nil, err
	}
	trees, err := b.trees(programs)
	if err != nil {
		return nil, err
	}
	files := make(map[string]string)
	add := func(l listing) {
		for _, p := range l {
			for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
				if !p.Standard && !filepath.IsAbs(name) { // the go command generates the others
					files[filepath.Join(p.Dir, name)] = p.ImportPath
				}
			}
		}
	}
	add(test)
	for _, t := range trees {
		add(t.packages)
	}
	if home := test.in(b.Dir); home != nil {
		for _, name := range home.TestGoFiles {
			files[filepath.Join(home.Dir, name)] = home.ImportPath
		}
	}
	return files, nil
}
