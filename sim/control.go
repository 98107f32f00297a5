package sim

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/reexec"
	"github.com/terrella-go/terrella/internal/runner"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/internal/worker"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// These types have the methods that packages compose, services and workload need, and that are no part of the public
// API. Package control documents them.
type (
	worldControl struct{ w *World }
	nodeControl  struct{ n *Node }
)

var _ control.World[*Node] = worldControl{}

func init() {
	control.ConvertWorld = func(world any) any { return worldControl{world.(*World)} }
	control.ConvertNode = func(node any) control.Node { return nodeControl{node.(*Node)} }
	control.Integration = func(config, t, test any, probe bool, earlier []string, begin func(any) control.Servers) {
		t.(*testing.T).Helper()
		c := config.(Config)
		c.servers = !probe
		c.runExisting(t.(*testing.T), test.(func(*testing.T)), earlier, begin)
	}
}

func (c worldControl) Need(programs ...control.Program) {
	complete := true
	for _, p := range programs {
		complete = c.w.linked(p) != nil && complete
	}
	if !complete {
		kernel.Stop()
	}
}

func (c worldControl) StartContainer(described control.Container) *Node {
	return c.w.startContainer(&container{Container: described})
}

func (c worldControl) CurrentNode() *Node {
	m, _ := kernel.Now()
	return c.w.dir.at(m.Group)
}

func (c worldControl) Trust(certificate []byte) {
	w := c.w
	w.mu.Lock()
	w.trusted = certificate
	w.mu.Unlock()
	for _, n := range w.dir.all() {
		n.machine.Trusted = certificate
		n.machine.ChangeDisk()
	}
}

func (c worldControl) AddSettings(settings ...string) { c.w.addSettings(settings...) }

func (c worldControl) ImageDigest(name string) string { return c.w.input.Images[name] }

func (c worldControl) ClockJumps() time.Duration { return c.w.injector.ClockJumps() }

func (c worldControl) Calm() (healed bool, starts int) {
	for _, n := range c.w.servers() {
		starts += n.Incarnation()
	}
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	return c.w.healed, starts
}

func (c worldControl) Patience(property string, within time.Duration) time.Duration {
	return c.w.input.Haste.Patience(property, within)
}

func (c worldControl) Hangs(waited time.Duration) (hangs bool) {
	kernel.Unmarked(0, func() { hangs = c.w.hangs(c.w.goroutines(kernel.Stacks()), waited) })
	return hangs
}

func (c worldControl) EndHalfOpen() (ends []string) {
	servers := namesOf(c.w.servers())
	for _, e := range hooks.EndHalfOpen(c.w.net) {
		if slices.Contains(servers, e[0]) && slices.Contains(servers, e[1]) {
			ends = append(ends, "of "+e[0]+" to "+e[1])
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(ends)))
}

func (c worldControl) IsExact() bool { return c.w.exact }

func (c worldControl) Outside(f func()) {
	kernel.Outside(func() {
		defer runner.Busy()()
		f()
	})
}

func (c worldControl) Go(name string, f func()) { c.w.goSystem(name, f) }

func (c worldControl) Refuse(reason string) {
	c.w.refused = reason
	kernel.Stop()
}

func (c worldControl) FailProperty(property, message string, problem trace.Problem) bool {
	c.w.failWith(&failure{property: property, message: unlabelled(message), problem: problem, site: callSite()})
	return c.w.failsTest()
}

func (c worldControl) NoteAction(name string, err error) {
	w, a := c.w, worker.Action{Name: name, Times: 1}
	kernel.Unmarked(0, func() {
		if err != nil {
			a.Error = cmp.Or(err.Error(), "an error without a text")
		}
		w.mu.Lock()
		defer w.mu.Unlock()
		w.actions.Add(a)
	})
}

func (c worldControl) NoteProgress(accepted, checked int) {
	w := c.w
	w.mu.Lock()
	defer w.mu.Unlock()
	w.requests.Accepted += accepted
	w.requests.Checked += checked
}

func (c worldControl) NoteRequest(name string, status int) {
	w := c.w
	w.mu.Lock()
	defer w.mu.Unlock()
	w.requests.Note(name, status)
}

func (c worldControl) NoteLeftOut(service, why string) {
	w := c.w
	w.dir.mu.Lock()
	defer w.dir.mu.Unlock()
	w.stack.leftOut = append(w.stack.leftOut, worker.Service{Name: service, Composed: true, LeftOut: why})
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

func (c nodeControl) ReplaceSteps(steps []control.Step) { c.n.replaceSteps(steps) }

func (c nodeControl) RunBeside(s control.Step, limit time.Duration) error {
	if s.InImage {
		return c.n.runBesideInImage(s, limit)
	}
	return c.n.runBeside(s, limit)
}

func (c nodeControl) Exec(command control.Command) (int, error) {
	if command.InImage {
		return c.n.execInImage(command)
	}
	return c.n.execBeside(command)
}

func (c nodeControl) Halt(grace time.Duration) (code int) {
	n, began := c.n, kernel.WorldTime()
	n.changeFaults(func(*faultState) {
		n.container.StopGrace, n.container.finished, n.container.stopCode = grace, true, 0
	})
	if grace > 0 {
		n.Stop()
	} else {
		n.Kill()
	}
	if kernel.Since(began) >= grace {
		return control.Killed
	}
	kernel.Unmarked(0, func() { n.changeFaults(func(*faultState) { code = n.container.stopCode }) })
	return code
}

func (c nodeControl) Condition() (is control.Condition) {
	kernel.Unmarked(0, func() { is = c.n.containerCondition() })
	return is
}

func (c nodeControl) Succeeded() (yes bool) {
	n := c.n
	n.changeFaults(func(*faultState) { yes = n.container != nil && n.container.succeeded })
	return yes
}

func (c nodeControl) LastWords() string { return c.n.lastWords() }

func (c nodeControl) Fail(message string) {
	c.n.world.failWith(&failure{message: message, site: callSite(), where: c.n.name})
	kernel.Stop()
}

func (c nodeControl) ForgetLines() {
	n, w := c.n, c.n.world
	w.dir.mu.Lock()
	refused := n.refusal != nil
	w.dir.mu.Unlock()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lines = slices.DeleteFunc(w.lines, func(line string) bool {
		_, said, _ := strings.Cut(strings.TrimLeft(line, " "), " ") // after the time
		return !refused && strings.HasPrefix(said, n.name+": ")
	})
}

func (c nodeControl) Settle() {
	d := c.n.simDisk()
	hooks.Equip(d, func() { _ = hooks.SyncAll(d) }) // it fails only if a fault has taken the disk meanwhile
}

func (c nodeControl) NoteService(runs ...string) {
	n := c.n
	s, service := &n.world.stack, worker.Service{Name: n.name, Runs: runs, Composed: true}
	n.changeFaults(func(*faultState) { s.composed = append(s.composed, service) })
}
