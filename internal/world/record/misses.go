package record

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/node"
	"github.com/terrella-go/terrella/internal/world/place"
)

// A start is what may explain that the program of a node does not come up.
type start struct {
	began    time.Duration
	notReady bool
	misses   []miss // the latest is last
}

// A miss is something that a program has looked for in vain.
type miss struct {
	what  machine.Missing
	name  string
	asker place.Asker // only of files and variables
}

// maxMisses is how many of the latest misses of a node are kept.
const maxMisses = 256

// WatchStart has the misses of a new node noted, if it runs a program of the user's.
func (r *Recorder) WatchStart(n *node.Node) {
	if r == nil || n.Client || n.Internal || n.Server {
		return
	}
	s := &start{began: r.now()}
	n.Machine.Misses = func(what machine.Missing, name string) {
		if what != machine.MissingFile { // Searches tells of it too, with its whole path
			kernel.Aside(func() { r.noteMiss(s, miss{what: what, name: name}) })
		}
	}
	n.Machine.Searches = func(file string, found bool) {
		if found {
			n.Machine.Find(machine.MissingFile, file)
		} else {
			r.noteMiss(s, miss{what: machine.MissingFile, name: file})
		}
	}
	n.Machine.Finds = func(what machine.Missing, name string) {
		r.mu.Lock()
		defer r.mu.Unlock()
		s.forget(what, name)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	kernel.Aside(func() { r.starts[n] = s })
}

func (r *Recorder) noteMiss(s *start, m miss) {
	counts := true
	switch m.what {
	case machine.MissingFile:
		m.asker, counts = place.AskerOfFile()
	case machine.MissingVariable:
		m.asker, counts = place.AskerOfVariable()
	}
	if !counts {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	s.forget(m.what, m.name)
	s.misses = append(s.misses[max(0, len(s.misses)+1-maxMisses):], m)
}

func (s *start) forget(what machine.Missing, name string) {
	s.misses = slices.DeleteFunc(s.misses, func(m miss) bool { return m.what == what && m.name == name })
}

// NotReady notes that the world has given up waiting for a node to start.
func (r *Recorder) NotReady(n *node.Node) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if s := r.starts[n]; s != nil {
		s.notReady = true
	}
}

// StartOf returns when a node was added, and whether NotReady was called for it. It reports false for a node that is
// not watched. The world is over, and r is not nil.
func (r *Recorder) StartOf(n *node.Node) (began time.Duration, notReady, ok bool) {
	s := r.starts[n]
	if s == nil {
		return 0, false, false
	}
	return s.began, s.notReady, true
}
