package sim

import (
	"hash/crc32"
	"slices"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/machine"
	"github.com/terrella-go/terrella/internal/runner/pool"
)

// A comparison has what a world keeps beyond its steps and events when it is compared with another run, so that
// a report can say who did something else first.
type comparison struct {
	calls      []pool.Call
	generators []*Node // on which a real program has generated code

	sends  []pool.Send // the network's lock guards them
	places *places
}

// mostCompared is how many system calls of real programs are kept, and how many writes to sockets.
const mostCompared = 1 << 20

// addCall notes a system call of a real program. The world's lock is held.
func (c *comparison) addCall(n *Node, call machine.RealCall) {
	if c == nil || len(c.calls) == mostCompared {
		return
	}
	m, _ := kernel.Now()
	c.calls = append(c.calls, pool.Call{
		Node: n.name, Program: call.Program, Name: call.Name, Result: call.Result, Hash: call.Hash,
		Step: m.Step, At: m.At.Sub(n.world.start), Generated: slices.Contains(c.generators, n),
	})
}

// noteSends returns the function that the network tells of each write, or nil if the world is not compared.
func (w *World) noteSends() func(from, to string, data []byte) {
	c := w.compared
	if c == nil {
		return nil
	}
	return func(from, to string, data []byte) {
		if m, ok := kernel.Now(); ok && len(c.sends) < mostCompared {
			c.sends = append(c.sends, pool.Send{
				From: from, To: to, Size: len(data), Hash: crc32.ChecksumIEEE(data),
				Place: c.places.find().name, Step: m.Step, At: m.At.Sub(w.start),
			})
		}
	}
}
