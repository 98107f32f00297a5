package engine

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search/runner"
	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// These types have the methods that packages compose, services and workload need, and that are no part of the public
// API. Package control documents them.
type (
	worldControl struct{ w *World }
	nodeControl  struct {
		w                    *World
		n                    *node.Node
		*container.Container // nil if the node has none
	}
)

func init() {
	control.ConvertWorld = func(w api.World) control.Inside { return worldControl{w.(*World)} }
	control.ConvertNode = func(n api.Node) control.Node { return controlOf(n.(*Node)) }
	control.Integration = runIntegration
	control.Races = runSuite
}

func controlOf(n *Node) nodeControl { return nodeControl{n.world, n.node, container.Of(n.node)} }

func (c worldControl) Need(programs ...control.Program) {
	complete := true
	for _, p := range programs {
		complete = c.w.containers.Link(p) != nil && complete
	}
	if !complete {
		kernel.Stop()
	}
}

func (c worldControl) StartContainer(described control.Container) api.Node {
	return c.w.startContainer(described)
}

func (c worldControl) CurrentNode() api.Node {
	if n := c.w.nodes.Current(); n != nil {
		return nodeOf(n)
	}
	return nil
}

func (c worldControl) Trust(certificate []byte) {
	w := c.w
	w.mu.Lock()
	w.trusted = certificate
	w.mu.Unlock()
	for _, n := range w.nodes.All() {
		n.Machine.Trusted = certificate
		n.Machine.ChangeDisk()
	}
}

func (c worldControl) AddSettings(settings ...string) { c.w.masking.addSettings(settings...) }

func (c worldControl) ImageDigest(name string) string { return c.w.input.Images[name] }

func (c worldControl) ClockJumps() time.Duration { return c.w.injector.ClockJumps() }

// valueCounts are results.Outcome.UsedValues and worker.Options.FewestValues.
type valueCounts struct{ used, wanted int64 }

func (c worldControl) UsedValues(count int64) (wanted int64) {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	c.w.values.used = max(c.w.values.used, count)
	return c.w.values.wanted
}

func (c worldControl) Calm() (healed bool, starts int) {
	for _, n := range c.w.nodes.Servers() {
		starts += n.Incarnation()
	}
	return c.w.nodes.Weather().Healed, starts
}

func (c worldControl) Load() (slow, inTurn, retiring bool) {
	l := c.w.injector.Load()
	return l.Slow, l.InTurn, l.Retiring
}

func (c worldControl) OnProbe(f func()) { c.w.injector.OnProbe(f) }

func (c worldControl) Checkups(since time.Duration) (list []control.Checkup) {
	for _, f := range c.w.injector.Checkups(since) {
		list = append(list, control.Checkup{Victims: f.Victims(), Begin: func() {
			c.w.nodes.SetHealed(false)
			c.w.injector.BeginCheckup(f)
		}})
	}
	return list
}

func (c worldControl) Patience(property string, within time.Duration) time.Duration {
	return c.w.input.Haste.Patience(property, within)
}

func (c worldControl) Shorten(d time.Duration) time.Duration { return c.w.input.Haste.Shorten(d) }

func (c worldControl) Hangs(waited time.Duration) (hangs bool) {
	kernel.Unmarked(0, func() { hangs = c.w.hangs(c.w.nodes.Goroutines(kernel.Stacks()), waited) })
	return hangs
}

func (c worldControl) EndHalfOpen() (ends []string) {
	servers := nodeNames(c.w.nodes.Servers())
	for _, e := range hooks.OfNetwork(c.w.nodes.Net).EndHalfOpen() {
		if slices.Contains(servers, e[0]) && slices.Contains(servers, e[1]) {
			ends = append(ends, "of "+e[0]+" to "+e[1])
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(ends)))
}

func (c worldControl) IsExact() bool { return c.w.config.ExactTime }
func (c worldControl) IsQuiet() bool { return c.w.input.Quiet }

func (c worldControl) Outside(f func()) {
	kernel.Outside(func() {
		defer runner.Busy()()
		f()
	})
}

func (c worldControl) Go(name string, f func()) { c.w.nodes.Go(name, f) }

func (c worldControl) Refuse(reason string) { c.w.refuse(reason) }

func (c worldControl) FailProperty(property, message string, problem trace.Problem) bool {
	c.w.failWith(failureOfProperty(property, message, problem))
	return c.w.failsTest()
}

func (c worldControl) Knows(property, message string, problem trace.Problem) bool {
	return c.w.accepted.wouldAccept(failureOfProperty(property, message, problem))
}

func failureOfProperty(property, message string, problem trace.Problem) *failure {
	f := &failure{
		Failure: results.Failure{Property: property, Message: unlabelled(message), Site: place.Caller()},
		problem: problem,
	}
	if problem.Subject != "" {
		f.named = []string{problem.Subject}
	}
	if f.named != nil || problem.Values != nil { // the words vary with the operation that has shown the value
		f.gist = cmp.Or(string(problem.Wrong), samebug.WrongValue)
	}
	return f
}

func (c worldControl) NoteAction(name string, err error) {
	w, a := c.w, results.Action{Name: name, Times: 1}
	kernel.Unmarked(0, func() {
		if err != nil {
			a.Error = cmp.Or(err.Error(), "an error without a text")
		}
		w.mu.Lock()
		defer w.mu.Unlock()
		w.progress.actions.Add(a)
	})
}

func (c worldControl) NoteProgress(accepted, checked int) {
	w := c.w
	w.mu.Lock()
	defer w.mu.Unlock()
	w.progress.requests.Accepted += accepted
	w.progress.requests.Checked += checked
}

func (c worldControl) NoteRequest(name string, status int) {
	w := c.w
	w.mu.Lock()
	defer w.mu.Unlock()
	w.progress.requests.Note(name, status)
}

func (c worldControl) NoteLeftOut(service, why string) {
	c.w.containers.NoteService(results.Service{Name: service, Composed: true, LeftOut: why})
}

func (c worldControl) NoteServers(docker, stack bool) {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	s := &c.w.integration.noted
	s.Docker, s.Stack = s.Docker || docker, s.Stack || stack
}

func (c worldControl) NoteDifference(text string) {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	if s := &c.w.integration.noted; !slices.Contains(s.Differences, text) {
		s.Differences = append(s.Differences, text)
	}
}

// announced has the lines that Announce has printed.
var announced sync.Map

func (c worldControl) Announce(line string) {
	kernel.Unmarked(0, func() {
		kernel.OnRealMachine(func() {
			if _, told := announced.LoadOrStore(line, true); !told {
				reexec.Notify(line + "\n")
			}
		})
	})
}

func (c worldControl) NoteRefusal(err error) {
	w := c.w
	w.addLine("terrella: " + err.Error())
	w.mu.Lock()
	defer w.mu.Unlock()
	w.integration.refusal = cmp.Or(w.integration.refusal, err)
}

func (c nodeControl) Condition() (is control.Condition) {
	if c.Container != nil {
		kernel.Unmarked(0, func() { is = c.Container.Condition() })
	} else if !c.n.Running() {
		is.Down = container.ErrDown
	}
	return is
}

func (c nodeControl) Succeeded() bool { return c.Container != nil && c.Container.Succeeded() }

func (c nodeControl) Fail(message string) {
	c.w.recorder.NotReady(c.n)
	c.w.failWith(&failure{Failure: results.Failure{Message: message, Site: place.Caller(), Node: c.n.Name}})
	c.w.endAtFailure()
}

func (c nodeControl) ForgetLines() {
	w, refused := c.w, c.n.Refusal() != nil
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lines = slices.DeleteFunc(w.lines, func(line string) bool {
		_, own := c.textOf(line)
		return own && !refused
	})
}

// textOf returns a line of the world's log without its time and its node, and reports whether that node is this one.
func (c nodeControl) textOf(line string) (text string, own bool) {
	_, text, _ = strings.Cut(strings.TrimLeft(line, " "), " ")
	return strings.CutPrefix(text, c.n.Name+": ")
}

func (c nodeControl) LastLines(most int) (last []string) {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	for _, line := range c.w.lines {
		if text, own := c.textOf(line); own {
			last = append(last, source.Shorten(source.FirstLine(text), 200, 50))
		}
	}
	return last[max(0, len(last)-most):]
}

func (c nodeControl) AddRecycled(to *hooks.Image) (*hooks.Image, error) {
	return c.WithRecycled(to, true)
}

func (c nodeControl) NoteService(runs ...string) {
	c.w.containers.NoteService(results.Service{Name: c.n.Name, Runs: runs, Composed: true})
}

func (c nodeControl) Settle() {
	d := c.n.Disk()
	hooks.OfDisk(d).Equip(func() { _ = hooks.OfDisk(d).SyncAll() }) // it fails only if a fault has taken the disk meanwhile
}
