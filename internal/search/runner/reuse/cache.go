// Package reuse keeps the outcomes of worlds in the user's cache, so that a later run of their test runs only those
// that a change can affect, and so that an interrupted sweep continues where it has stopped.
//
// A sweep plans its worlds from the outcomes of earlier ones. So it simply begins again, and asks for the outcome of
// each world. An outcome is kept with its basis: the functions that its world has entered, and the files and variables
// that its process has read. It is found again as long as all of those are the same. The linker gives each function a
// digest that covers its constants, its types and the initial values of its variables; see kernel.Code.
//
// Each run of a test has a directory (run.go). Whatever is damaged there is not found, and only costs time.
package reuse

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/inputs"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A Cache has what the runs of one test have kept. Copies of the process may use it too. A nil Cache keeps nothing.
type Cache struct {
	entry cache.Entry
	watch *watch

	mu      sync.Mutex
	own     *run // is nil once the cache is closed
	earlier []*run
	checked time.Time // when the inputs were last seen to be unchanged
}

// Options say which outcomes a test may use.
type Options struct {
	// Key has all that decides the test's worlds, apart from its code, its files and its variables.
	Key any
	// Dir is the directory of the test's package.
	Dir     string
	Outputs Outputs
	// OnlyUnfinished leaves out all but the runs of the very same code that were interrupted.
	OnlyUnfinished bool
}

// Open is called when the process has done all that it does only once for its worlds.
func Open(o Options) (*Cache, error) {
	functions, rest := kernel.Code()
	if functions == nil {
		return nil, errors.New("the test binary has no digests of its functions")
	}
	read, err := inputs.Own()
	if err != nil {
		return nil, err
	}
	w, err := newWatch(o, read, started)
	if err != nil {
		return nil, err
	}
	return open(o, code{functions, kernel.Entered()}, rest, w)
}

// started is about when this process began to read.
var started = time.Now()

func open(o Options, program code, rest kernel.Digest, w *watch) (c *Cache, err error) {
	c = &Cache{watch: w}
	if c.entry, err = cache.Use(cache.Sweeps, Digest(o.Dir, o.Key, rest, c.watch.temporary)); err != nil {
		return nil, err
	}
	for _, dir := range runsIn(c.entry.Dir) {
		if r := readRun(dir, program, c.watch); r != nil && (!o.OnlyUnfinished || r.isOfSameCode && !r.isFinished()) {
			c.earlier = append(c.earlier, r)
		}
	}
	if c.own, err = newRun(c.entry.Dir, program, c.watch); err != nil {
		c.entry.Release()
		return nil, err
	}
	return c, nil
}

// Digest returns a short text that stands for some plain data.
func Digest(parts ...any) string {
	text, err := json.Marshal(parts)
	if err != nil {
		panic(err)
	}
	sum := sha256.Sum256(text)
	return fmt.Sprintf("%x", sum[:keyLength/2])
}

// keyLength is that of a result of Digest.
const keyLength = 32

// NewInputs returns what this process has read since the cache was opened, or without a cache all that it has read.
func (c *Cache) NewInputs() (_ inputs.Set, isKnown bool) {
	if c == nil {
		read, err := inputs.Own()
		return read, err == nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	read, err := inputs.OwnExcept(c.watch.isScratch)
	read, isKnown = c.watch.beyondBeginning(read)
	return read, isKnown && err == nil
}

// Put keeps a value under a result of Digest.
func (c *Cache) Put(key string, basis results.Basis, value any) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	read, isKnown := c.watch.beyondBeginning(basis.Inputs)
	if c.own == nil || !isKnown {
		return
	}
	if time.Since(c.checked) > time.Second {
		if c.checked = time.Now(); c.watch.seesEdit() {
			_ = os.RemoveAll(c.own.dir) // later records can't be written either
		}
	}
	digest, changing := c.watch.digest(read)
	encoded, err := json.Marshal(value)
	if changing == nil && err == nil {
		_ = c.own.add(key, record{basis.Functions, read, Digest(digest), encoded}) // then a later run has more to do
	}
}

// Find returns the values of a key whose basis is unchanged, the latest first.
func (c *Cache) Find(key string) (values []json.RawMessage) {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range c.earlier {
		kept := r.find(key)
		if kept == nil {
			continue
		}
		if digest, err := c.watch.digest(kept.Inputs); err == nil && Digest(digest) == kept.Digest {
			values = append(values, kept.Value)
			r.markUsed()
		}
	}
	return values
}

// Discard deletes what all runs have kept, and closes the cache.
func (c *Cache) Discard() {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	_ = os.RemoveAll(c.entry.Dir) // the rest finds no header
	c.own, c.earlier = nil, nil
	c.entry.Release()
}

// keptRuns is how many runs a test keeps, unless its latest run has used more.
const keptRuns = 16

// Close leaves the outcomes to later runs. It is told whether the sweep has come to its end.
func (c *Cache) Close(isFinished bool) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.own == nil {
		return
	}
	for _, r := range append(c.earlier, c.own) {
		if isFinished {
			r.markFinished()
		}
	}
	if !c.own.hasRecords() || c.watch.seesEdit() {
		_ = os.RemoveAll(c.own.dir)
	}
	all := runsIn(c.entry.Dir)
	for _, dir := range all[min(keptRuns, len(all)):] {
		if !slices.ContainsFunc(c.earlier, func(r *run) bool { return r.dir == dir && r.isUsed }) {
			_ = os.RemoveAll(dir) // otherwise it goes with the whole entry
		}
	}
	c.own, c.earlier = nil, nil
	c.entry.Release()
}

// runsIn returns the directories of the runs in an entry, the one that was used last first.
func runsIn(entry string) (dirs []string) {
	list, _ := os.ReadDir(entry) // there may be none yet
	used := make(map[string]int64)
	for _, e := range list {
		if info, err := e.Info(); err == nil {
			dir := filepath.Join(entry, e.Name())
			dirs, used[dir] = append(dirs, dir), info.ModTime().UnixMicro()
		}
	}
	slices.SortStableFunc(dirs, func(a, b string) int { return int(used[b] - used[a]) })
	return dirs
}
