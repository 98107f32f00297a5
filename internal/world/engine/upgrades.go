package engine

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// This file finds the nodes that a deploy of workload.Serial upgrades. Whether a test names a deploy must not change
// any of its worlds, so all that a world finds out about it is done aside.

// releases has what a world knows of those of its nodes.
type releases struct {
	notes  []trace.Upgrade
	stacks []control.Stack
	// programs has those of World.Main and World.Deploy, as the test has named them.
	programs map[string]control.Program
	commits  commitWatch
	writes   *writeWatch
	// avoided has the nodes of each call of Avoid that has not ended.
	avoided []*[]string
	// queried is nil unless the words of queries are noted.
	queried map[string]bool
}

// noteUpgrade keeps for reports what is about to happen to a node. An upgrade by a fault has an event instead.
func (w *World) noteUpgrade(n *node.Node, text string) {
	kernel.Aside(func() {
		w.releases.notes = append(w.releases.notes, trace.Upgrade{Node: n.Name, At: w.now(), Text: text})
	})
}

func (c worldControl) NoteUpgrade(node, text string) { c.w.noteUpgrade(c.w.nodes.Named(node), text) }

func (c worldControl) AddStack(s control.Stack) {
	kernel.Aside(func() { c.w.releases.stacks = append(c.w.releases.stacks, s) })
}

func (c worldControl) OldRelease() string { return oldReleaseOf(c.w.serial.named, c.w.serial.script) }

// oldReleaseOf returns the commit with which a world begins, or "". Both arguments may be nil.
func oldReleaseOf(named *plan.Scenario, script *serial.Script) string {
	switch {
	case script != nil:
		return script.From
	case named != nil:
		return named.Rollout.Commit()
	}
	return ""
}

// startProgram starts a container that runs one program, which a world with a deploy takes from the old release.
func (w *World) startProgram(c control.Container) *Node {
	named := c.Steps[0].Program
	kernel.Aside(func() {
		if w.releases.programs == nil {
			w.releases.programs = make(map[string]control.Program)
		}
		w.releases.programs[c.Name] = named
	})
	if old, isOwn := w.atRevision(named, worldControl{w}.OldRelease()); isOwn {
		c.Steps = slices.Clone(c.Steps)
		c.Steps[0].Program = old
	}
	return w.startContainer(c)
}

// atRevision returns a program of the working tree as a commit has it. It reports false for any other, and for "".
func (w *World) atRevision(p control.Program, commit string) (old control.Program, isOwn bool) {
	if commit != "" {
		kernel.Outside(func() {
			var linked link.Program
			linked, isOwn = reexec.Sources().AtRevision(link.Program(p), commit)
			old = control.Program(linked)
		})
	}
	return old, isOwn
}

// toolAnswers keeps what git and the go command have said, so that all worlds of a process get the same.
var toolAnswers sync.Map

// askOnce returns the result of a function that uses the real machine.
func askOnce[T any](w *World, key string, ask func() (T, error)) (answer T, err error) {
	worldControl{w}.Outside(func() {
		once, _ := toolAnswers.LoadOrStore(key, sync.OnceValues(ask))
		answer, err = once.(func() (T, error))()
	})
	return answer, err
}

func (c serialControl) NamedDeploy(r control.Release) (d *serial.Deploy, err error) {
	var programs []control.Program
	kernel.Aside(func() { d, programs, err = c.w.namedDeploy(r) })
	if len(c.w.containers.Builds().Missing) > 0 { // nothing can be said of a program that is not linked
		kernel.Stop()
	}
	kernel.Unmarked(0, func() { worldControl(c).Need(programs...) }) // now, and not in the middle of the sweep
	return d, err
}

func (w *World) namedDeploy(r control.Release) (_ *serial.Deploy, _ []control.Program, err error) {
	from := r.From
	if r.Versions == nil {
		from = cmp.Or(flags.DeployFrom, from)
	}
	for _, s := range w.releases.stacks {
		from = cmp.Or(from, s.Version())
	}
	if from == "" && r.Versions == nil {
		return nil, nil, nil
	}
	d := new(serial.Deploy)
	if from != "" {
		d.From, err = askOnce(w, from, func() (string, error) { return link.Commit(reexec.Home(), from) })
		if err != nil {
			return nil, nil, err
		}
	}
	turns, err := w.turns(r, d.From)
	if err != nil {
		return nil, nil, err
	}
	if turns == nil {
		if r.From == "" && r.Versions == nil { // the flag is for all tests
			d.LeftOut = "no node runs a program of the repository"
			return d, nil, nil
		}
		return nil, nil, errors.New("no node would get another program, so there is no deploy to check")
	}
	var programs []control.Program
	var nodes []serial.DeployedNode
	for _, t := range turns {
		differs := r.Versions != nil || t.Differs
		if !differs {
			if differs, err = w.programsDiffer(d.From, t.New); err != nil {
				return nil, nil, err
			}
		}
		programs = slices.Concat(programs, t.Old, t.New)
		nodes = append(nodes, serial.DeployedNode{Name: t.Node, Service: t.Service, IsJob: t.IsJob, IsSame: !differs})
	}
	if !slices.ContainsFunc(nodes, func(n serial.DeployedNode) bool { return !n.IsSame }) {
		d.LeftOut = fmt.Sprintf("no program, file or setting has changed since %.12s", d.From)
		return d, nil, nil
	}
	d.Nodes = nodes
	return d, programs, nil
}

// programsDiffer reports whether any of some programs of the working tree is another than at a commit.
func (w *World) programsDiffer(commit string, programs []control.Program) (bool, error) {
	var own []link.Program
	for _, p := range programs {
		if _, isOwn := w.atRevision(p, commit); isOwn {
			own = append(own, link.Program(p))
		}
	}
	return askOnce(w, fmt.Sprint(commit, own), func() (bool, error) { return reexec.Sources().Differ(commit, own) })
}

func (c serialControl) Turns(r control.Release) (turns []control.Turn, err error) {
	kernel.Aside(func() { turns, err = c.w.turns(r, worldControl(c).OldRelease()) })
	for _, t := range turns {
		worldControl(c).Need(t.New...)
	}
	return turns, err
}

// turns returns those of a deploy from a commit, or with "" from what the nodes run. Stacks come last.
func (w *World) turns(r control.Release, from string) (turns []control.Turn, _ error) {
	if err := w.checkVersions(r.Versions); err != nil {
		return nil, err
	}
	targets := make(map[int]string) // of stacks, by their indexes
	for _, n := range w.nodes.All() {
		isOwn := !n.Client && !n.IsExternal() && !n.Server
		if r.Nodes != nil && !slices.Contains(r.Nodes, n.Name) || r.Nodes == nil && !isOwn {
			continue
		}
		name, boot := w.namedBoot(r.Versions)
		steps, programs := w.containers.InRelease(n, r.Versions)
		stack := slices.IndexFunc(w.releases.stacks, func(s control.Stack) bool { return s.Has(n.Name) })
		switch {
		case boot != nil:
			turns = append(turns, w.turnOfFunction(n, name, boot))
		case stack >= 0 && programs != nil:
			targets[stack] = container.RevisionOf(programs[0])
		case stack >= 0:
		case programs != nil:
			turns = append(turns, w.turnOfSteps(n, container.Of(n).CurrentSteps(), steps))
		default:
			turns = append(turns, w.turnOfProgram(n, from)...)
		}
	}
	for i, s := range w.releases.stacks {
		if to, isNamed := targets[i]; isNamed || r.Versions == nil {
			more, err := s.Turns(from, to)
			if err != nil {
				return nil, err
			}
			turns = append(turns, more...)
		}
	}
	return turns, nil
}

// checkVersions returns an error if one of them is for no node.
func (w *World) checkVersions(versions []string) error {
	for _, version := range versions {
		if _, boot := w.namedBoot([]string{version}); boot != nil {
			continue
		}
		if w.containers.Version(version) == nil {
			return fmt.Errorf("no version is called %q; World.Version makes one known", version)
		}
		if !slices.ContainsFunc(w.nodes.All(), func(n *node.Node) bool { return w.containers.Runs(n, version) }) {
			return fmt.Errorf("no node runs the program %s, in any version", version)
		}
	}
	return nil
}

// namedBoot returns the last of some versions that World.Version has named. Its boot function is nil if there is none.
func (w *World) namedBoot(versions []string) (name string, boot api.Boot) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, version := range versions {
		if w.versions[version] != nil {
			name, boot = version, w.versions[version]
		}
	}
	return name, boot
}

// turnOfFunction gives a node another boot function.
func (w *World) turnOfFunction(n *node.Node, name string, boot api.Boot) control.Turn {
	old := n.Boot()
	rollBack := func() {
		n.Stop()
		n.SetBoot(old)
		n.Restart()
	}
	if c := container.Of(n); c != nil {
		steps := c.CurrentSteps()
		rollBack = func() { c.ReplaceSteps(steps) }
	}
	return control.Turn{Node: n.Name, Take: func(to plan.Release) error {
		if to == plan.NewRelease {
			w.noteUpgrade(n, "is upgraded to "+name)
			nodeOf(n).restartWith(boot)
		} else {
			w.noteUpgrade(n, "is rolled back")
			rollBack()
		}
		time.Sleep(time.Second) // nothing tells when a function is ready
		return nil
	}}
}

// turnOfProgram returns the turn of a node of World.Main or World.Deploy, if its program is of the working tree.
func (w *World) turnOfProgram(n *node.Node, from string) []control.Turn {
	named, ok := w.releases.programs[n.Name]
	if !ok {
		return nil
	}
	program, isOwn := w.atRevision(named, from)
	if !isOwn {
		return nil
	}
	old, next := container.Of(n).CurrentSteps(), container.Of(n).CurrentSteps()
	old[0].Program, next[0].Program = program, named
	return []control.Turn{w.turnOfSteps(n, old, next)}
}

// turnOfSteps gives the container of a node other steps.
func (w *World) turnOfSteps(n *node.Node, old, next []control.Step) control.Turn {
	c := container.Of(n)
	t := control.Turn{Node: n.Name, Service: c.Listen.Service, IsJob: !c.Endless}
	t.Old, t.New = programsOf(old), programsOf(next)
	t.Take = func(to plan.Release) error {
		steps, verb := next, "is upgraded to "
		if to == plan.OldRelease {
			steps, verb = old, "is rolled back to "
		}
		w.noteUpgrade(n, verb+describePrograms(programsOf(steps)))
		if c.ReplaceSteps(steps); !n.Running() { // the deploy itself has stopped it
			n.Restart()
		}
		return w.awaitReady(w.Now().Add(container.ReadyWithin), func() error { return c.Ready(t.IsJob, true) })
	}
	return t
}

func programsOf(steps []control.Step) (all []control.Program) {
	for _, s := range steps {
		all = append(all, s.Programs()...)
	}
	return all
}

func describePrograms(programs []control.Program) string {
	var paths []string
	for _, p := range programs {
		paths = append(paths, p.Path)
	}
	return strings.Join(paths, " and ")
}

func (c serialControl) Node(name string) api.Node {
	if n := c.w.nodes.Named(name); n != nil {
		return nodeOf(n)
	}
	return nil
}

func (c serialControl) Avoid(nodes []string) (end func()) {
	r := &c.w.releases
	r.avoided = append(r.avoided, &nodes)
	c.w.avoidLatest()
	return func() {
		r.avoided = slices.DeleteFunc(r.avoided, func(other *[]string) bool { return other == &nodes })
		c.w.avoidLatest()
	}
}

func (w *World) avoidLatest() {
	var latest []string
	if all := w.releases.avoided; len(all) > 0 {
		latest = *all[len(all)-1]
	}
	for _, n := range w.nodes.All() {
		hooks.OfHost(n.Host).Avoid(slices.Contains(latest, n.Name))
	}
}
