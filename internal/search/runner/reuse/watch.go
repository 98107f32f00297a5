package reuse

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/inputs"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/search/runner/options"
)

// A watch tells which of the files and variables that a process has read can matter to its worlds.
type watch struct {
	root, cache, binary string // the repository, Terrella's cache and this program
	temp                string // the temporary directory
	outputs             Outputs
	started             time.Time

	// beginning has the inputs from before the worlds, and known has them by their kinds and names.
	beginning inputs.Set
	known     map[[2]string]bool
	// temporary has a digest of each temporary file that the test had by then. Their names differ from run to run.
	temporary []string

	digests  map[string]stamp // by the digests of the sets
	digested map[string]bool  // the files of those sets
	// scratch has the results of isScratch. The process may have thousands of such files, and each world asks.
	scratch map[string]bool
}

type stamp struct {
	digest string
	err    error
}

// newWatch is given what the process has read since it has started.
func newWatch(o Options, read inputs.Set, started time.Time) (*watch, error) {
	w := &watch{
		outputs: o.Outputs, started: started, known: make(map[[2]string]bool),
		digests: make(map[string]stamp), digested: make(map[string]bool), scratch: make(map[string]bool),
	}
	w.root = cmp.Or(project.RepositoryRoot(o.Dir), project.ModuleRoot(o.Dir), o.Dir)
	w.temp = filepath.Clean(os.TempDir())
	w.cache, _ = cache.Root()     // without one, nothing is kept
	w.binary, _ = os.Executable() // without that, it counts as an input
	for _, name := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(read.Opened, read.Seen)))) {
		if !w.isTestsTemporary(name) {
			continue
		}
		data, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		w.temporary = append(w.temporary, fmt.Sprintf("%x", sha256.Sum256(data)))
		w.scratch[name] = true
	}
	slices.Sort(w.temporary)
	w.beginning, _ = w.beyondBeginning(read)
	eachInput(&w.beginning, func(kind, name string) bool {
		w.known[[2]string{kind, name}] = true
		return true
	})
	return w, nil
}

// eachInput keeps the inputs of a set for which a function reports true.
func eachInput(s *inputs.Set, keep func(kind, name string) bool) {
	filter := func(kind string, names []string) []string {
		return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !keep(kind, name) })
	}
	s.Opened, s.Seen, s.Variables = filter("opened", s.Opened), filter("seen", s.Seen), filter("variable", s.Variables)
	drops := func(c inputs.Command) bool { return !keep("command", Digest(c)) }
	s.Commands = slices.DeleteFunc(slices.Clone(s.Commands), drops)
}

// beyondBeginning returns the inputs that matter, and that the beginning lacks. They are not known if they have a new
// temporary file, which no later run could find.
func (w *watch) beyondBeginning(read inputs.Set) (_ inputs.Set, isKnown bool) {
	isKnown = true
	eachInput(&read, func(kind, name string) bool {
		switch {
		case w.known[[2]string{kind, name}]:
			return false
		case kind == "variable":
			return !options.IsOwnVariable(name)
		case kind == "command":
			return true
		case w.isScratch(name):
			return false
		}
		isKnown = isKnown && !w.isTemporary(filepath.Clean(name))
		return true
	})
	return read, isKnown
}

// skips reports whether a file is no input. The digests of the functions stand for the source.
func (w *watch) skips(name string) bool { return w.isOwn(name) || w.isTemporary(name) }

// isScratch is like skips, but reports false for a temporary file that the test has made since the beginning.
func (w *watch) isScratch(name string) bool {
	is, isKnown := w.scratch[name]
	if !isKnown {
		is = w.skips(filepath.Clean(name)) && !w.isTestsTemporary(name)
		w.scratch[name] = is
	}
	return is
}

// isOwn reports whether a file is Terrella's business, or the go command's.
func (w *watch) isOwn(name string) bool {
	if filepath.Ext(name) == ".go" || name == w.binary || inputs.Within(name, w.cache) || w.outputs.has(name) {
		return true
	}
	inTemp := strings.TrimPrefix(name, w.temp+string(filepath.Separator))
	return w.isTemporary(name) && (strings.HasPrefix(inTemp, "terrella-") || strings.HasPrefix(inTemp, "go-build"))
}

func (w *watch) isTemporary(name string) bool {
	isInRepository := inputs.Within(w.root, w.temp) && inputs.Within(name, w.root) // it may lie there itself
	return inputs.Within(name, w.temp) && !isInRepository
}

// isTestsTemporary reports whether a file is a temporary one of the test, and is still there.
func (w *watch) isTestsTemporary(name string) bool {
	if name = filepath.Clean(name); !w.isTemporary(name) || w.isOwn(name) {
		return false
	}
	info, err := os.Stat(name)
	return err == nil && info.Mode().IsRegular()
}

// seesEdit reports whether a file of the repository has changed that the worlds may have read again.
func (w *watch) seesEdit() bool {
	for name := range w.digested {
		if inputs.Within(name, w.root) && inputs.HasChanged(name, w.started) {
			return true
		}
	}
	return false
}

// digest returns that of some inputs. It is an error if any of them has changed while this process ran.
func (w *watch) digest(s inputs.Set) (string, error) {
	key := Digest(s)
	if _, isKnown := w.digests[key]; !isKnown {
		isLeftOut := func(name string) bool { return w.skips(name) || w.outputs.fill(name) }
		digest, err := s.Digest(w.root, w.started, isLeftOut)
		w.digests[key] = stamp{digest, err}
		for _, name := range slices.Concat(s.Opened, s.Seen) {
			w.digested[name] = true
		}
	}
	return w.digests[key].digest, w.digests[key].err
}
