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

// A reading has some inputs of a process, with a digest of what they were.
type reading struct {
	inputs.Set
	Digest string
}

// A watch tells which inputs this process has read, and whether those of another are still the same.
type watch struct {
	// These are directories. Saved has the baselines and the failure files of the package.
	root, saved, cache, temp string
	told                     map[[2]string]bool // by the kind and the name of an input
}

func newWatch(dir string) *watch {
	w := &watch{saved: filepath.Join(dir, options.UsualFolder), told: make(map[[2]string]bool)}
	w.root = cmp.Or(project.RepositoryRoot(dir), project.ModuleRoot(dir), dir)
	w.cache, _ = cache.Root() // without one, there is no journal
	w.temp = filepath.Clean(os.TempDir())
	return w
}

// skips reports whether a file is one that Terrella itself writes. A failure file counts, since a test may accept it.
func (w *watch) skips(name string) bool {
	switch {
	case inputs.Within(name, w.saved):
		return filepath.Ext(name) != ".json"
	case name == filepath.Dir(w.saved):
		return true
	case inputs.Within(name, w.cache):
		return !inputs.Within(w.root, w.cache) || !inputs.Within(name, w.root)
	}
	return inputs.Within(name, w.temp) && !inputs.Within(name, w.root)
}

// news returns the inputs that no earlier call has returned, or nil if there are none.
func (w *watch) news() (*reading, error) {
	own, err := inputs.Own()
	if err != nil {
		return nil, err
	}
	count := len(w.told)
	isOld := func(kind, name string) bool {
		was := w.told[[2]string{kind, name}]
		w.told[[2]string{kind, name}] = true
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
	if len(w.told) == count {
		return nil, nil
	}
	digest, err := own.Digest(w.root, started, w.skips)
	return &reading{own, digest}, err
}

// started is about when this process began to read.
var started = time.Now()

func (w *watch) holds(r reading) bool {
	digest, err := r.Set.Digest(w.root, time.Time{}, w.skips)
	return err == nil && digest == r.Digest
}
