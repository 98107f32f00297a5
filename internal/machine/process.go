//go:build linux

package machine

import (
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/turn"
)

// Hosted says that the system calls of programs are answered on this operating system.
const Hosted = true

// A Process is one life of a program on a machine.
type Process struct {
	machine *Machine
	pid     int

	mu       turn.Lock // guards what follows
	ended    bool
	device   uint64
	first    int // the lowest number of a descriptor, but for the standard ones
	files    []*descriptor
	folder   *open // the working directory; nil for the root
	umask    uint32
	env      map[string]string
	order    []string // of env, as they were set
	zone     *time.Location
	began    time.Duration // by CLOCK_MONOTONIC
	memory   *disk.Disk    // see makeMemoryFile
	signals  signals
	output   [3][]byte // what was written after the last line break
	said     []byte    // the lines of the last write
	saidAt   time.Time
	own      map[any]any
	maps     mappings
	locks    lockQueue
	unix     unixNames
	fifos    map[uint64]*fifo // by inode
	watchers []*watcher
	moves    atomic.Uint32 // counts renames, for watchers
	settings settings
	self     open // the owner of locks that belong to the process
}

// pids are what processes begin to count from: small numbers belong to the system.
const firstPid = 100

// descriptorsEach is the room between the descriptors of two processes: one that was opened by
// another process, or by the test on the real machine, is recognized, and not taken for a file that
// happens to have the same number.
const descriptorsEach = 1 << 16

// mostDescriptors is the limit that programs are told.
const mostDescriptors = 1 << 20

// firstDescriptor returns where the descriptors of a process begin. They are below the limit that programs
// are told: some have a table with a place for each. So the 15th next process of a machine has the same
// again. Package runtime knows those of the test's function, which has the real machine's files, too.
func (m *Machine) firstDescriptor(serial int) int {
	const rooms = mostDescriptors/descriptorsEach - 1 // the first is the real machine's
	if m.Number == 0 {
		return (127<<8 + 1) * descriptorsEach
	}
	return (1 + ((m.Number-1)*7+serial-1)%rooms) * descriptorsEach // neighbours begin 7 rooms apart
}

// NewProcess returns a process whose goroutines the kernel starts.
func (m *Machine) NewProcess() *Process {
	serial := len(m.processes) + 1
	p := &Process{
		machine: m,
		pid:     firstPid + serial,
		first:   m.firstDescriptor(serial),
		umask:   0o022,
		device:  m.newDevice(),
		began:   m.boot(),
		env:     make(map[string]string),
		own:     make(map[any]any),
	}
	p.settings.limits, p.settings.options = make(map[int]syscall.Rlimit), make(map[int]uintptr)
	p.settings.name = []byte(m.Name)
	for _, v := range m.Variables {
		name, value, _ := strings.Cut(v, "=")
		p.setenv(name, value)
	}
	p.files = []*descriptor{{open: &open{file: null{}}}, {open: &open{file: output{p, 1}}}, {open: &open{file: output{p, 2}}}}
	m.processes = append(m.processes, p)
	return p
}

// End is called when the process is to run no more, and before its machine's disk crashes: what the
// program has stored in mapped memory is in the page cache.
func (p *Process) End() {
	p.flush()
	p.store()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ended = true
}

func (p *Process) release() { p.maps.release() }

func current() *Process {
	p, _ := kernel.Process().(*Process)
	return p
}

// disk returns the machine's disk. Before a program uses it for the first time, it gets what every
// installation has.
func (p *Process) disk() *disk.Disk {
	d := p.machine.Disk()
	if p.machine.needsInstalling() {
		hooks.Equip(d, func() { p.machine.install(d) })
	}
	return d
}
