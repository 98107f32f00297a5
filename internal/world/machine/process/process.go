//go:build linux

package process

import (
	"cmp"
	"io/fs"
	"strings"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine/fdtable"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A Config is what a process gets from its machine.
type Config struct {
	Pid             int
	Name            string
	FirstDescriptor int
	FileSystem      uint64   // the number of the device that it sees
	Variables       []string // as "name=value"
	FS              *vfs.FS
	// Credentials say who the process is. Nil stands for users.Ordinary. Its threads share them.
	Credentials *users.Credentials
	// Uptime returns how long the machine's kernel has run, and how long it was suspended besides.
	Uptime func() (running, suspended time.Duration)
	Began  time.Duration // by CLOCK_MONOTONIC
	// Print is called for each line of standard output or error.
	Print func(line string)
	// Exit ends the process, from one of its threads. It does not return.
	Exit func(code int, reason string)
}

// A Process is one life of a program on a machine.
type Process struct {
	Config
	kin
	Files    *fdtable.Table
	Holder   vfs.Holder // of its record locks
	Mappings mappings
	Signals  signals
	settings settings
	root     *vfs.Open // nil for the top of the disk; the turn guards it

	mu     turn.Lock // guards what follows
	ended  bool
	folder *vfs.Open // the working directory; nil for the root
	umask  uint32
	env    map[string]string
	order  []string // of env, as they were set
	zone   *time.Location
	output [3][]byte   // what was written after the last line break
	said   []utterance // the last few
}

// New returns the first process of a family. It has the standard descriptors, and is in the root directory.
func New(c Config) *Process {
	p := &Process{Config: c, Holder: vfs.Holder{Pid: c.Pid}, umask: 0o022, env: make(map[string]string)}
	p.Mappings.fs = c.FS
	p.settings.limits, p.settings.options = make(map[int]syscall.Rlimit), make(map[int]uintptr)
	p.settings.name = []byte(c.Name)
	for _, v := range c.Variables {
		name, value, _ := strings.Cut(v, "=")
		p.Setenv(name, value)
	}
	standard := [3]vfs.File{vfs.Null{}, output{p, 1}, output{p, 2}}
	p.Files = fdtable.New(c.FirstDescriptor, p.mostDescriptors, &p.Holder, standard)
	p.kin = kin{Family: &Family{all: []*Process{p}}, Group: c.Pid, Session: c.Pid}
	return p
}

func (p *Process) mostDescriptors() uint64 { return p.Limit(syscall.RLIMIT_NOFILE).Cur }

// Interrupt implements vfs.Caller.
func (p *Process) Interrupt() *vfs.Interrupt { return nil }

// Is implements vfs.Caller.
func (p *Process) Is() *users.Credentials { return cmp.Or(p.Credentials, users.Ordinary) }

// Device implements vfs.Caller.
func (p *Process) Device() uint64 { return p.FileSystem }

// Ended reports whether End was called.
func (p *Process) Ended() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.ended
}

// SetUmask sets the mask for the modes of new files, and returns the one before.
func (p *Process) SetUmask(mask uint32) uint32 {
	p.mu.Lock()
	defer p.mu.Unlock()
	old := p.umask
	p.umask = mask & 0o777
	return old
}

// Umask returns the mask for the modes of new files.
func (p *Process) Umask() uint32 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.umask
}

// End is called when the process is to run no more, and before its machine's disk crashes: what the
// program has stored in mapped memory is in the page cache. Its whole family ends with it.
func (p *Process) End() {
	p.Flush()
	if stop := p.Family.Stop; stop != nil {
		stop()
	}
	p.FS.Store()
	if p.FS.IsShared() && !p.Ended() {
		p.leaveSharedDisk()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ended = true
}

// leaveSharedDisk gives up what the family holds on a disk that other processes go on using. Sockets are left to the
// network, since it matters there whether the power has failed.
func (p *Process) leaveSharedDisk() {
	var alone turn.Lock // while it is held, no goroutine of the family runs and finds its files closed
	alone.Lock()
	defer alone.Unlock()
	for _, member := range p.Family.all {
		for _, fd := range member.Files.Numbers() {
			if o, _ := member.Files.GetAny(fd); o.Node() != nil { // it is open
				member.Files.Close(fd)
			}
		}
		member.Mappings.abandon()
	}
	p.FS.Leave()
}

// MostDescriptors is the limit that programs are told.
const MostDescriptors = 1 << 20

// Masked returns the mode of a new file.
func (p *Process) Masked(mode uint32) fs.FileMode {
	p.mu.Lock()
	defer p.mu.Unlock()
	return vfs.FileModeOf(mode &^ p.umask)
}
