package story

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/explain/action"
	"github.com/terrella-go/terrella/internal/explain/follow"
	"github.com/terrella-go/terrella/internal/explain/hang"
	"github.com/terrella-go/terrella/internal/trace"
)

// This file gives minimizing what it needs of a story: where to look, and how to know the bug again.

// A Cause is what the runs of one bug have in common, beyond the words of their failures.
type Cause struct {
	fate  *follow.Fate
	waits []string // the lines at which the holder of a lost value has waited for long
}

// CauseOf returns the cause of a run that has failed. It is nil if the run says nothing about it.
func CauseOf(run *trace.Run) *Cause {
	c := &Cause{fate: follow.FateOf(run)}
	if c.fate == nil {
		return nil
	}
	c.waits = waitsOf(run, c.fate)
	return c
}

func waitsOf(run *trace.Run, fate *follow.Fate) (places []string) {
	if run.Code == nil {
		return nil
	}
	for _, h := range hang.Find(run.Code.Left, run.Code.End-hang.Long) {
		if g := h.Chain[0]; fate.Holds(g.Node) {
			places = append(places, g.Own().Place)
		}
	}
	return places
}

// Contradicts reports whether a smaller run fails by another bug: its value has another fate, or the service that had
// lost the value is stuck instead.
func (c *Cause) Contradicts(run *trace.Run) bool {
	if c == nil {
		return false
	}
	unusual := func(place string) bool { return !slices.Contains(c.waits, place) }
	return c.fate.Contradicts(follow.FateOf(run)) || slices.ContainsFunc(waitsOf(run, c.fate), unusual)
}

// A Link is a part of the chain of events that leads to a failure: something that a node does, or a fault that begins.
type Link struct {
	Node  string // empty for a fault
	At    time.Duration
	Fault bool
	// Down is for how long the node's process is gone from then on, if it ends there and comes back.
	Down time.Duration
}

// Chain returns the events of which a story is sure. These are the path of the value that the failure is about, or else
// the operations that contradict each other and the data that a disk has lost.
func Chain(run *trace.Run) (links []Link) {
	s := Of(run, Known{})
	if s == nil {
		return nil
	}
	for _, e := range s.Events {
		switch {
		case e.Kind == Failure, s.Followed == nil && e.Kind != Operation && (e.Kind != Disk || !e.Wrong):
		case e.Kind == Fault:
			links = append(links, Link{At: e.At, Fault: true})
		case e.Kind == Process && e.Until > e.At:
			links = append(links, Link{Node: e.Node, At: e.At, Down: e.Until - e.At})
		case e.Node != "" && e.Node != action.Tester && e.Peer != action.Tester: // the test only looks at the result
			links = append(links, Link{Node: e.Node, At: e.At})
		}
	}
	return links
}
