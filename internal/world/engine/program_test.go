package engine

import (
	"testing"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/api"
)

// The tests of this package look inside of worlds. Most behaviour is tested from outside, in package sim.

func init() { api.Public = ownHandles{} }

// ownHandles lets each value be its own handle.
type ownHandles struct{}

func (ownHandles) NewWorld(w api.World) any { return w }
func (ownHandles) NewNode(n api.Node) any   { return n }
func (ownHandles) Node(handle any) api.Node { return handle.(api.Node) }
func (ownHandles) Config(c any) api.Config  { return c.(api.Config) }

func (ownHandles) World(handle any) api.World {
	w, _ := handle.(api.World)
	return w
}

// coldProgram returns a program that has not run yet. A warning fails the test.
func coldProgram(t *testing.T, c api.Config, fn func(*World)) *program {
	call := func(w api.World) { fn(w.(*World)) }
	p, err := NewProgram(t, c, api.Func{Call: call}, func(text string) { t.Error(text) })
	if err != nil {
		t.Fatal(err)
	}
	return p.(*program)
}

// programOf returns a test's function and its seeds, after the run that fills caches.
func programOf(t *testing.T, c api.Config, fn func(*World)) (p *program, seeds []uint64) {
	p = coldProgram(t, c, fn)
	for i := range p.config.Runs {
		seeds = append(seeds, prng.Worlds(c.Seed, t.Name()).Num(uint64(i)).Uint64())
	}
	p.run(plan.Case{Seed: seeds[0]}, how{})
	return p, seeds
}

// Helper lets package checker take a world for a test.
func (*World) Helper() {}
