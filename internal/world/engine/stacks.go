package engine

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/report/explain/hang"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// mostWaits is how many places a report names at which goroutines wait.
const mostWaits = 6

// waits says where goroutines of nodes wait, a line for each place in the tests' module: one of them may
// be what a property waits for. Servers that wait for connections, and who only sleeps, are left out.
func waits(all []trace.Goroutine) string {
	nodes := make(map[string][]string)
	for _, g := range all {
		at := g.Own()
		if g.Node == "" || at.Place == "" || g.State == "sleep" {
			continue
		}
		text := fmt.Sprintf("%s (%s) [%s]", at.Place, at.Func, g.State)
		if s := g.Socket; s != nil {
			text += fmt.Sprintf(" for %s, since %v", s.Peer, g.Since.Round(time.Millisecond))
		}
		if !slices.Contains(nodes[text], g.Node) {
			nodes[text] = append(nodes[text], g.Node)
		}
	}
	var lines []string
	for at, who := range nodes {
		slices.Sort(who)
		lines = append(lines, "    "+strings.Join(who, ", ")+": "+at+"\n")
	}
	slices.Sort(lines)
	if n := len(lines) - mostWaits; n > 1 {
		lines = append(lines[:mostWaits], "    and "+source.Count(n, "more place")+"\n")
	}
	if len(lines) == 0 {
		return ""
	}
	return "waiting goroutines:\n" + strings.Join(lines, "")
}

// failToCome fails the world because a property has not come true within some time. If a goroutine of a node has hung
// for at least half of that time, the failure is one of stuck work. It reports whether the world may go on.
func (w *World) failToCome(name, message string, err error, within time.Duration, at plan.Site) (goesOn bool) {
	f := &failure{Failure: results.Failure{Property: name, Site: at}, args: []any{err}, ours: message}
	if err != nil {
		f.ours += ": "
		message = fmt.Sprintf("%s%v", f.ours, err)
	}
	f.Message = unlabelled(message)
	kernel.Unmarked(0, func() {
		all := w.nodes.Goroutines(kernel.Stacks())
		f.stack, f.Stuck = []byte(waits(all)), w.hangs(all, within)
	})
	w.failWith(f)
	return f.goesOn
}

// hangs reports whether a goroutine of a node has hung for certain, for at least half of the time that the test has waited.
func (w *World) hangs(all []trace.Goroutine, waited time.Duration) bool {
	hangs := hang.Find(all, w.now()-max(waited/2, hang.Long))
	return slices.ContainsFunc(hangs, func(h hang.Hang) bool { return h.Certain && h.Chain[0].Node != "" })
}
