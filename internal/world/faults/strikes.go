package faults

import (
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// A strike is a fault that storms aim at an edge of some kinds of calls.
type strike struct {
	kind   string
	edge   Edge
	calls  string // with spaces between them
	family family
}

// A family is what strikes have in common. Some worlds have only one, since a crash hides what an error would have
// led to.
type family uint8

const (
	ends    family = iota // the process
	delays                // the call, the process or its messages
	fails                 // the call
	outages               // the server at the other end; only in stackStrikes
	mixed                 // stands for a mix of them
)

var strikes = []strike{
	{"crash", AtStart, "sync rename answer", ends},
	{"crash", AtEnd, "write sync truncate rename remove request answer send", ends},
	{"kill", AtStart, "write truncate rename remove request answer send", ends},
	{"kill", AtEnd, "open write sync truncate rename remove request answer send", ends},

	{stall, AtStart, "open write sync rename remove request answer send", delays},
	{stall, AtEnd, "receive", delays},
	{"pause", AtStart, "write request send", delays},
	{"pause", AtEnd, "sync request receive", delays},
	{"isolate", AtEnd, "request send", delays},
	{"cut", AtStart, "answer", delays},
	{"cut", AtEnd, "request", delays},

	{"short-write", AtStart, "write", fails},
	{"disk-full", AtStart, "write", fails},
	{"fsync-error", AtStart, "sync", fails},
	{"io-error", AtStart, "open read", fails},
	{"reset-conns", AtStart, "answer", fails},
	{"reset-conns", AtEnd, "request", fails},
	{"forget-conns", AtStart, "answer", fails},
}

// atBorders stands in the calls of a strike that is only for borders.
const atBorders = "border"

// stackStrikes are the further strikes of a storm that favours the user's code.
var stackStrikes = []strike{
	{"stop", AtEnd, "request", ends},
	{"kill", AtEnd, "border receive", ends},

	{stall, AtStart, "border request", delays}, // twice as often, so that a later commit overtakes this one

	{"reset-conns", AtStart, "request", fails},
	{"reset-conns", AtEnd, "border receive", fails},
	{"forget-conns", AtEnd, "request receive", fails},

	{"stop", AtEnd, "request", outages},
	{"kill", AtEnd, "request", outages},
	{"crash", AtEnd, "request receive", outages},
}

// strikes returns those that a storm may aim.
func (s *Storm) strikes() []strike {
	return slices.DeleteFunc(slices.Clone(strikes), func(st strike) bool { return !s.aims(st.kind) })
}

// aims reports whether a storm may aim a kind of fault at calls. A test that leaves out full disks or pauses has
// no use for short writes or stalls either.
func (s *Storm) aims(kind string) bool {
	like := map[string]string{"short-write": "disk-full", stall: "pause"}[kind]
	return s.uses(kind) && (s.Kinds != nil || s.uses(like)) && (byName[kind].Harm != Damages || s.Damage != nil)
}

// suits reports whether a strike is one for a site.
func (t *target) suits(st strike) bool {
	calls := strings.Fields(st.calls)
	return slices.Contains(calls, t.call) && (t.border != noBorder || !slices.Contains(calls, atBorders))
}

// victims returns whom the strike hits at a call. It returns nil if it can't be aimed at that one.
func (st *strike) victims(c *reached, machines []string) [][]string {
	switch shape := byName[st.kind].Victims; {
	case st.kind == "short-write" && !c.Grows: // a disk has room for what it overwrites
		return nil
	case shape == Nodes && st.family != outages:
		return [][]string{{c.Node}}
	case c.Conn == nil:
		return nil
	}
	peer := c.Conn.PeerHost()
	switch {
	case peer == c.Node || !slices.Contains(machines, peer):
		return nil
	case st.family == outages:
		return [][]string{{peer}}
	case st.kind != "cut":
		return [][]string{{c.Node, peer}}
	case c.Kind == site.Request: // the answer does not get through
		return [][]string{{peer}, {c.Node}}
	}
	return [][]string{{c.Node}, {peer}}
}

// effect returns what the strike does to a kind of call, or 0 if that is not certain.
func (st *strike) effect(call string) Effect {
	switch {
	case st.family == ends && st.kind != "stop":
		return ProcessKilled
	case st.kind == stall, st.kind == "pause":
		return Stalled
	case st.family != fails, st.kind == "short-write": // see failBriefly
		return 0
	case call == site.Answer, call == site.Receive:
		return ResponseLost
	}
	return Fails
}
