package engine

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/clock"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// A weakening is a promise that the worlds of this process do not keep: what -sim.mutate asks for.
// It tests tests: one that relies on the promise has to fail.
type weakening struct {
	on    bool   // weakenings are counted
	what  string // one of the names, or pointPrefix and the name of a point; empty for none
	point string
}

// The promises, by name.
const (
	weakSync      = "sync"      // syncs of files do nothing
	weakDirSync   = "dirsync"   // syncs of directories do nothing
	weakRename    = "rename"    // a crash may fall into a rename that replaces a file
	weakPartition = "partition" // what is cut off stays so, through Heal
	weakClock     = "clock"     // the clocks of every second node are an hour ahead
	noWeakening   = "none"      // nothing is weakened, and points are counted
	pointPrefix   = "point:"
)

// mutate is what -sim.mutate asks for.
var mutate weakening

var weakenings = []string{weakSync, weakDirSync, weakRename, weakPartition, weakClock}

// hourAhead is how wrong clocks are.
const hourAhead = time.Hour

func (w *weakening) String() string {
	if w == nil {
		return ""
	}
	return w.what
}

func (w *weakening) Set(text string) error {
	point, isPoint := strings.CutPrefix(text, pointPrefix)
	switch {
	case text == noWeakening:
		*w = weakening{on: true}
	case slices.Contains(weakenings, text):
		*w = weakening{on: true, what: text}
	case isPoint && point != "":
		*w = weakening{on: true, what: text, point: point}
	default:
		return fmt.Errorf("%q is no weakening; there are %s, %sNAME and %s",
			text, strings.Join(weakenings, ", "), pointPrefix, noWeakening)
	}
	flags.Mutate, flags.Mutated = w.what, true
	return nil
}

// Weakened counts how often a world did not keep a promise, by weakening, and how often marked
// points were come to.
type weakened struct {
	mu   turn.Lock
	uses map[string]uint64
}

func (c *weakened) count(what string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.uses == nil {
		c.uses = make(map[string]uint64)
	}
	c.uses[what]++
}

// use counts a promise that was not kept.
func (w *World) use() { w.weakened.count(mutate.what) }

// keepCuts returns what the network calls instead of ending a cut, nil if it keeps its promise.
func (w *World) keepCuts() func() {
	if mutate.what == weakPartition {
		return w.use
	}
	return nil
}

func (w *World) weakDisk() hooks.Weakness {
	what := mutate.what
	return hooks.Weakness{Sync: what == weakSync, SyncDir: what == weakDirSync, Rename: what == weakRename, Used: w.use}
}

func (w *World) newClock() *clock.Skewed {
	ahead := time.Duration(0)
	if mutate.what == weakClock && len(w.nodes.All())%2 == 1 {
		ahead = hourAhead
		w.use()
	}
	return clock.NewSkewed(ahead)
}

// mutates reports whether a marked point is to be weakened.
func mutates(name string) bool {
	if !mutate.on {
		return false
	}
	w := here()
	if w == nil {
		return false
	}
	w.weakened.count(pointPrefix + name)
	return name == mutate.point
}
