package engine

import (
	"fmt"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/hooks/props"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// Checks are what package prop has reported in a world.
type checks struct {
	mu     turn.Lock
	counts map[checkID]counts
}

type checkID struct {
	kind props.Kind
	name string
}

// Counts tell how often a check was come to, and how often it held.
type counts struct{ reached, held uint64 }

func init() {
	props.Installed.Store(&props.Hooks{Check: check, Claim: claim, Fault: fires, Mutate: mutates})
}

// here returns the world of the current goroutine, nil if it is in none.
func here() *World {
	w, _ := kernel.Value().(*World)
	return w
}

// check counts a check and fails the world if one does not hold that has to.
func check(kind props.Kind, name string, holds bool, details []any) {
	w := here()
	if w == nil {
		return
	}
	if w.checks.count(checkID{kind, name}, holds) {
		w.log.Add(trace.Reached, "", name)
	}
	if holds && kind != props.Always {
		w.remark(site.Reached)
	}
	if holds || kind == props.Sometimes {
		return
	}
	message := "does not hold"
	if kind == props.Unreachable {
		message = "was reached"
	}
	if len(details) > 0 {
		message += ":" + detailText(details)
		w.masking.noteDetails(details)
	}
	f := results.Failure{Property: name, Message: unlabelled(message), Site: place.Caller()}
	w.failAssertion(&failure{Failure: f})
}

// failAssertion ends the world for a check of package prop. If no world is free of that failure, the program goes on
// as it does in production.
func (w *World) failAssertion(f *failure) {
	w.failWith(f)
	if !f.goesOn {
		w.endAtFailure()
	}
}

// count adds one and reports whether it is the first.
func (c *checks) count(id checkID, holds bool) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.counts == nil {
		c.counts = make(map[checkID]counts)
	}
	n := c.counts[id]
	n.reached++
	if holds {
		n.held++
	}
	c.counts[id] = n
	return n.reached == 1
}

// detailText prints keys and values in turn.
func detailText(details []any) string {
	var b strings.Builder
	for i := 0; i < len(details); i++ {
		if key, ok := details[i].(string); ok && i+1 < len(details) {
			fmt.Fprintf(&b, " %s=%v", key, details[i+1])
			i++
		} else {
			fmt.Fprintf(&b, " %v", details[i])
		}
	}
	return b.String()
}

// fires reports whether a fault point fires.
func fires(name string) bool {
	w := here()
	if w == nil {
		return false
	}
	m, _ := kernel.Now()
	node, _ := w.nodes.Owner(m.Group)
	return w.injector.Fires(name, node)
}
