package faults

import (
	"cmp"
	"maps"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A history counts the events of a world, and remembers the latest of each kind on each node.
type history struct {
	counts map[eventClass]int
	latest map[eventClass]pastEvent // by node and kind alone
	seen   int
}

// An eventClass is what a trigger counts. An empty subject stands for all.
type eventClass struct {
	node    string
	kind    trace.Kind
	subject string
}

type pastEvent struct {
	eventClass
	nth, order int
	at         time.Duration
}

const (
	// mostMet limits the events of its victims that are noted for a fault. The very last one may be
	// any packet, while the write before it is what matters.
	mostMet = 3
	// longestSubject limits the names and log lines that are noted, in bytes.
	longestSubject = 120
)

func (h *history) snapshot() map[eventClass]int { return maps.Clone(h.counts) }

func (h *history) add(e *trace.Event) {
	if e.Node == "" || !slices.Contains(Events, e.Kind.String()) {
		return
	}
	if h.counts == nil {
		h.counts, h.latest = make(map[eventClass]int), make(map[eventClass]pastEvent)
	}
	all := eventClass{node: e.Node, kind: e.Kind}
	h.counts[all]++
	class := all
	switch {
	case named(e.Kind) && e.Subject != "" && len(e.Subject) <= longestSubject && utf8.ValidString(e.Subject):
		class.subject = e.Subject
		h.counts[class]++
	case e.Kind == trace.LogLine:
		return // any new line of logging would move the count
	}
	h.seen++
	h.latest[all] = pastEvent{class, h.counts[class], h.seen, e.At}
}

// named reports whether the program names the subjects of a kind of event. Those of packets and
// connections hold numbers that differ from run to run.
func named(k trace.Kind) bool {
	switch k {
	case trace.Open, trace.Read, trace.Write, trace.Sync, trace.Rename, trace.Remove, trace.LogLine, trace.Reached:
		return true
	}
	return false
}

// met says in other ways when a fault begins that begins now: by the latest events of its victims,
// and by the latest of any other node. Events count from the fault's call of Inject on, as they do
// for a fault that waits for one. The lock is held.
func (in *Injector) met(a *Active) (moments []When) {
	if a.Fault.When.Edge != 0 {
		return around(a.Fault.When)
	}
	events := slices.SortedFunc(maps.Values(in.history.latest), func(x, y pastEvent) int {
		return cmp.Compare(y.order, x.order)
	})
	var own, others []When
	before, victims := in.feeds[a.Fault.Inject].before, a.Victims()
	for _, e := range events {
		w := When{Nth: e.nth - before[e.eventClass], Event: e.kind.String(), Of: e.node, Named: e.subject}
		switch w.Plus = a.Began - e.at; {
		case w.Nth <= 0:
		case slices.Contains(victims, e.node):
			own = append(own, w)
		default:
			others = append(others, w)
		}
	}
	return slices.Concat(own[:min(len(own), mostMet)], others[:min(len(others), 1)])
}

// around returns the call at which a fault begins, and ever looser names of it. They find the calls of the same
// function and of the same node, also after an edit has moved or renamed this one.
func around(call When) []When {
	inCaller, anywhere := call, call
	inCaller.In, anywhere.In = [3]string{}, [3]string{}
	for _, name := range call.In {
		inCaller.In[0] = cmp.Or(name, inCaller.In[0])
	}
	return slices.Compact([]When{call, inCaller, anywhere})
}
