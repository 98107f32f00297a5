package faults

import (
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Events are the kinds of events at which faults may begin, as records of worlds name them.
var Events = []string{
	"start", "exit", "crash", "restart", "pause", "resume",
	"listen", "dial", "accept", "send", "deliver", "drop", "duplicate", "close",
	"open", "read", "write", "sync", "rename", "remove", "lost",
	"call", "return", "log", "reached",
}

// Visit is the event at which a fault point fires: that the program comes to it. It is none for
// other faults.
const Visit = "visit"

// A trigger waits for the nth event of a kind.
type trigger struct {
	kind  string
	of    string
	named string
	after time.Duration
	left  int           // events to come
	due   chan struct{} // gets a value at the last
}

// watch begins to wait for the event that a fault begins at.
func (in *Injector) watch(f *Fault) *trigger {
	w := &f.When
	t := &trigger{kind: w.Event, of: w.Of, named: w.Named, after: w.At, left: w.Nth, due: make(chan struct{}, 1)}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.triggers = append(in.triggers, t)
	in.counted.Add(1)
	return t
}

// See is shown each event. It is called with the log locked, wherever in the world the event
// happens.
func (in *Injector) See(e *trace.Event) {
	if in.Meet {
		in.mu.Lock()
		kernel.Aside(func() { in.history.add(e) })
		in.mu.Unlock()
	}
	if in.counted.Load() == 0 {
		return
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	kind := e.Kind.String()
	for _, t := range in.triggers {
		if t.left == 0 || t.kind != kind || t.of != "" && t.of != e.Node || e.At < t.after {
			continue
		}
		if t.named != "" && t.named != e.Subject {
			continue
		}
		if t.left--; t.left == 0 {
			in.counted.Add(-1)
			t.due <- struct{}{} // there is room for the one value
		}
	}
}
