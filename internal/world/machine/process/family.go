//go:build linux

package process

import (
	"slices"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine/fdtable"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A Family has the processes of one life of a machine. The first is a Go program, and the others are
// real programs that descend from it.
type Family struct {
	all []*Process // that nobody has waited for, oldest first
	// Stop, unless it is nil, ends the real processes.
	Stop func()

	mu      turn.Lock
	changes chan struct{} // closed when a process next ends, stops or goes on
}

// A Program is a real program, as its process knows it.
type Program interface {
	Receive(Signal)
	// Path returns where its file is on the node.
	Path() string
	// Command returns its arguments and its first environment. A zero ends each.
	Command() (args, env string)
	ThreadIDs() []int
	Stopped() bool
	// Maps returns the text of /proc/self/maps.
	Maps() string
	// Processor returns the lines of /proc/cpuinfo that all cores have.
	Processor() string
	// ThreadStatus returns the lines of /proc/self/status about the signals and the affinity of a thread.
	ThreadStatus(id int) string
	// ForgetsChildren reports whether it has said that it will wait for none.
	ForgetsChildren() bool
}

// kin is how a process is related to others.
type kin struct {
	Family         *Family
	Parent         *Process // nil for the first, and for an orphan
	Group, Session int
	Program        Program // nil for a Go program
	change         *Change // that its parent has not waited for
	dead           bool
	sent           sent
}

// A Signal is one that was sent, with what siginfo_t says of it.
type Signal struct {
	Number syscall.Signal
	Code   int32
	Pid    int    // of the sender, or of the child
	Value  uint64 // the status of a child, a queued value, or the address of a fault
	Missed int    // periods of a timer
}

// FromKernel is the code of a signal that no process has sent.
const FromKernel = 0x80

// A Change is what has happened to a child.
type Change struct {
	Pid    int
	How    int32
	Status int    // an exit code or a signal
	Fate   string // for people: the program, and how it has ended
	// Intended says that the child did not fail by itself: another process of the program has ended it, or its
	// parent has left without asking how it had ended.
	Intended bool
}

// The values of Change.How, which are the codes of SIGCHLD.
const (
	Exited    = 1
	Killed    = 2
	Stopped   = 5
	Continued = 6
)

// The options of waitid.
const (
	WaitNoHang    = 1
	WaitStopped   = 2
	WaitExited    = 4
	WaitContinued = 8
	WaitOnlyLook  = 0x1000000 // WNOWAIT
)

// Subreaper is the option of prctl by which a process adopts the orphans among its descendants.
const Subreaper = 36

// NoNewPrivileges is the option of prctl after which exec grants none.
const NoNewPrivileges = 38

// All returns the processes, those that have ended and were not waited for included.
func (f *Family) All() []*Process { return slices.Clone(f.all) }

// Find returns the process that has an id, nil if none has.
func (f *Family) Find(pid int) *Process {
	if i := slices.IndexFunc(f.all, func(p *Process) bool { return p.Pid == pid }); i >= 0 {
		return f.all[i]
	}
	return nil
}

// Holds reports whether a process has a descriptor of a file.
func (f *Family) Holds(inode uint64) bool {
	return slices.ContainsFunc(f.all, func(p *Process) bool { return p.Files.Holds(inode) })
}

func (f *Family) remove(p *Process) {
	f.all = slices.DeleteFunc(f.all, func(o *Process) bool { return o == p })
}

// next returns a channel that is closed at the next change.
func (f *Family) next() <-chan struct{} {
	if f.changes == nil {
		f.changes = make(chan struct{})
	}
	return f.changes
}

func (f *Family) changed() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.changes != nil {
		close(f.changes)
		f.changes = nil
	}
}

// NewChild returns a child without descriptors. It has the directory, the mask and the limits of p.
func (p *Process) NewChild(pid int) *Process {
	c := &Process{Config: p.Config, Holder: vfs.Holder{Pid: pid}, umask: p.umask, folder: p.folder}
	c.Pid, c.FirstDescriptor = pid, 0
	c.Began, _ = p.Uptime()
	c.kin = kin{Family: p.Family, Parent: p, Group: p.Group, Session: p.Session}
	c.Mappings.fs = p.FS
	c.settings.inherit(&p.settings)
	c.Files = fdtable.NewEmpty(c.mostDescriptors, &c.Holder)
	if c.folder != nil {
		c.folder.Hold()
	}
	if c.root = p.root; c.root != nil {
		c.root.Hold()
	}
	p.Family.all = append(p.Family.all, c)
	return c
}

// MaySignal reports whether the process has the right to send a signal to another. Only a container has several users.
func (p *Process) MaySignal(to *Process, sig syscall.Signal) bool {
	return !p.FS.HasOwners || p.Is().MaySignal(to.Is()) || sig == syscall.SIGCONT && p.Session == to.Session
}

// Send sends the process a signal. One that ends a Go program ends all processes, and Send does not return.
func (p *Process) Send(s Signal) {
	switch {
	case p.dead || s.Number == 0:
	case p.Program != nil:
		p.noteSent(s)
		p.Program.Receive(s)
	case p == p.Family.all[0]:
		p.Raise(s.Number)
	}
}

// release gives up all that a child has open.
func (p *Process) release() {
	p.Files.CloseAll(false)
	p.Mappings.Clear()
	if folder := p.folder; folder != nil {
		p.folder = nil
		folder.Leave()
	}
	if root := p.root; root != nil {
		p.root = nil
		root.Leave()
	}
}

// Discard takes back NewChild.
func (p *Process) Discard() {
	p.release()
	p.Family.remove(p)
}

// Die ends a child, whose threads have ended.
func (p *Process) Die(c Change) {
	c.Intended = p.wasEnded(c)
	p.release()
	p.dead = true
	heir := p.Parent
	for heir != nil && heir.option(Subreaper) == 0 {
		heir = heir.Parent
	}
	for _, orphan := range p.Family.All() {
		if orphan.Parent == p {
			orphan.Parent = heir
			orphan.Send(Signal{Number: syscall.Signal(orphan.option(syscall.PR_SET_PDEATHSIG)), Pid: p.Pid})
			if orphan.dead {
				orphan.change.Intended = true
				orphan.Report(*orphan.change)
			}
		}
	}
	p.Report(c)
}

// Report tells the parent what has happened to the process.
func (p *Process) Report(c Change) {
	c.Pid, p.change = p.Pid, &c
	parent := p.Parent
	if p.dead && (parent == nil || parent.Program != nil && parent.Program.ForgetsChildren()) {
		p.Family.remove(p)
	}
	p.Family.changed()
	if parent != nil {
		parent.Send(Signal{Number: syscall.SIGCHLD, Code: c.How, Pid: p.Pid, Value: uint64(c.Status)})
	}
}

// Wait returns the next change of some children, with the options of waitid. Its Pid is 0 if there is
// none, and the caller does not want to wait.
func (p *Process) Wait(among func(*Process) bool, options int) (Change, error) {
	asked := [...]int{Exited: WaitExited, Killed: WaitExited, Stopped: WaitStopped, Continued: WaitContinued}
	for {
		found := false
		for _, c := range p.Family.all {
			if c.Parent != p || !among(c) {
				continue
			}
			found = true
			if change := c.change; change != nil && options&asked[change.How] != 0 {
				if options&WaitOnlyLook == 0 {
					if c.change = nil; c.dead {
						p.Family.remove(c)
					}
				}
				return *change, nil
			}
		}
		switch {
		case !found:
			return Change{}, syscall.ECHILD
		case options&WaitNoHang != 0:
			return Change{}, nil
		}
		if err := vfs.WaitFor(p.Family.next(), time.Time{}); err != nil {
			return Change{}, err
		}
	}
}
