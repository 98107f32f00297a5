package machine

import (
	"bytes"
	"io/fs"
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	simnet "github.com/terrella-go/terrella/net"
)

// A Machine is a node as its programs see it.
type Machine struct {
	Name string
	Host *simnet.Host
	// Join, if Host is nil, returns the host when a program uses the network for the first time.
	Join func() *simnet.Host
	// Disk returns the present disk. A crash replaces it.
	Disk func() *disk.Disk
	// Number is the machine's place among those of its world, from 1. The test's function runs on number 0.
	Number int
	// Seed decides the ids of the machine's boots.
	Seed uint64
	// Clock, if it is not nil, returns the machine's monotonic time, and how long that has stood still.
	Clock func() (monotonic, stopped time.Duration)
	// Variables are what all processes find in their environment, as "name=value".
	Variables []string
	// Executable, unless it is "", is the absolute path at which the next process finds its program.
	Executable string
	// MoreHosts are further lines of /etc/hosts.
	MoreHosts []string
	// Trusted, unless it is nil, are the certificates that the machine trusts, in PEM.
	Trusted []byte
	// Faults, if it is not nil, returns the text of /proc/faults. That lists the faults that a fake has to carry out.
	Faults func() string
	// Print is called for each line that a process writes to standard output or error.
	Print func(line string)
	// Exit ends the current process, for which it is called. It does not return. Reason is empty for a
	// call of os.Exit, and else the name of a signal.
	Exit func(code int, reason string)
	// Aim, if it is not nil, is told of the calls on sockets that faults can be aimed at.
	Aim site.Aim
	// Failed, if it is not nil, is told of the calls of Go programs that meet trouble on a socket or a disk. The file may be "".
	Failed func(call, file string, err error)
	// Refused, if it is not nil, is called once for each thing that a program asks for and that is not
	// simulated.
	Refused func(err error)
	// Dials, if it is not nil, is called when a program turns to another machine, or to the name server.
	Dials func()
	// Discards, if it is not nil, is called before a program removes or renames a file of the disk.
	Discards func(name string)
	// Misses, if it is not nil, is told what programs look for in vain.
	Misses func(what Missing, name string)
	// Finds, if it is not nil, is told of things that are there, and may have been missing.
	Finds func(what Missing, name string)
	// Searches, if it is not nil, is told the absolute path of each file that a program opens or asks about.
	Searches func(file string, found bool)
	// FromImage says that the disk has the root file system of a container. Programs then see no file of the real
	// machine, and run as different users.
	FromImage bool
	// ImageUser is who its Go processes then are; nil for root.
	ImageUser *users.Credentials
	// NoChildren refuses real programs.
	NoChildren bool
	// MayLookFor, if it is not nil, reports whether the calling goroutine may look for a missing program without that
	// being refused.
	MayLookFor func() bool
	// Supervisor is how real programs are watched.
	Supervisor Supervisor

	mu        turn.Lock
	told      map[string]bool // see first
	unknown   []string        // see UnknownHosts
	equipped  bool            // its disk has the files of an installation
	boots     boots
	hosts     map[string][]netip.Addr // see readHosts
	processes processTable
	released  bool
	postponed []func() // see Postpone; the turn guards it
}

// A Supervisor is what a world has to say about real programs, and wants to know of them.
type Supervisor struct {
	// Watchdog is how much real time a thread may run without a system call, 0 for any. Then the world
	// fails or, if Preempt is set, others get their turn.
	Watchdog time.Duration
	Preempt  bool
	// Fail ends the world for a reason that depends on the real machine. It does not return. The place
	// says where a thread was found. Unlike the message it may differ from run to run.
	Fail func(property, message, place string)
	// Loops is told again and again of a thread that has long been waiting in a loop without a system call. It
	// may be nil.
	Loops func()
	// Generates is told when a program has generated code. That code sees the real processor, which is named here,
	// unless this machine can trap cpuid. The name is then empty. Generates may be nil.
	Generates func(processor string)
	// Unable is told why a program could not be started, if the real machine can start none. It may be nil.
	Unable func(error)
	// Called is told of each system call.
	Called func(RealCall)
	// Runs is told of each installed program that starts, and of each library that one maps. For a program of an
	// image, the path is empty.
	Runs func(InstalledFile)
	// Starts may be nil. It is called when the main process of a container runs another program, at a moment when
	// the argument and the disk hold the container's whole state.
	Starts func(Start)
}

// A thread that waits in a loop without a system call gets a turn at least once in each LoopPause. It fails the world
// after LoopLimit. Both are virtual time.
const LoopPause, LoopLimit = 100 * time.Millisecond, time.Minute

// A RealCall is a system call of a real program.
type RealCall struct {
	Program, Name string
	Result        int64  // below 0 for an error
	Hash          uint64 // of the thread, the call, its data and its result
}

// An InstalledFile is a program or a library of the real machine.
type InstalledFile struct {
	Name          string // by which it was started or found, without a directory
	Path          string // on the real machine
	Size, Changed int64  // tell its versions apart
	Library       bool
}

// Network returns the machine's network interface.
func (m *Machine) Network() *simnet.Host {
	if m.Join == nil {
		return m.Host
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.Host == nil {
		m.Host = m.Join()
	}
	return m.Host
}

// First reports whether it is called for the first time with this key.
func (m *Machine) First(key string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.told[key] {
		return false
	}
	if m.told == nil {
		m.told = make(map[string]bool)
	}
	m.told[key] = true
	return true
}

// Postpone has f called when the present system call has been answered.
func (m *Machine) Postpone(f func()) { m.postponed = append(m.postponed, f) }

// EndCall is called after each system call.
func (m *Machine) EndCall() {
	for len(m.postponed) > 0 {
		f := m.postponed[0]
		m.postponed = m.postponed[1:]
		f()
	}
}

// ChangeDisk is called when the machine gets another disk, which may lack the system's files.
func (m *Machine) ChangeDisk() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.equipped = false
}

// needsInstalling reports true once for each disk.
func (m *Machine) needsInstalling() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	needs := !m.equipped
	m.equipped = true
	return needs
}

// install writes the files of a fresh installation, where there are none of these names.
func (m *Machine) install(d *disk.Disk) {
	if m.FromImage {
		m.installContainer(d)
		return
	}
	for _, dir := range []string{"etc", "home", "tmp", "usr/bin", "var/lib", "var/log", "var/tmp"} {
		d.MkdirAll(dir, 0o755)
	}
	hosts := append([]string{"127.0.0.1\tlocalhost", "::1\tlocalhost"}, m.MoreHosts...)
	for _, f := range []struct{ name, text string }{
		{"etc/hostname", m.Name + "\n"},
		{"etc/hosts", strings.Join(hosts, "\n") + "\n"},
		{"etc/resolv.conf", "nameserver " + NameServer + "\n"},
		{"etc/passwd", "root:x:0:0:root:/root:/bin/sh\n" + User + ":x:1000:1000::/home:/bin/sh\n"},
		{"etc/group", "root:x:0:\n" + User + ":x:1000:\n"},
		{"etc/nsswitch.conf", "hosts: files dns\n"},
	} {
		text, err := disk.ReadFile(d, f.name)
		if err != nil {
			text = []byte(f.text)
			disk.WriteFile(d, f.name, text, 0o644)
		}
		if f.name == "etc/hosts" && (err == nil || m.MoreHosts != nil) {
			m.hosts = readHosts(string(text))
		}
	}
	m.trust(d)
	d.Chmod("tmp", fs.ModePerm|fs.ModeSticky)
	if _, err := d.Stat(m.Program()); err != nil {
		disk.WriteFile(d, m.Program(), nil, 0o755)
	}
}

// trust adds the world's certificates to those of the system.
func (m *Machine) trust(d *disk.Disk) {
	const roots = "etc/ssl/certs/ca-certificates.crt"
	if m.Trusted != nil {
		if text, _ := disk.ReadFile(d, roots); !bytes.Contains(text, m.Trusted) {
			d.MkdirAll(path.Dir(roots), 0o755)
			disk.WriteFile(d, roots, slices.Concat(m.Trusted, text), 0o644)
		}
	}
}

// Program returns where programs find themselves on the disk. There is nothing in that file.
func (m *Machine) Program() string {
	if m.Executable != "" {
		return m.Executable[1:]
	}
	return "usr/bin/" + strings.ReplaceAll(m.Name, "/", "_")
}

// NameServer is the address in /etc/resolv.conf.
const NameServer = "10.255.255.254"

// User is who runs all programs, unless they come from an image.
const User = "terrella"

// Release gives back what the machine's processes had of the real one. It is called when the world
// is over.
func (m *Machine) Release() {
	m.processes.release()
	m.released = true
}

// Released reports whether Release was called.
func (m *Machine) Released() bool { return m.released }
