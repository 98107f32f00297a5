package runner

import (
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"sync"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/runner/options"
)

// lookForRenamed is done once in a process: one test that fails says enough.
var lookForRenamed sync.Once

// testDeclaration matches the beginning of a test's function.
var testDeclaration = regexp.MustCompile(`(?m)^func\s+((?:Test|Fuzz)[\pL\pN_]*)\s*\(`)

// renamed tells about failures that were kept of tests which the package no longer has: nobody replays
// them. A run of chosen tests says nothing of others.
func (r *Runner) renamed() (trouble []string) {
	if r.options.Folder() != options.UsualFolder || flag.Lookup("test.run").Value.String() != "" {
		return nil
	}
	lookForRenamed.Do(func() {
		here := os.DirFS(".")
		folders, _ := fs.Glob(here, filepath.ToSlash(options.UsualFolder)+"/*")
		if len(folders) == 0 {
			return // nothing more is read: the go command would look whether it has changed
		}
		sources, _ := fs.Glob(here, "*_test.go")
		if len(sources) == 0 {
			return // the binary runs where its source is not
		}
		has := map[string]bool{results.RacesTest: true}
		for _, name := range sources {
			text, err := fs.ReadFile(here, name)
			if err != nil {
				return
			}
			for _, m := range testDeclaration.FindAllSubmatch(text, -1) {
				for _, name := range testFolders(string(m[1])) {
					has[name] = true
				}
			}
		}
		for _, name := range folders {
			info, err := fs.Stat(here, name)
			if err == nil && info.IsDir() && !has[filepath.Base(name)] {
				trouble = append(trouble, fmt.Sprintf("failures were saved in %s, but there is no such test any more.\n"+
					"If the test was renamed, rename the directory and change \"test\" in its files. If not, delete the directory.", name))
			}
		}
	})
	return trouble
}
