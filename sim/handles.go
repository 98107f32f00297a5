package sim

import (
	"context"
	"reflect"
	"runtime"

	"github.com/terrella-go/terrella/internal/world/api"
)

// This file converts between the values that users have and the values of package api.
//
// A function literal bears the name of the function into which it was inlined, and a report would then take it for
// the user's code. So no function that returns one may be inlined.

func init() { api.Public = handles{} }

// handles implements [api.Handles].
type handles struct{}

func (handles) NewWorld(w api.World) any { return &World{w} }
func (handles) NewNode(n api.Node) any   { return &Node{n} }
func (handles) Node(handle any) api.Node { return handle.(*Node).engine }
func (handles) Config(c any) api.Config  { return c.(Config).plain() }

func (handles) World(handle any) api.World {
	if h, ok := handle.(interface{ behind() api.World }); ok {
		return h.behind()
	}
	return nil
}

// behind is a method, so that a type which embeds a World has it too.
func (w *World) behind() api.World { return w.engine }

func worldOf(w api.World) *World       { return w.Handle().(*World) }
func nodeOf(n api.Node) *Node          { return n.Handle().(*Node) }
func nodesOf(nodes []api.Node) []*Node { return api.HandlesOf[*Node](nodes) }

//go:noinline
func funcOf(fn func(*World)) api.Func {
	if fn == nil {
		return api.Func{}
	}
	return api.Func{
		Call:   func(w api.World) { fn(worldOf(w)) },
		Source: runtime.FuncForPC(reflect.ValueOf(fn).Pointer()),
	}
}

//go:noinline
func bootOf(boot func(context.Context, *Node) error) api.Boot {
	if boot == nil {
		return nil
	}
	return func(ctx context.Context, n api.Node) error { return boot(ctx, nodeOf(n)) }
}

//go:noinline
func clientOf(run func(context.Context, *Node)) func(context.Context, api.Node) {
	if run == nil {
		return nil
	}
	return func(ctx context.Context, n api.Node) { run(ctx, nodeOf(n)) }
}

//go:noinline
func callbackOf[R any](f func(*Node) R) func(api.Node) R {
	if f == nil {
		return nil
	}
	return func(n api.Node) R { return f(nodeOf(n)) }
}
