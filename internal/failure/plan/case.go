package plan

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/world/faults"
)

// A Case is all that decides a run of a test but the program: what of it is given here is not
// drawn.
type Case struct {
	// Seed decides everything that is not given.
	Seed uint64
	// Start is when the world begins, unless its test says so. The zero time means DefaultStart.
	Start time.Time `json:",omitzero"`
	// Luck, if it is not 0, re-draws what a plan does not hold: the schedule, what becomes of
	// packets, what crashes keep.
	Luck uint64
	// FIFO runs goroutines in the order in which they became able to run.
	FIFO bool
	// Script, if it is not empty, says which goroutines run in the first steps, by their numbers.
	// Luck and FIFO go before it.
	Script []uint32
	// Narrowed is what [Case.WithPreemptions] sets. Read it through [Case.Preemptions].
	Narrowed *narrowed `json:",omitempty"`
	// Given tells that Faults are the faults; without it they are drawn.
	Given  bool
	Faults []faults.Fault
	// Chosen tells that Ops are the operations of the clients, and that they perform no others.
	Chosen bool
	Ops    []Op
	// Scenario is for a test with workload.Serial. If it is nil, the seed chooses one.
	Scenario *Scenario `json:",omitempty"`
	// Quiet turns off the housekeeping of servers, such as PostgreSQL's autovacuum, unless the test has set that up.
	Quiet bool `json:",omitempty"`
	// Redraw, if it is not 0, re-draws the schedule from step RedrawFrom on: all that goroutines
	// decide. What is keyed by what it is about, the fate of a packet or of what a crash finds
	// unsynced, stays.
	Redraw     uint64
	RedrawFrom uint64
	// Until, if it is not 0, is when the run ends, if it has not failed by then: a search for
	// failures need not wait longer.
	Until time.Duration
	// Haste has a run give up early where the failure only shows after a long wait.
	Haste Haste `json:",omitzero"`
	// Images has the digests of the container images that run, by name. Other names mean what their tags say.
	Images map[string]string `json:",omitempty"`
}

// Operations returns the operations that the clients are given, in words. It is nil if they draw their own.
func (c Case) Operations() (texts []string) {
	if c.Chosen {
		for _, op := range c.Ops {
			texts = append(texts, op.Text())
		}
	}
	return texts
}

// A Haste shortens the waits at the end of a test: that for one property to come true, and those that let the system
// settle. The zero Haste shortens none.
type Haste struct {
	Property string
	// Part is by how much the wait is divided.
	Part int
	// Calm, if it is not 0, is a time by which the plan has done its harm. A wait of the test that spans it ends then.
	Calm time.Duration `json:",omitempty"`
}

// leastPatience is how long a run waits in any case. A shorter wait would not tell work that hangs from slow work.
const leastPatience = 10 * time.Second

// Patience returns how long a run waits for a property, if the test waits so long.
func (h Haste) Patience(property string, within time.Duration) time.Duration {
	if property != h.Property {
		return within
	}
	return h.Shorten(within)
}

// Shorten returns how long a run lets the system settle before a check, if the test gives it so long.
func (h Haste) Shorten(d time.Duration) time.Duration {
	return min(d, max(d/time.Duration(max(h.Part, 1)), leastPatience))
}

// EndsBy reports whether all faults and operations of a case begin by some time.
func (c *Case) EndsBy(t time.Duration) bool {
	return !slices.ContainsFunc(c.Faults, func(f faults.Fault) bool { return f.When.At > t }) &&
		!slices.ContainsFunc(c.Ops, func(op Op) bool { return time.Duration(op.At) > t })
}

// An Op is one operation of a client: what it drew from one draw of its first label to the next.
type Op struct {
	Node string `json:"client"`
	// N is the operation's number at the client, from 0, as first drawn.
	N int `json:"n"`
	// At is the time since the start of the world at which it began. It does not begin before that.
	At Duration `json:"at"`
	// Draws are what was drawn, in order.
	Draws []Draw `json:"draws,omitempty"`
}

// A Draw is a value that was drawn.
type Draw struct {
	Label string `json:"label"`
	// Index counts the draws of that label within the operation, from 0.
	Index int `json:"index,omitempty"`
	// Value is the value in JSON. It is used as it stands if Fixed; otherwise the seed gives it
	// again, and this is for reading. In a file all values are fixed, and none says so.
	Value json.RawMessage `json:"value,omitempty"`
	Fixed bool            `json:"fixed,omitempty"`
	// Text is the value as fmt prints it, where JSON can't hold it.
	Text string `json:"text,omitempty"`
}

// Clone returns a copy that shares no slice with c.
func (c Case) Clone() Case {
	list := make([]faults.Fault, len(c.Faults))
	for i, f := range c.Faults {
		list[i] = f.Clone()
	}
	ops := make([]Op, len(c.Ops))
	for i, op := range c.Ops {
		op.Draws = slices.Clone(op.Draws)
		ops[i] = op
	}
	c.Faults, c.Ops = list, ops
	return c
}

// SortOps puts the operations in the order of their clients and numbers, in which runs use them.
func (c *Case) SortOps() {
	slices.SortStableFunc(c.Ops, func(a, b Op) int {
		return cmp.Or(strings.Compare(a.Node, b.Node), cmp.Compare(a.N, b.N))
	})
}

// Text tells what an operation drew.
func (op *Op) Text() string {
	var parts []string
	for _, d := range op.Draws {
		text := string(d.Value)
		if text == "" {
			text = d.Text
		}
		parts = append(parts, d.Label+" "+text)
	}
	return strings.Join(parts, ", ")
}
