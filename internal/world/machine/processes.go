//go:build linux

package machine

import (
	"cmp"
	"os"
	"sync/atomic"
	"syscall"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/fdtable"
	"github.com/terrella-go/terrella/internal/world/machine/hostfs"
	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A processTable has what the lives of a machine have in common.
type processTable struct {
	firsts    []*process.Process // of each life
	children  int                // other processes, and threads
	installed *hostfs.View       // nil until it is needed
	inodes    *vfs.Inodes        // nil unless the machine shares its disk
}

// ShareDisk has the machine's processes see the locks, the mapped files and the watches of another machine, whose disk
// it shares. That may be the machine itself, if it is the first.
func (m *Machine) ShareDisk(with *Machine) {
	if with.processes.inodes == nil {
		with.processes.inodes = new(vfs.Inodes)
	}
	m.processes.inodes = with.processes.inodes
}

// pids are what processes begin to count from: small numbers belong to the system.
const firstPid, firstChildPid = 100, 10_000

// NewID returns the id of a child or a thread. No id is used twice, so a file that holds one of an
// earlier life never names a living process.
func (m *Machine) NewID() int {
	m.processes.children++
	return firstChildPid + m.processes.children
}

// Installed returns what the machine sees of the real one's programs.
func (m *Machine) Installed() *hostfs.View {
	if m.processes.installed == nil {
		m.processes.installed = hostfs.NewView()
	}
	return m.processes.installed
}

// firstDescriptor returns where the descriptors of a process begin. They are below the limit that programs
// are told: some have a table with a place for each. So the 15th next process of a machine has the same
// again. Package runtime knows those of the test's function, which has the real machine's files, too.
func (m *Machine) firstDescriptor(serial int) int {
	const rooms = process.MostDescriptors/fdtable.DescriptorsEach - 1 // the first is the real machine's
	if m.Number == 0 {
		return (127<<8 + 1) * fdtable.DescriptorsEach
	}
	return (1 + ((m.Number-1)*7+serial-1)%rooms) * fdtable.DescriptorsEach // neighbours begin 7 rooms apart
}

// newDevice returns the number of the file system that a new process sees: 8:1, 8:2 and so on.
//
// Libraries keep lists of what they have open, by device and inode. If processes share such a list,
// no two of them may ever seem to have the same file. Then each process gets a number of its own.
func (m *Machine) newDevice() uint64 {
	minor := uint64(m.Number)
	if sharedVariables {
		minor = deviceNumbers.Add(1)
	}
	return 8<<8 | minor&0xff | minor&^0xff<<12
}

var (
	sharedVariables = os.Getenv("TERRELLA_VARIABLES") == "shared" || os.Getenv("TERRELLA_SHARED") != ""
	deviceNumbers   atomic.Uint64
)

// NewProcess returns the first process of a new life of the machine.
func (m *Machine) NewProcess() *process.Process {
	serial := len(m.processes.firsts) + 1
	p := process.New(process.Config{
		Pid:             firstPid + serial,
		Name:            m.Name,
		FirstDescriptor: m.firstDescriptor(serial),
		FileSystem:      m.newDevice(),
		Variables:       m.Variables,
		FS:              &vfs.FS{Disk: m.installedDisk, Placeholder: m.Program(), Inodes: new(vfs.Inodes)},
		Uptime:          m.uptime,
		Began:           m.boot(),
		Print:           m.Print,
		Exit:            m.Exit,
	})
	if p.FS.Holds = p.Family.Holds; m.FromImage {
		p.Credentials, p.FS.HasOwners, p.FS.Placeholder = cmp.Or(m.ImageUser, users.Root), true, ""
	}
	if shared := m.processes.inodes; shared != nil {
		shared.Share(p.FS, m.Number)
	}
	m.processes.firsts = append(m.processes.firsts, p)
	return p
}

func (t *processTable) release() {
	for _, p := range t.firsts {
		if p.Family.Stop != nil {
			p.Family.Stop()
		}
		for _, member := range p.Family.All() {
			member.Mappings.StopTracking()
		}
		p.Mappings.Release()
		p.FS.Twins.Release()
	}
}

// installedDisk returns the machine's disk. Before a program uses it for the first time, it gets what
// every installation has.
func (m *Machine) installedDisk() *disk.Disk {
	d := m.Disk()
	if m.needsInstalling() {
		hooks.OfDisk(d).Equip(func() { m.install(d) })
	}
	return d
}

// Furnish makes the directories that an installed program expects to write to.
func (m *Machine) Furnish(program string) {
	d := m.installedDisk()
	for _, dir := range append([]string{"run", "var/run"}, m.Installed().Package(program)...) {
		if e, err := hooks.OfDisk(d).Locate(dir, false, nil); err == syscall.ENOENT || err == nil && !e.Exists {
			hooks.OfDisk(d).Equip(func() {
				if dir == "var/run" {
					d.Symlink("/run", dir)
				} else {
					d.MkdirAll(dir, 0o755)
				}
			})
		}
	}
}
