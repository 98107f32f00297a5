package sim

import (
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/kernel/patched"
)

// closeIdle closes the connections that http.DefaultClient keeps for later requests.
var closeIdle = sync.OnceValue(func() func() { return patched.Func("net/http.simCloseIdle", func() {}) })

// refuseLeaks fails the world if goroutines that the test's function has started, itself or through others,
// are still there when it has returned and all that could run has run. Those of nodes and clients
// end with the world.
func (w *World) refuseLeaks() {
	const own = kernel.Group(0)
	if own.Size() <= 1 {
		return
	}
	w.closeIdle()
	kernel.WaitIdle()
	var left []kernel.Stack
	for _, s := range kernel.Stacks() {
		if s.Group == own && !ours(s) {
			left = append(left, s)
		}
	}
	if len(left) == 0 {
		return
	}
	// Where the programs run on nodes, a library's goroutine in the test belongs to a client that was not closed.
	deployed := slices.ContainsFunc(w.dir.all(), func(n *Node) bool { return n.container != nil })
	if deployed && !slices.ContainsFunc(left, runsOwnCode) {
		w.unclosed = source.PackageOf(left[0].Frames[len(left[0].Frames)-1].Func)
		return
	}
	who := fmt.Sprint(len(left), " goroutines that the test's function started are still there after it has returned")
	if len(left) == 1 {
		who = "a goroutine that the test's function started is still there after it has returned"
	}
	w.fail("goroutine leak", who+"; wait for it to end, or set Config.AllowLeaks:\n"+formatStacks(w, left), nil)
}

// testModule is the path of the module that has the tests, or "" if that is not known.
var testModule = func() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Path
	}
	return ""
}()

// runsOwnCode reports whether a goroutine may have a call of the test's module.
func runsOwnCode(s kernel.Stack) bool {
	return testModule == "" || len(s.Frames) == 0 || slices.ContainsFunc(s.Frames, func(f kernel.Frame) bool {
		path := strings.TrimSuffix(source.PackageOf(f.Func), "_test")
		return !source.Machinery(f.Func) && (strings.HasPrefix(path+"/", testModule+"/") || path == "main")
	})
}

// warnOfUnclosed tells of the goroutines that refuseLeaks has let pass.
func (p *program) warnOfUnclosed(w *World) {
	if w.unclosed != "" {
		p.warnOnce("unclosed", "the test's function has left a goroutine of "+w.unclosed+" behind, so it may not close a "+
			"client or a pool. That is no failure, since the programs under test run on nodes")
	}
}
