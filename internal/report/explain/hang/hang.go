// Package hang follows the wait of a goroutine to its end: through locks and channels, to a connection on which
// nothing will come, or to a goroutine that is gone. It reads the goroutines as they stood at a failure.
//
// An idle worker waits just as a stuck one does. So a hang is certain only if its chain ends at a
// half-open connection, or at a lock whose holder has ended or hangs too. World.Eventually asks for
// certain hangs in every world that it fails, so that minimizing and Accept can tell stuck work from
// lost work.
package hang

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A Hang is a chain of goroutines, each of which waits for the next.
type Hang struct {
	Chain []*trace.Goroutine
	// Certain says that the end of the chain shows why nothing will wake it. Other goroutines may only be idle.
	Certain bool
}

const (
	// Long is how long a goroutine has to wait before that counts as a hang.
	Long = 5 * time.Second
	// together is how far apart a write may be from the wait of the goroutine that has asked for it.
	together = 200 * time.Millisecond
)

// Find returns the hangs of the goroutines that have waited since a time or longer, in a call of the user's own code.
// Certain ones come first, and then the oldest. No two begin at the same line of one node.
func Find(all []trace.Goroutine, since time.Duration) []Hang {
	return slices.DeleteFunc(FindAll(all, since), func(h Hang) bool { return h.Chain[0].Own().Place == "" })
}

// FindAll also returns those of the goroutines that libraries have started.
func FindAll(all []trace.Goroutine, since time.Duration) (hangs []Hang) {
	for i := range all {
		g := &all[i]
		if len(g.Frames) == 0 || g.Since > since || !blocked(g) {
			continue
		}
		h := Hang{Chain: []*trace.Goroutine{g}}
		for next := awaited(all, g); next != nil && !slices.Contains(h.Chain, next); next = awaited(all, next) {
			h.Chain = append(h.Chain, next)
		}
		h.Certain = h.proven(since)
		hangs = append(hangs, h)
	}
	slices.SortStableFunc(hangs, func(a, b Hang) int {
		if a.Certain != b.Certain {
			return map[bool]int{true: -1, false: 1}[a.Certain]
		}
		return cmp.Compare(a.Chain[0].Since, b.Chain[0].Since)
	})
	seen := make(map[[2]string]bool)
	return slices.DeleteFunc(hangs, func(h Hang) bool {
		g := h.Chain[0]
		key := [2]string{g.Node, cmp.Or(g.Own().Place, g.Frames[0].Place)}
		defer func() { seen[key] = true }()
		return seen[key]
	})
}

// blocked reports whether a goroutine waits, and no timer will end that.
func blocked(g *trace.Goroutine) bool {
	return !g.Timed && g.State != "sleep" && !strings.HasPrefix(g.State, "runnable") && (g.Socket == nil || !g.Socket.Deadline)
}

// awaited returns the goroutine that another one waits for, or nil if that is not known.
func awaited(all []trace.Goroutine, g *trace.Goroutine) *trace.Goroutine {
	if g.Socket != nil || !blocked(g) {
		return nil
	}
	for i := range all {
		o := &all[i]
		switch {
		case o == g:
		case g.Holder != 0:
			if o.Number == g.Holder {
				return o
			}
		case o.Node != g.Node || !dead(o):
		case o.Number == g.Waker, o.Own().Place == "" && (o.Socket.AskedAt-g.Since).Abs() < together:
			return o // a client of HTTP reads the answer in a goroutine of its own
		}
	}
	return nil
}

// dead reports whether a goroutine waits for the answer to a request on a half-open connection.
func dead(g *trace.Goroutine) bool {
	s := g.Socket
	return s != nil && s.Broken != "" && s.Dialled && !s.Deadline && (s.Asked || g.Own().Place != "")
}

// proven reports whether the chain ends at a half-open connection, or at a lock that has not been released since a time.
func (h Hang) proven(since time.Duration) bool {
	last := h.Chain[len(h.Chain)-1]
	return dead(last) || last.Orphaned || len(h.Chain) > 1 && last.Since <= since && blocked(last)
}

// waitsByState puts Go's own words for a wait into a sentence.
var waitsByState = map[string]string{
	"chan receive":        "waits to receive from a channel",
	"chan send":           "waits to send on a channel",
	"select":              "waits in a select statement",
	"sync.Cond.Wait":      "waits for a sync.Cond",
	"sync.WaitGroup.Wait": "waits for a WaitGroup",
}

// Line says what a goroutine of a chain waits for. Its subject is the goroutine.
func Line(g *trace.Goroutine) string {
	s := g.Socket
	switch {
	case g.Orphaned && g.Locked == "":
		return "waits for a lock whose holder has ended"
	case g.Orphaned:
		return fmt.Sprintf("waits for a lock that was taken at %s, by a goroutine that has ended", g.Locked)
	case g.Holder != 0 && g.Locked != "":
		return "waits for a lock that was taken at " + g.Locked
	case g.Holder != 0:
		return "waits for a lock"
	case s == nil:
		return cmp.Or(waitsByState[g.State], "waits ["+g.State+"]")
	}
	text := "waits for data from " + s.Peer
	if s.Writes {
		text = "waits for " + s.Peer + " to read the data that it is sending"
	} else if s.Asked && s.Dialled {
		text = "waits for a response from " + s.Peer
	}
	if !s.Deadline {
		text += ", with no deadline"
	}
	if s.Broken != "" {
		text += "; the connection is half-open: " + s.Broken
	}
	return text
}
