package reexec

import (
	"io/fs"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

// wasRebuilt says that this binary stands in for the one that the go command has built.
var wasRebuilt bool

// noteInputs has the go command run a test again if one of some files changes, also outside of the test's module.
var noteInputs = patched.Func("testing.simNoteInputs", func(files []string) {})

// NoteEngineSource keeps the go command from repeating a result after the engine has changed. It goes by the binary
// that it has built itself, and that has no engine.
var NoteEngineSource = sync.OnceFunc(func() {
	if !wasRebuilt || isFixedVersion() {
		return
	}
	_, file, _, _ := runtime.Caller(0)
	if !filepath.IsAbs(file) { // with -trimpath, the binary does not say where its source is
		KeepFromCache()
		return
	}
	noteInputs(sourcesBelow(filepath.Join(file, "..", "..", "..")))
})

// isFixedVersion reports whether the test's module requires a version of Terrella, and not a directory. The first
// binary then changes with that version.
func isFixedVersion() bool {
	info, _ := debug.ReadBuildInfo() // it was needed for the second build
	for _, m := range info.Deps {
		if m.Path == module {
			return m.Sum != "" || m.Replace != nil && m.Replace.Sum != ""
		}
	}
	return false
}

// sourcesBelow returns the files that packages are built from, and their directories.
func sourcesBelow(dir string) (names []string) {
	_ = filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil: // the build has read all that it needs
		case d.Name() == "testdata":
			return fs.SkipDir
		case !strings.HasSuffix(name, "_test.go"):
			names = append(names, name)
		}
		return nil
	})
	return names
}
