//go:build linux

package machine

import (
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/machine/process"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// What all simulated machines are alike in.
const (
	KernelRelease = "6.12.0-terrella"
	Processors    = 4 // the runtime's simProcs
	allProcessors = "0-3\n"
)

var devices = map[string]vfs.File{
	"dev/null": vfs.Null{}, "dev/zero": vfs.Zero{}, "dev/full": vfs.Full{},
	"dev/random": vfs.Random{}, "dev/urandom": vfs.Random{},
}

// Special returns the file that has a name below /dev, /proc or /sys; nil if the name is on the
// disk. What a simulated machine lacks there is an error. The flags are 0 unless the file is being opened.
func (m *Machine) Special(p *process.Process, name string, flags int) (vfs.File, error) {
	if !vfs.Virtual(name) {
		return nil, nil
	}
	if f, ok := devices[name]; ok {
		return f, nil
	}
	s, ofProcess := p.SubjectOf(name)
	switch {
	case name == "proc/faults" && m.Faults != nil && flags != 0:
		if text := m.Faults(); text != "" {
			return vfs.NewProcFile(name, text, nil), nil
		}
		return nil, syscall.ENOENT
	case name == "dev/tty": // no process has a terminal
		return nil, syscall.ENXIO
	case strings.HasPrefix(name, "dev/") && !ofProcess:
		if flags != 0 || p.Program == nil { // real servers look for special hardware whenever they start
			m.Refuse("device /" + name)
		}
		return nil, syscall.ENOENT
	}
	text, isDir := m.textOf(p, name, s, ofProcess)
	var set func(string) error
	if ofProcess {
		set = setter(s)
	}
	switch {
	case text == nil && (isDir || name == "dev" || ofProcess && s.Entry == "fd"):
		return vfs.NewFolder(name, func() []vfs.Name { return m.list(p, name) }), nil
	case text == nil:
		return nil, syscall.ENOENT
	case flags&syscall.O_ACCMODE == syscall.O_RDONLY && flags != 0:
		return vfs.NewProcFile(name, text(), nil), nil
	case flags == 0 || set != nil:
		return vfs.NewProcFile(name, text(), set), nil
	case m.ReadOnly(name):
		m.Refuse("writing to /" + name)
		return nil, syscall.EROFS
	}
	return nil, syscall.EACCES
}

// ReadOnly reports whether a clean name is among the kernel's settings, which Docker mounts that way.
func (m *Machine) ReadOnly(name string) bool {
	return m.FromImage && (strings.HasPrefix(name, "proc/sys/") || strings.HasPrefix(name, "sys/"))
}

// textOf returns what a file below /proc or /sys says. Without such a file, it reports whether there is a directory.
func (m *Machine) textOf(p *process.Process, name string, s process.Subject, ofProcess bool) (func() string, bool) {
	var files texts
	if p.Program == nil { // this draws random numbers, and stored failures rely on that whichever file is asked for
		files = m.systemFiles(p)
	} else if name, ok := ofMachine(name, s, ofProcess); ok {
		if text := ofHost[name]; text != nil {
			return func() string { return text(reader{m, p}) }, false
		}
		return nil, len(below(hostNames, name)) > 0
	}
	if ofProcess {
		files, name = m.processFiles(s), s.Entry
	}
	if text := files[name]; text != nil || name == "dev" || ofProcess && name == "fd" {
		return text, false
	}
	return nil, len(below(files.names(), name)) > 0
}

// ofMachine returns the name of a file that is about the whole machine, as /proc/self/net/dev is.
func ofMachine(name string, s process.Subject, ofProcess bool) (string, bool) {
	if ofProcess {
		return "proc/" + s.Entry, strings.HasPrefix(s.Entry+"/", "net/")
	}
	return name, true
}

// texts has a function for each file that returns its text. So only the file that is opened is formatted, which
// matters because servers poll some of them: Redis reads /proc/self/stat ten times a second.
type texts map[string]func() string

func fixed(text string) func() string { return func() string { return text } }

func (files texts) names() []string { return slices.Sorted(maps.Keys(files)) }

var hostNames = slices.Sorted(maps.Keys(ofHost))

// below returns what a directory has of some files, whose names are sorted. The name of the top one is "".
func below(files []string, dir string) (names []vfs.Name) {
	for _, name := range files {
		if rest, ok := strings.CutPrefix(name, dir+"/"); ok || dir == "" {
			first, _, isDir := strings.Cut(rest, "/")
			names = append(names, vfs.Name{Name: first, Type: fs.ModeDir * fs.FileMode(vfs.Bit(isDir))})
		}
	}
	return slices.Compact(names)
}

// list returns the entries of a directory that is not on the disk.
func (m *Machine) list(p *process.Process, dir string) (names []vfs.Name) {
	add := func(kind fs.FileMode, list ...string) {
		for _, name := range list {
			names = append(names, vfs.Name{Name: name, Type: kind})
		}
	}
	s, ofProcess := p.SubjectOf(dir)
	name, aboutAll := ofMachine(dir, s, ofProcess)
	switch {
	case dir == "dev":
		add(fs.ModeDevice|fs.ModeCharDevice, "full", "null", "random", "urandom", "zero")
		add(fs.ModeDir, "fd", "shm")
		add(fs.ModeSymlink, "stderr", "stdin", "stdout")
	case dir == "proc":
		add(fs.ModeSymlink, "self")
		for _, other := range p.Family.All() {
			if other.Program != nil || !m.FromImage { // a container does not see its runtime
				add(fs.ModeDir, strconv.Itoa(other.Pid))
			}
		}
		fallthrough
	case aboutAll:
		if p.Program != nil {
			return append(names, below(hostNames, name)...)
		}
		names = append(names, below(m.systemFiles(p).names(), dir)...)
	case s.Entry == "fd":
		fds := s.Files.Numbers()
		for _, fd := range fds {
			add(fs.ModeSymlink, strconv.Itoa(fd))
		}
	case s.Entry == "task":
		for _, id := range s.Threads() {
			add(fs.ModeDir, strconv.Itoa(id))
		}
	default:
		add(fs.ModeSymlink, "cwd", "exe", "root")
		add(fs.ModeDir, "fd")
		names = append(names, below(m.processFiles(s).names(), "")...)
	}
	return names
}

const (
	mounts = "/dev/sda1 / ext4 rw,noatime 0 0\n"
	memory = "MemTotal:        8388608 kB\nMemFree:         4194304 kB\nMemAvailable:    6291456 kB\n"
	idle   = "cpu  0 0 0 0 0 0 0 0 0 0\n"
	load   = "0.00 0.00 0.00 1/1 1\n"
)

func uptimeText(d time.Duration) string { return fmt.Sprintf("%.2f 0.00\n", d.Seconds()) }

// systemFiles returns what a Go program reads of the whole machine. With the longer texts that real programs get,
// stored failures would replay as other runs.
func (m *Machine) systemFiles(p *process.Process) texts {
	uptime := p.Now(process.ClockBoot)
	return texts{
		"proc/sys/net/core/somaxconn":    fixed("4096\n"),
		"proc/sys/kernel/hostname":       fixed(m.Name + "\n"),
		"proc/sys/kernel/osrelease":      fixed(KernelRelease + "\n"),
		"proc/sys/fs/file-max":           fixed("1048576\n"),
		"proc/sys/vm/max_map_count":      fixed("65530\n"),
		"proc/sys/vm/overcommit_memory":  fixed("1\n"),
		"proc/sys/kernel/random/boot_id": func() string { return m.bootID() + "\n" },
		"proc/loadavg":                   fixed(load),
		"proc/meminfo":                   fixed(memory),
		"proc/cpuinfo":                   func() string { return strings.Repeat("processor\t: 0\n\n", Processors) },
		"proc/mounts":                    fixed(mounts),
		"proc/stat":                      fixed(idle),
		"proc/uptime":                    func() string { return uptimeText(uptime) },

		"sys/devices/system/cpu/online":   fixed(allProcessors),
		"sys/devices/system/cpu/possible": fixed(allProcessors),
	}
}

// processFiles returns what the directory of a process or a thread has.
func (m *Machine) processFiles(s process.Subject) texts {
	most, name := s.Limit(syscall.RLIMIT_NOFILE), s.ThreadName(s.Thread)
	files := texts{
		"mounts":    fixed(mounts),
		"mountinfo": fixed("1 1 8:1 / / rw,noatime - ext4 /dev/sda1 rw\n"),
		"cgroup":    fixed("0::/\n"),
		"cmdline":   fixed("/" + m.Program() + "\x00"),
		"comm":      fixed(name + "\n"),
		"maps":      fixed(""),
		"stat": func() string {
			return fmt.Sprintf("%d (%s) R 1 1 1 0 -1 0 0 0 0 0 0 0 0 0 20 0 4 0 0 16777216 1024 0\n", s.Pid, m.Name)
		},
		"statm": fixed("4096 1024 512 256 0 512 0\n"),
		"status": func() string {
			return fmt.Sprintf("Name:\t%s\nPid:\t%d\nUid:\t%d\t%[3]d\t%[3]d\t%[3]d\nVmRSS:\t4096 kB\n",
				m.Name, s.Pid, s.Is().User.Real)
		},
		"limits": func() string {
			return fmt.Sprintf(limitLine+limitLine,
				"Limit", "Soft Limit", "Hard Limit", "Units", "Max open files", most.Cur, most.Max, "files")
		},
		"task/": fixed(""), // list has its entries
	}
	if s.Program != nil {
		addRealFiles(files, s)
	}
	return files
}

// SpecialLink returns where the symbolic links of /proc lead.
func (m *Machine) SpecialLink(p *process.Process, name string) (target string, ok bool) {
	if name == "proc/self" {
		return strconv.Itoa(p.Pid), true
	}
	s, ok := p.SubjectOf(name)
	if ok && s.Entry == "exe" && s.Program == nil {
		return "/" + m.Program(), true
	}
	return s.Link(s.Entry)
}
