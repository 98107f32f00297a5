//go:build linux

package native

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/syscalls"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A program is a process that runs a real program. It implements process.Program.
type program struct {
	*syscalls.Task
	system    *System
	threads   []*Thread // oldest first
	space     *space
	name      string // by which it was started, without a directory
	path      string // of its file on the node
	real      string // the same on the real machine; "" for a file of the node's disk
	args, env []string

	actions     [_SIGRTMAX + 1]action
	pending     queue // for any thread
	signalFiles []*vfs.SignalFile
	timers      []*timer
	oneCPU      bool // see schedGetaffinity
	usage       usage

	guest *guest // nil unless it is the proxy of one
	first bool   // it is process 1 of a container
	main  bool   // it is the process that runs the command of a container's image

	stopped bool
	ending  *process.Change // its real process is gone, and its goroutines are about to end
	waiting *Thread         // in vfork, until this program execs or ends
}

func (s *System) newProgram(task *syscalls.Task) *program {
	p := &program{Task: task, system: s, space: newSpace()}
	task.Program = p
	return p
}

func (p *program) Path() string  { return p.path }
func (p *program) Stopped() bool { return p.stopped }
func (p *program) Maps() string  { return p.space.String() }

func (p *program) Processor() string { return processor.Info() }

func (p *program) ThreadStatus(id int) string {
	t := cmp.Or(p.find(id), &Thread{affinity: allCPUs}) // a zombie has none
	var ignored, caught signalSet
	for sig, a := range p.actions {
		if a.handler == _SIG_IGN {
			ignored |= setOf(syscall.Signal(sig))
		} else if a.handler > _SIG_IGN {
			caught |= setOf(syscall.Signal(sig))
		}
	}
	return fmt.Sprintf("SigPnd:\t%016x\nShdPnd:\t%016x\nSigBlk:\t%016x\nSigIgn:\t%016x\nSigCgt:\t%016x\n"+
		"Cpus_allowed:\t%x\nCpus_allowed_list:\t%s\n",
		t.own.set, p.pending.set, t.blocked, ignored, caught, t.affinity, listOfCPUs(t.affinity))
}

func (p *program) Command() (args, env string) {
	join := func(list []string) string { return strings.Join(append(slices.Clip(list), ""), "\x00") }
	return join(p.args), join(p.env)
}

func (p *program) ThreadIDs() (ids []int) {
	for _, t := range p.threads {
		ids = append(ids, t.id)
	}
	return ids
}

// ProgramName implements machine.Thread.
func (p *program) ProgramName() string { return p.name }

// find returns the thread that has an id, nil if none has.
func (p *program) find(id int) *Thread {
	if i := slices.IndexFunc(p.threads, func(t *Thread) bool { return t.id == id }); i >= 0 {
		return p.threads[i]
	}
	return nil
}

// programs returns all of the system that have not ended.
func (s *System) programs() (all []*program) {
	for _, other := range s.first.Family.All() {
		if p, ok := other.Program.(*program); ok && p.ending == nil {
			all = append(all, p)
		}
	}
	return all
}

// exit ends the process with a code.
func (p *program) exit(code int) {
	p.end(process.Change{How: process.Exited, Status: code, Fate: fmt.Sprintf("ended with exit code %d", code)})
}

// kill ends the process by a signal. Where says where it was, if that matters.
func (p *program) kill(sig syscall.Signal, where string) {
	fate := fmt.Sprintf("ended by the signal %q%s", sig, where)
	p.end(process.Change{How: process.Killed, Status: int(sig), Fate: fate})
}

// end stops the real process at once. A goroutine may still wait for the disk. The last to leave closes
// the files.
func (p *program) end(how process.Change) {
	if p.ending != nil {
		return
	}
	how.Fate = p.name + " " + how.Fate
	p.ending = &how
	p.killThreads()
}

// killThreads ends the real process, and wakes the goroutines of its threads.
func (p *program) killThreads() {
	for _, t := range p.threads {
		t.abandonFutexes()
	}
	for _, t := range p.threads {
		if t.interrupt.Ring(); t.thread != nil {
			t.thread.Kill()
		}
	}
}

// leave is the last that a thread's goroutine does.
func (t *Thread) leave() {
	i := slices.Index(t.threads, t)
	if i < 0 { // it has exited, or another thread has called exec
		return
	}
	if t.threads = slices.Delete(t.threads, i, i+1); len(t.threads) == 0 {
		t.deleteTimers(true)
		t.undoSemaphores()
		t.releaseParent()
		t.Die(*t.ending)
	}
}

// releaseParent lets a parent go on that waits in vfork.
func (p *program) releaseParent() {
	if parent := p.waiting; parent != nil {
		p.waiting = nil
		parent.interrupt.Ring()
	}
}
