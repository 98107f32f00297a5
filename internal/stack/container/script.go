package container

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
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
	"github.com/terrella-go/terrella/internal/world/node"
)

// A start script or a health check runs in the installed shell, or in that of the team's image. The Go programs that it
// starts are its guests, and each is a sidecar of the node. Those of the start script are the service, so faults strike
// them as they strike the node's own process.

// runScript is the main function of a process that runs a script. It does not return unless the shell can't start.
func (c *Container) runScript(ctx context.Context, s control.Step) error {
	c.installScript(s.Script)
	m, _ := kernel.Now()
	serves := c.node.CurrentSidecar() == nil
	script := goproc.Script{
		Args: s.Args, Stop: cmp.Or(c.StopSignal, syscall.SIGTERM), Init: s.Script.Init, Group: s.Script.Group,
		Host: func(call machine.Exec) machine.Exit { return c.runGuest(s.Script, call, m.Group, serves) },
	}
	if c.Image != nil {
		start := c.startOf(s, serves)
		script.InImage = &start
	}
	exit, err := kernel.Process().(*goproc.Process).RunScript(ctx, script)
	if err != nil {
		return err
	}
	if exit.Signal != 0 && ctx.Err() != nil {
		c.noteStopCode(exit.Status())
		syscall.Exit(0) // it has done what it was told
	}
	syscall.Exit(exit.Status())
	return nil
}

// installScript writes the files that a script needs, unless the disk has them.
func (c *Container) installScript(s *control.Script) {
	d := c.node.Disk()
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
		hooks.OfDisk(d).Equip(func() {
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
func (c *Container) runGuest(s *control.Script, call machine.Exec, parent kernel.Group, serves bool) machine.Exit {
	i := slices.IndexFunc(s.Guests, func(g control.Step) bool { return g.Executable == call.Guest })
	if i < 0 { // the file is that of another script of the node
		return machine.Exit{Code: cannotExecute}
	}
	step := s.Guests[i]
	step.Args, step.Env, step.Dir, step.Executable = call.Args, call.Env, call.Dir, call.Path
	if f := step.Func; f != nil {
		step.Func = func(ctx context.Context) error {
			err := f(ctx)
			if errors.As(err, new(control.Refusal)) {
				c.node.NoteRefusal(err)
			}
			if err != nil {
				fmt.Fprintf(os.NewFile(2, "log"), "%s: %v\n", path.Base(call.Args[0]), err)
			}
			return err
		}
	}
	p, main := c.newSidecar(step, func(p *node.Sidecar) { c.node.Machine.Variables, p.Parent, p.Serves = call.Env, parent, serves })
	p.System.Inherit(call)
	defer hooks.OfClock(c.node.Clock).ShareTime(p.Group)()
	if p.IsService() {
		c.runtime.World.AddSettings(append([]string{control.CommandLine(call.Args)}, call.Env...)...)
		c.locked(func() { c.guestStarted = true; c.noteStep(step) })
	}
	c.node.StartSidecar(p, func() error {
		if c.node.LabelGoroutine(); p.IsService() {
			c.watchStart()
		}
		return main()
	})
	exit := awaitGuest(p, call.Signals)
	c.node.RemoveGuest(p, exit)
	return exit
}

// cannotExecute is the status that a shell gives to a command that it has found and can't run.
const cannotExecute = 126

// awaitGuest delivers signals to a guest until it ends.
func awaitGuest(p *node.Sidecar, signals <-chan syscall.Signal) machine.Exit {
	for {
		select {
		case how := <-p.Result:
			return how.Exit
		case sig := <-signals:
			p.Signalled.Store(true)
			switch p.System.Deliver(sig) {
			case goproc.Ends:
				return machine.Exit{Signal: sig}
			case goproc.Stops:
				p.Group.Freeze()
			case goproc.Continues:
				p.Group.Thaw()
			}
		}
	}
}

// scriptWaits returns an error if the start script runs, and has not come to its Go program yet. It may be between two
// commands, or try a program again that has just failed. The runtime's lock is held.
func (c *Container) scriptWaits() error {
	script, last := c.launched.Script, c.node.LastGuest()
	if script == nil || !c.node.Running() {
		return nil
	}
	failed := last != nil && last.Exit != machine.Exit{}
	for _, p := range c.node.Sidecars() {
		retries := failed && script.Leads && slices.Equal(p.Step.Args, last.Step.Args) && kernel.Since(p.Began) < steadyAfter
		if p.IsService() && !retries {
			return nil
		}
	}
	if failed {
		return fmt.Errorf("its start script goes on, but %q has failed with the status %d",
			strings.Join(last.Step.Args, " "), last.Exit.Status())
	}
	if script.Leads || !c.guestStarted && c.launched.Programs() != nil {
		return fmt.Errorf("its start script still waits, in %q", strings.Join(c.launched.Args, " "))
	}
	return nil
}
