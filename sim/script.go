package sim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/machine"
	"github.com/terrella-go/terrella/internal/machine/goproc"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// A start script or a health check runs in the installed shell. The Go programs that it starts are its guests, and each
// is a sidecar of the node. Those of the start script are the service, so faults strike them as they strike the node's
// own process.

// guests is what a container knows about those that its present start script has started.
type guests struct {
	last    *sidecar // the Go program that has ended last; nil if none has
	exit    machine.Exit
	stack   kernel.Stack // at which it has called os.Exit
	started bool         // a Go program has been started
}

// runScript is the main function of a process that runs a script. It does not return unless the shell can't start.
func (n *Node) runScript(ctx context.Context, s control.Step) error {
	n.installScript(s.Script)
	m, _ := kernel.Now()
	serves := n.currentSidecar() == nil
	exit, err := kernel.Process().(*goproc.Process).RunScript(ctx, goproc.Script{
		Args: s.Args, Stop: cmp.Or(n.container.StopSignal, syscall.SIGTERM), Init: s.Script.Init, Group: s.Script.Group,
		Host: func(call machine.Exec) machine.Exit { return n.runGuest(s.Script, call, m.Group, serves) },
	})
	if err != nil {
		return err
	}
	if exit.Signal != 0 && ctx.Err() != nil {
		n.noteStopCode(exit.Status())
		syscall.Exit(0) // it has done what it was told
	}
	syscall.Exit(exit.Status())
	return nil
}

// installScript writes the files that a script needs, unless the disk has them.
func (n *Node) installScript(s *control.Script) {
	d := n.simDisk()
	replace := func(name string) {
		d.MkdirAll(path.Dir(name), 0o755)
		d.Remove(name)
	}
	put := func(name string, text []byte) {
		name = diskName(name)
		if old, _ := disk.ReadFile(d, name); string(old) != string(text) {
			replace(name)
			disk.WriteFile(d, name, text, 0o755)
		}
	}
	kernel.Unmarked(0, func() {
		hooks.Equip(d, func() {
			for _, g := range s.Guests {
				put(g.Executable, machine.GuestFile(g.Executable))
			}
			for _, name := range slices.Sorted(maps.Keys(s.Files)) {
				put(name, []byte(s.Files[name]))
			}
			for _, name := range slices.Sorted(maps.Keys(s.Links)) {
				if info, err := d.Lstat(diskName(name)); err != nil || info.Mode()&fs.ModeSymlink == 0 {
					replace(diskName(name))
					d.Symlink(s.Links[name], diskName(name))
				}
			}
		})
	})
}

// runGuest runs a guest of the script in the process parent, and returns at its end.
func (n *Node) runGuest(s *control.Script, call machine.Exec, parent kernel.Group, serves bool) machine.Exit {
	i := slices.IndexFunc(s.Guests, func(g control.Step) bool { return g.Executable == call.Guest })
	if i < 0 { // the file is that of another script of the node
		return machine.Exit{Code: cannotExecute}
	}
	step := s.Guests[i]
	step.Args, step.Env, step.Dir, step.Executable = call.Args, call.Env, call.Dir, call.Path
	isService := serves && step.IsProgram()
	if f := step.Func; f != nil {
		step.Func = func(ctx context.Context) error {
			err := f(ctx)
			if errors.As(err, new(control.Refusal)) {
				n.noteRefusal(err)
			}
			if err != nil {
				fmt.Fprintf(os.NewFile(2, "log"), "%s: %v\n", path.Base(call.Args[0]), err)
			}
			return err
		}
	}
	p := n.newSidecar(step, func(m *machine.Machine, p *sidecar) {
		m.Variables, p.parent, p.serves = call.Env, parent, serves
		if isService {
			m.Exit = func(code int, reason string) { n.serviceExits(p, code, reason) }
		}
	})
	p.system.Inherit(call)
	defer hooks.ShareTime(n.clock, p.group)()
	if isService {
		n.world.addSettings(append([]string{commandLine(call.Args)}, call.Env...)...)
		n.changeFaults(func(*faultState) { n.container.guests.started = true; n.container.noteStep(step) })
	}
	n.startSidecar(p, func() {
		if labelGoroutine(n.name); isService {
			n.watchStart()
		}
	})
	exit := n.awaitGuest(p, call.Signals)
	n.removeSidecar(p)
	if isService {
		n.changeFaults(func(*faultState) { n.container.guests.last, n.container.guests.exit = p, exit })
	}
	return exit
}

// cannotExecute is the status that a shell gives to a command that it has found and can't run.
const cannotExecute = 126

// awaitGuest delivers signals to a guest until it ends.
func (n *Node) awaitGuest(p *sidecar, signals <-chan syscall.Signal) machine.Exit {
	for {
		select {
		case how := <-p.result:
			return how.Exit
		case sig := <-signals:
			p.signalled.Store(true)
			switch p.system.Deliver(sig) {
			case goproc.Ends:
				return machine.Exit{Signal: sig}
			case goproc.Stops:
				p.group.Freeze()
			case goproc.Continues:
				p.group.Thaw()
			}
		}
	}
}

// serviceExits is os.Exit in a Go program that the start script has started. The script decides what follows,
// unless the program is in a panic. It does not return.
func (n *Node) serviceExits(p *sidecar, code int, reason string) {
	if code != 0 && len(kernel.Panics()) > 0 && !n.world.panicIsCrash {
		n.exit(code, reason)
	}
	stack := kernel.PanicStack()
	n.changeFaults(func(*faultState) { n.container.guests.stack = stack })
	p.exit(code, reason)
}

// exitStack returns where the node's service has exited. A script that ends after its Go program has failed only
// passes that on.
func (n *Node) exitStack() kernel.Stack {
	stack := kernel.PanicStack()
	if n.container != nil && n.currentSidecar() == nil {
		n.changeFaults(func(*faultState) {
			if g := &n.container.guests; g.exit.Code != 0 && len(g.stack.Frames) > 0 {
				stack = g.stack
			}
		})
	}
	return stack
}

// serviceGuests returns the running guests of the node's own process p.
func (n *Node) serviceGuests(p handle) (all []*sidecar) {
	if n.container != nil {
		kernel.Unmarked(0, func() { n.changeFaults(func(*faultState) { all = slices.Clone(n.container.sidecars) }) })
	}
	return slices.DeleteFunc(all, func(o *sidecar) bool { return o.parent != p.group })
}

// serviceGroups returns the goroutines of the node's own process p, and of its guests.
func (n *Node) serviceGroups(p handle) []kernel.Group {
	groups := []kernel.Group{p.group}
	for _, o := range n.serviceGuests(p) {
		groups = append(groups, o.group)
	}
	return groups
}

func (n *Node) freeze(p handle) {
	for _, g := range n.serviceGroups(p) {
		g.Freeze()
	}
}

func (n *Node) thaw(p handle) {
	for _, g := range n.serviceGroups(p) {
		g.Thaw()
	}
}

// scriptWaits returns an error if the node's start script runs, and has not come to its Go program yet. It may be
// between two commands, or try a program again that has just failed. The directory's lock is held.
func (n *Node) scriptWaits() error {
	c, script := n.container, n.step.Script
	if script == nil || n.state != running {
		return nil
	}
	g := &c.guests
	failed := g.exit != machine.Exit{}
	for _, p := range c.sidecars {
		retries := failed && script.Leads && slices.Equal(p.Args, g.last.Args) && kernel.Since(p.began) < steadyAfter
		if p.serves && p.IsProgram() && !retries {
			return nil
		}
	}
	if failed {
		return fmt.Errorf("its start script goes on, but %q has failed with the status %d",
			strings.Join(g.last.Args, " "), g.exit.Status())
	}
	if script.Leads || !g.started && n.step.Programs() != nil {
		return fmt.Errorf("its start script still waits, in %q", strings.Join(n.step.Args, " "))
	}
	return nil
}

// whyDeaf returns an addition to the news that a process has not stopped, if its start script is to blame.
func (n *Node) whyDeaf(p handle) (why string) {
	for _, o := range n.serviceGuests(p) {
		if o.IsProgram() && !o.signalled.Load() {
			why = fmt.Sprintf(": the signal went to the shell, and not to %s. Start that with exec", o.Args[0])
		}
	}
	return why
}

// groupsOfProcess returns the goroutines of the node's own process p, with those of its last guest.
func (n *Node) groupsOfProcess(p handle) []kernel.Group {
	groups := n.serviceGroups(p)
	if c := n.container; c != nil && c.guests.last != nil {
		groups = append(groups, c.guests.last.group)
	}
	return groups
}

// isProgram returns what tells the files of the container's scripts and guests, or nil if it has none. Faults of the
// disk spare them, as they spare all other programs.
func (c *container) isProgram() func(name string) bool {
	if c == nil || c.Programs == nil {
		return nil
	}
	return func(name string) bool { return slices.Contains(c.Programs, "/"+name) }
}
