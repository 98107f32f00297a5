package resume

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/inputs"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/search/runner/options"
)

// A stampedSet has some inputs of a process, with a digest of what they were.
type stampedSet struct {
	inputs.Set
	Digest string
}

// A watch tells which inputs this process has read, and whether those of another are still the same.
type watch struct {
	root     string             // of the repository
	saved    string             // the directory with the baselines and the failure files of the package
	scratch  []string           // the cache and the temporary directory
	recorded map[[2]string]bool // by the kind and the name of an input
}

func newWatch(dir string) *watch {
	w := &watch{saved: filepath.Join(dir, options.UsualFolder), recorded: make(map[[2]string]bool)}
	w.root = cmp.Or(project.RepositoryRoot(dir), project.ModuleRoot(dir), dir)
	cacheDir, _ := cache.Root() // without one, there is no journal
	w.scratch = []string{cacheDir, filepath.Clean(os.TempDir())}
	return w
}

// skips reports whether a file lies where Terrella itself writes. A failure file counts, since a test may accept it.
func (w *watch) skips(name string) bool {
	switch {
	case inputs.Within(name, w.saved):
		return filepath.Ext(name) != ".json"
	case name == filepath.Dir(w.saved):
		return true
	}
	return slices.ContainsFunc(w.scratch, func(dir string) bool {
		if inputs.Within(w.root, dir) && inputs.Within(name, w.root) { // the repository itself lies there
			return false
		}
		return inputs.Within(name, dir)
	})
}

// unrecorded returns the inputs that no earlier call has returned, or nil if there are none.
func (w *watch) unrecorded() (*stampedSet, error) {
	own, err := inputs.Own()
	if err != nil {
		return nil, err
	}
	count := len(w.recorded)
	isOld := func(kind, name string) bool {
		was := w.recorded[[2]string{kind, name}]
		w.recorded[[2]string{kind, name}] = true
		return was
	}
	files := func(kind string, names []string) []string {
		return slices.DeleteFunc(names, func(name string) bool {
			return w.skips(filepath.Clean(name)) || isOld(kind, name)
		})
	}
	own.Opened, own.Seen = files("opened", own.Opened), files("seen", own.Seen)
	own.Variables = slices.DeleteFunc(own.Variables, func(name string) bool { return isOld("variable", name) })
	own.Commands = slices.DeleteFunc(own.Commands, func(c inputs.Command) bool { return isOld("command", hashOf(c)) })
	if len(w.recorded) == count {
		return nil, nil
	}
	digest, err := own.Digest(w.root, started, w.skips)
	return &stampedSet{own, digest}, err
}

// started is about when this process began to read.
var started = time.Now()

func (w *watch) holds(r stampedSet) bool {
	digest, err := r.Set.Digest(w.root, time.Time{}, w.skips)
	return err == nil && digest == r.Digest
}
