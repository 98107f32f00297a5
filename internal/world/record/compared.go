package record

import (
	"hash/crc32"
	"slices"

	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/node"
	"github.com/terrella-go/terrella/internal/world/place"
)

// A Comparison has what a world keeps beyond its steps and events when it is compared with another run, so that a report
// can say who did something else first. It is nil in any other world.
type Comparison struct {
	Calls []pool.Call
	Sends []pool.Send // the network's lock guards them

	nodes      *node.Cluster
	generators []*node.Node // on which a real program has generated code
	lines      place.Cache
}

// NewComparison returns that of a world.
func NewComparison(nodes *node.Cluster) *Comparison {
	return &Comparison{nodes: nodes, lines: make(place.Cache)}
}

// mostCompared is how many system calls of real programs are kept, and how many writes to sockets.
const mostCompared = 1 << 20

// Generates notes that a real program on a node has generated code. The world's lock is held.
func (c *Comparison) Generates(n *node.Node) {
	if c != nil {
		c.generators = append(c.generators, n)
	}
}

// Called notes a system call of a real program. The world's lock is held.
func (c *Comparison) Called(n *node.Node, call machine.RealCall) {
	if c == nil || len(c.Calls) == mostCompared {
		return
	}
	m, _ := kernel.Now()
	c.Calls = append(c.Calls, pool.Call{
		Node: n.Name, Program: call.Program, Name: call.Name, Result: call.Result, Hash: call.Hash,
		Step: m.Step, At: m.At.Sub(c.nodes.Start), Generated: slices.Contains(c.generators, n),
	})
}

// Sent returns the function that the network tells of each write, or nil.
func (c *Comparison) Sent() func(from, to string, data []byte) {
	if c == nil {
		return nil
	}
	return func(from, to string, data []byte) {
		if m, ok := kernel.Now(); ok && len(c.Sends) < mostCompared {
			c.Sends = append(c.Sends, pool.Send{
				From: from, To: to, Size: len(data), Hash: crc32.ChecksumIEEE(data),
				Place: c.lines.Find().Name, Step: m.Step, At: m.At.Sub(c.nodes.Start),
			})
		}
	}
}
